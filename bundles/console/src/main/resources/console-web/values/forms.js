// The forms in which a value can be shown.
import {api} from 'tenon';
import {asText, BYTES_A_LINE, hexDump} from './bytes.js';
import {parseJson, toJson, toYaml} from './tree.js';

/** Larger values are not parsed in the browser. */
const MOST_PARSED_BYTES = 2 << 20;
/** For bytes that came from the store, their {key, revision}, by which the node decodes them. */
const origins = new WeakMap();

/** Notes where a value is stored, and returns it. */
export function stored(bytes, key, revision) {
  origins.set(bytes, {key, revision});
  return bytes;
}

export async function loadValue(key, revision) {
  return stored(await api.bytes('value', {key, revision}), key, revision);
}

/** The node's texts of an object of Kubernetes: {forms, manifest, note, secret}. Undefined for any other value. */
export async function decoded(bytes) {
  const origin = origins.get(bytes);
  const mayBeObject = /^(k8s|\{)/.test(String.fromCharCode(...bytes.subarray(0, 3)));
  if (!origin || !mayBeObject) {
    return undefined;
  }
  origin.answer ??= api.get('decoded', {key: origin.key, revision: origin.revision}).catch(failure => {
    origin.answer = undefined;
    throw failure;
  });
  return (await origin.answer).object ?? undefined;
}

/**
 * Returns {forms, note, secret}. Forms is a Map from a name to a function that writes the value, the most readable form first. The function is told how many
 * characters are wanted, and may return more.
 */
export async function formsOf(bytes) {
  const text = asText(bytes);
  const object = await decoded(bytes);
  const forms = new Map(object?.forms.map(form => [form.name, () => form.text]));
  const tree = forms.size === 0 && bytes.length <= MOST_PARSED_BYTES && text !== undefined ? parseJson(text) : undefined;
  if (tree) {
    forms.set('JSON', () => toJson(tree)).set('YAML', () => toYaml(tree));
  }
  if (text !== undefined) {
    forms.set('Text', () => text);
  }
  // A byte takes more than four characters.
  forms.set('Hex', characters => hexDump(bytes.subarray(0, characters / 4 + BYTES_A_LINE)));
  return {forms, note: object?.note, secret: object?.secret ?? false};
}
