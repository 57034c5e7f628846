// Structured values, read from JSON and written as JSON or YAML. A tree is a Map, an array, a string or a Literal. JSON.parse is not enough: it rounds
// large numbers and sorts the keys that look like numbers.

/** A number, true, false or null, as it was written. */
export class Literal {
  constructor(text) {
    this.text = String(text);
  }
}

const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}[\]]|[^\s"{}[\],:]+/g;
const MOST_DEPTH = 100;

/** Undefined unless the text is a JSON object or array, with each name once in its object and at most MOST_DEPTH levels. */
export function parseJson(text) {
  if (!/^\s*[{[]/.test(text)) {
    return undefined;
  }
  try {
    JSON.parse(text);
    const tokens = text.matchAll(TOKEN);
    const next = () => tokens.next().value[0];
    return read(next(), next, 0);
  } catch (malformed) {
    return undefined;
  }
}

function read(token, next, depth) {
  if (depth > MOST_DEPTH) {
    throw new RangeError('too deep');
  }
  if (token === '[') {
    const list = [];
    for (let item = next(); item !== ']'; item = next()) {
      list.push(read(item, next, depth + 1));
    }
    return list;
  }
  if (token === '{') {
    const map = new Map();
    for (let name = next(); name !== '}'; name = next()) {
      if (map.has(JSON.parse(name))) {
        throw new RangeError('a name comes twice');
      }
      map.set(JSON.parse(name), read(next(), next, depth + 1));
    }
    return map;
  }
  return token.startsWith('"') ? JSON.parse(token) : new Literal(token);
}

const isScalar = tree => typeof tree === 'string' || tree instanceof Literal;
const isEmpty = tree => (tree.size ?? tree.length) === 0;

export function toJson(tree, indent = '') {
  if (isScalar(tree)) {
    return tree.text ?? JSON.stringify(tree);
  }
  const inner = `${indent}  `;
  const [open, close] = tree instanceof Map ? '{}' : '[]';
  const items = tree instanceof Map ? [...tree].map(([name, value]) => `${JSON.stringify(name)}: ${toJson(value, inner)}`)
    : tree.map(item => toJson(item, inner));
  return isEmpty(tree) ? open + close : `${open}\n${inner}${items.join(`,\n${inner}`)}\n${indent}${close}`;
}

/** Quoted unless every reader of YAML takes it for the same string. */
function yamlString(text) {
  const isPlain = /^[A-Za-z/_][\w./@=,+: -]*$/.test(text) && !/: |[: ]$|^(y|n|yes|no|on|off|true|false|null)$/i.test(text)
    || /^\d+(m|[KMGT]i)$|^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text);
  return isPlain ? text : JSON.stringify(text);
}

function yamlScalar(value, indent) {
  if (value instanceof Literal) {
    return value.text;
  }
  if (/^\S[^\n]*\n/.test(value) && !/[\0-\x08\x0b-\x1f]|\n\n$/.test(value)) {
    return `${value.endsWith('\n') ? '|' : '|-'}\n${value.replace(/\n$/, '').replace(/^/gm, indent)}`;
  }
  return yamlString(value);
}

/** The first line has no indent: it continues that of the caller. */
export function toYaml(tree, indent = '') {
  if (isScalar(tree)) {
    return yamlScalar(tree, indent);
  }
  if (isEmpty(tree)) {
    return tree instanceof Map ? '{}' : '[]';
  }
  const inner = `${indent}  `;
  const entry = ([name, value]) => {
    const below = Array.isArray(value) ? indent : inner;
    return `${yamlString(name)}:${isScalar(value) || isEmpty(value) ? ` ${toYaml(value, inner)}` : `\n${below}${toYaml(value, below)}`}`;
  };
  return (tree instanceof Map ? [...tree].map(entry) : tree.map(item => `- ${toYaml(item, inner)}`)).join(`\n${indent}`);
}
