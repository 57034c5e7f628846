// The forms in which a value can be shown.
import {asText, BYTES_A_LINE, hexDump} from './bytes.js';
import {decodeKubernetes} from './kubernetes.js';
import {parseJson, toJson, toYaml} from './tree.js';

/** Larger values are not parsed: Kubernetes stores none. */
const MOST_PARSED_BYTES = 2 << 20;

/**
 * Returns {forms, note}. Forms is a Map from a name to a function that writes the value, the most readable form first. The function is told how many
 * characters are wanted, and may return more.
 */
export async function formsOf(bytes) {
  const forms = new Map();
  const text = asText(bytes);
  const isSmall = bytes.length <= MOST_PARSED_BYTES;
  const kubernetes = isSmall ? await decodeKubernetes(bytes) : undefined;
  const tree = kubernetes?.tree ?? (isSmall && text !== undefined ? parseJson(text) : undefined);
  if (tree instanceof Map && tree.has('apiVersion') && tree.has('kind')) {
    addKubernetesForms(forms, tree);
  } else if (tree) {
    forms.set('JSON', () => toJson(tree)).set('YAML', () => toYaml(tree));
  }
  if (text !== undefined) {
    forms.set('Text', () => text);
  }
  // A byte takes more than four characters.
  forms.set('Hex', characters => hexDump(bytes.subarray(0, characters / 4 + BYTES_A_LINE)));
  return {forms, note: kubernetes?.note};
}

/** As kubectl does, YAML leaves the managed fields out: they are often longer than the object. */
function addKubernetesForms(forms, object) {
  const metadata = new Map(object.get('metadata') instanceof Map ? object.get('metadata') : []);
  const managed = metadata.get('managedFields');
  metadata.delete('managedFields');
  forms.set('YAML', () => toYaml(managed ? new Map(object).set('metadata', metadata) : object)).set('JSON', () => toJson(object));
  if (managed) {
    forms.set('Managed fields', () => toYaml(managed));
  }
}
