// The difference between two texts, by lines.
import {html} from 'tenon';

/** Beyond so many pairs of lines, all that lies between the first and the last change is shown as changed. */
const MOST_PAIRS = 4_000_000;
const CONTEXT = 3;
const MOST_ROWS = 500;
/** Of the unchanged beginning and end of a long line, and of its changed part. */
const MOST_SAME = 80;
const MOST_CHANGED = 2000;

/** The lengths of what two lists or texts have in common at their beginning and at their end. */
function commonEnds(one, other) {
  const shorter = Math.min(one.length, other.length);
  let head = 0;
  while (head < shorter && one[head] === other[head]) {
    head++;
  }
  let tail = 0;
  while (head + tail < shorter && one[one.length - 1 - tail] === other[other.length - 1 - tail]) {
    tail++;
  }
  return [head, tail];
}

/** By the longest common subsequence. */
function changes(before, after) {
  const rows = [];
  let [left, right] = [0, 0];
  if (before.length * after.length <= MOST_PAIRS) {
    const common = Array.from({length: before.length + 1}, () => new Uint16Array(after.length + 1));
    for (let i = before.length - 1; i >= 0; i--) {
      for (let j = after.length - 1; j >= 0; j--) {
        common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    while (left < before.length && right < after.length) {
      const kind = before[left] === after[right] ? 'same' : common[left + 1][right] >= common[left][right + 1] ? 'removed' : 'added';
      rows.push({kind, text: kind === 'added' ? after[right] : before[left]});
      left += kind === 'added' ? 0 : 1;
      right += kind === 'removed' ? 0 : 1;
    }
  }
  return rows.concat(before.slice(left).map(text => ({kind: 'removed', text})), after.slice(right).map(text => ({kind: 'added', text})));
}

/** Rows of {kind, text}: removed, added, the same lines around them, and gaps. */
export function diffLines(beforeText, afterText) {
  const [before, after] = [beforeText, afterText].map(text => text === '' ? [] : text.split('\n'));
  const [head, tail] = commonEnds(before, after);
  const same = (from, to) => before.slice(from, to).map(text => ({kind: 'same', text}));
  const rows = same(Math.max(0, head - CONTEXT), head).concat(changes(before.slice(head, before.length - tail), after.slice(head, after.length - tail)),
    same(before.length - tail, before.length - tail + CONTEXT));
  const isNear = at => rows.slice(Math.max(0, at - CONTEXT), at + CONTEXT + 1).some(row => row.kind !== 'same');
  return rows.flatMap((row, at) => isNear(at) ? [row] : at > 0 && isNear(at - 1) ? [{kind: 'gap', text: '…'}] : []);
}

const start = (text, most) => text.length > most ? `${text.slice(0, most)}…` : text;

/** A line that replaces one other line has the changed part marked: a JSON value is often one long line. */
function line(rows, at) {
  const {kind, text} = rows[at];
  const [other, opposite] = kind === 'removed' ? [rows[at + 1], 'added'] : [rows[at - 1], 'removed'];
  const isAlone = rows[at - 1]?.kind !== kind && rows[at + 1]?.kind !== kind;
  if (kind === 'same' || kind === 'gap' || other?.kind !== opposite || !isAlone) {
    return start(text, MOST_CHANGED);
  }
  const [head, tail] = commonEnds(text, other.text);
  const before = head > MOST_SAME ? `…${text.slice(head - MOST_SAME, head)}` : text.slice(0, head);
  return html`${before}<mark>${start(text.slice(head, text.length - tail), MOST_CHANGED)}</mark>${start(text.slice(text.length - tail), MOST_SAME)}`;
}

export function difference(beforeText, afterText) {
  const rows = diffLines(beforeText, afterText);
  if (rows.length === 0) {
    return html`<p class="empty">The values are the same.</p>`;
  }
  const shown = rows.slice(0, MOST_ROWS).map((row, at) => html`<div class=${row.kind}>${line(rows, at)}</div>`);
  return html`<div class="diff" tabindex="0">${shown}${rows.length > MOST_ROWS
    ? html`<div class="gap">and ${rows.length - MOST_ROWS} more lines</div>` : ''}</div>`;
}
