// Decodes what kube-apiserver stores: "k8s\0", and a protobuf message with the object's type and bytes. The names of fields are in lib/kubernetes.json,
// which the build writes (KubernetesSchema.java).
import {asText, toBase64} from './bytes.js';
import {Literal, parseJson} from './tree.js';

const TEXT = new TextDecoder();
const MOST_DEPTH = 50;
/** Messages whose fields are those of their parent in JSON and YAML. */
const INLINE = new Set(['core.v1.VolumeSource', 'core.v1.PersistentVolumeSource', 'core.v1.ProbeHandler', 'core.v1.EphemeralContainerCommon',
  'admissionregistration.v1.Rule']);
/** Texts that are stored only if they are set, and of which an empty one does not mean the default. */
const MEANT_WHEN_EMPTY = new Set(['storageClassName', 'volumeAttributesClassName', 'ingressClassName', 'runtimeClassName']);
/** Of an object whose kind is not known. */
const ANY_OBJECT = {1: ['metadata', 'meta.v1.ObjectMeta', 'one']};

let schema;

const startsWith = (bytes, text) => TEXT.decode(bytes.subarray(0, text.length)) === text;

/** The fields of a message as [number, value]; a value is a BigInt or bytes. */
function fields(bytes) {
  let at = 0;
  const take = length => {
    if (at + length > bytes.length) {
      throw new RangeError('the message ends early');
    }
    at += length;
    return bytes.subarray(at - length, at);
  };
  const varint = () => {
    for (let value = 0n, shift = 0n; shift < 70n; shift += 7n) {
      const [byte] = take(1);
      value |= BigInt(byte & 127) << shift;
      if (byte < 128) {
        return BigInt.asIntN(64, value);
      }
    }
    throw new RangeError('a number is too long');
  };
  const readers = {0: varint, 1: () => take(8), 2: () => take(Number(BigInt.asUintN(64, varint()))), 5: () => take(4)};
  const all = [];
  while (at < bytes.length) {
    const tag = Number(varint());
    if (!readers[tag & 7]) {
      throw new RangeError('a field has an unknown wire type');
    }
    all.push([tag >>> 3, readers[tag & 7]()]);
  }
  return all;
}

const byNumber = bytes => Object.fromEntries(fields(bytes));
const text = bytes => TEXT.decode(bytes);
const embeddedJson = bytes => parseJson(text(byNumber(bytes)[1])) ?? text(byNumber(bytes)[1]);

function time(bytes, digits) {
  const {1: seconds, 2: nanos = 0n} = byNumber(bytes);
  const fraction = digits ? `.${String(nanos).padStart(9, '0').slice(0, digits)}` : '';
  return seconds === undefined ? '' : `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19)}${fraction}Z`;
}

/** Types that Kubernetes does not write as an object. */
const SCALARS = {
  'string': text,
  'bytes': toBase64,
  'bool': value => new Literal(value !== 0n),
  'int32': value => new Literal(BigInt(value)),
  'int64': value => new Literal(BigInt(value)),
  'meta.v1.Time': bytes => time(bytes, 0),
  'meta.v1.MicroTime': bytes => time(bytes, 6),
  'meta.v1.FieldsV1': embeddedJson,
  'runtime.RawExtension': embeddedJson,
  'api.resource.Quantity': bytes => text(byNumber(bytes)[1]),
  'util.intstr.IntOrString': bytes => byNumber(bytes)[1] ? text(byNumber(bytes)[3]) : new Literal(byNumber(bytes)[2] ?? 0),
};

const append = (map, name, value) => (map.get(name) ?? map.set(name, []).get(name)).push(value);

class ObjectDecoder {
  /** Paths of the fields whose names are not known. */
  unknown = new Set();

  message(bytes, type, path) {
    if (path.length > MOST_DEPTH) {
      throw new RangeError('it is nested too deeply');
    }
    const map = new Map();
    for (const [number, encoded] of fields(bytes)) {
      if (!type[number]) {
        this.unknown.add([...path, `#${number}`].join('.'));
        append(map, `#${number}`, typeof encoded === 'bigint' ? new Literal(encoded) : asText(encoded) ?? toBase64(encoded));
        continue;
      }
      const [name, of, shape] = type[number];
      const value = SCALARS[of] ? SCALARS[of](encoded) : this.message(encoded, schema[of] ?? {}, [...path, name]);
      if (shape === 'list') {
        append(map, name, value);
      } else if (shape === 'map') {
        (map.get(name) ?? map.set(name, new Map()).get(name)).set(value.get('key') ?? '', value.get('value') ?? '');
      } else if (INLINE.has(of) || name === 'localObjectReference' || name === 'ruleWithOperations') {
        value.forEach((inner, innerName) => map.set(innerName, inner));
      } else if (value !== '' || MEANT_WHEN_EMPTY.has(name)) {
        // Kubernetes stores every text field, and leaves the empty ones out of JSON.
        map.set(name, value);
      }
    }
    return map;
  }
}

function decodeObject(bytes) {
  const {1: typeMeta, 2: object = new Uint8Array()} = byNumber(bytes);
  const {1: apiVersion, 2: kind} = Object.fromEntries(fields(typeMeta).map(([number, value]) => [number, text(value)]));
  const [version, group = 'core'] = apiVersion.split('/').reverse();
  const type = schema[`${group.split('.')[0]}.${version}.${kind}`];
  const decoder = new ObjectDecoder();
  const tree = new Map([['apiVersion', apiVersion], ['kind', kind], ...decoder.message(object, type ?? ANY_OBJECT, [])]);
  const unknown = [...decoder.unknown].slice(0, 10).join(', ');
  const note = !type ? `The console does not know the fields of ${apiVersion} ${kind}. Beside the metadata they are shown by number, as text or in base64.`
    : unknown && `These fields are newer than the console, and are shown by number: ${unknown}.`;
  return {tree, note};
}

/** Undefined unless the value is one of Kubernetes in a binary form; otherwise {tree, note}, without a tree if it cannot be decoded. */
export async function decodeKubernetes(bytes) {
  if (startsWith(bytes, 'k8s:enc:')) {
    const provider = text(bytes.subarray(0, 40)).split(':')[2];
    return {note: `kube-apiserver has encrypted this object (${provider}). Only it has the key.`};
  }
  if (!startsWith(bytes, 'k8s\0')) {
    return undefined;
  }
  schema ??= await (await fetch('/lib/kubernetes.json')).json();
  try {
    return decodeObject(bytes.subarray(4));
  } catch (malformed) {
    return {note: `This value begins like an object of Kubernetes, but cannot be decoded: ${malformed.message}.`};
  }
}
