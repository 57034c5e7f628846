// Line numbers and syntax colours for YAML and JSON. The text of the page stays that of the value.
import {html} from 'tenon';

/** An element for each line of a longer text would make the page slow. */
const MAX_LINES = 3000;
const MAX_LINE_CHARACTERS = 500;
const LINE = /^(\s*(?:- )*)(?:("[^"]*"|[^\s"#][^\s:]*)(:)(?= |$))?(.*)$/s;

function line(text, isLast) {
  const end = isLast ? '' : '\n';
  if (text.length > MAX_LINE_CHARACTERS) {
    return html`<span class="line">${text}${end}</span>`;
  }
  const [, indent, name, colon, rest] = text.match(LINE);
  const kind = /^ ?(-?[\d.]+|true|false|null),?$/.test(rest) ? 'literal' : /^#/.test(rest) ? 'comment' : '';
  return html`<span class="line">${indent}<span class="name">${name}</span>${colon}<span class=${kind}>${rest}</span>${end}</span>`;
}

export function coloured(text) {
  const lines = text.split('\n');
  return lines.length > MAX_LINES ? text : lines.map((one, at) => line(one, at === lines.length - 1));
}
