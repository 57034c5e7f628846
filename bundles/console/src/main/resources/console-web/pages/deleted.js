// Recorded deletions, and the choice of those to undo: by their lines, or by a span of time.
import {api, badge, format, html, nothing, Page, table} from 'tenon';
import {keyContains} from '../key-text.js';
import {undoDialog} from '../undo/dialog.js';
import '../undo/span.js';

const MOST_ROWS = 500;
const VALUES = {
  'history': ['in the history', 'good'], 'bin': ['in the recycle bin', 'good'], 'backup': ['in the backup', 'good'], 'snapshot': ['in a snapshot', 'good'],
  'older snapshot': ['only an older snapshot', 'warning'], 'gone': ['gone', 'error'], 'unknown': ['the snapshots do not answer', 'warning'],
};
const REQUESTS = {keys: 'single keys', range: 'one range', transaction: 'one transaction', unknown: 'unknown'};

/** A line is a list of deletions, newest first: those of a burst, or a single one. */
export default class DeletedPage extends Page {
  heading = 'Deleted keys';
  pollMillis = 3000;
  filter = '';
  showsRoutine = false;
  /** The numbers of the ticked deletions. */
  chosen = new Set();
  /** The first numbers of the bursts whose deletions are listed. */
  opened = new Set();
  /** The task of the open dialog. */
  undoing;

  load() {
    return api.get('deleted');
  }

  /** A complete undo clears the ticks. */
  set(fields) {
    if (fields.outcome?.kind === 'good') {
      this.chosen.clear();
    }
    super.set(fields);
  }

  view({deleted, unknown = [], firstRevision}) {
    const found = deleted.filter(deletion => matches(deletion, this.filter));
    const routine = found.filter(deletion => deletion.routine).length;
    const listed = found.filter(deletion => this.showsRoutine || !deletion.routine);
    const lines = [...Map.groupBy(listed, deletion => deletion.burst ?? deletion.number).values()];
    const shown = new Set([...new Set([...lines.filter(line => line.some(deletion => deletion.what)).slice(0, MOST_ROWS / 2),
      ...lines.toSorted((one, other) => keys(other) - keys(one))])].slice(0, MOST_ROWS));
    const chosen = listed.filter(deletion => this.chosen.has(deletion.number));
    const times = deleted.filter(deletion => deletion.time && !deletion.routine)
      .map(deletion => ({millis: Date.parse(deletion.time), keys: deletion.keys, isUndone: deletion.undone === 'yes'}));
    return html`
      ${unknown.map(text => html`<p class="notice warning sentence">Incomplete: ${text}</p>`)}
      ${firstRevision ? html`<p class="notice">The records of this member begin at revision ${firstRevision}.</p>` : nothing}
      <tenon-span .deletions=${times} @chosen=${event => this.set({undoing: event.detail})}></tenon-span>
      <div class="bar"><input class="key grow" type="search" aria-label="Filter" placeholder="Filter by prefix, namespace or name"
        @input=${event => this.set({filter: event.target.value})}>
        ${routine > 0 ? html`<label class="check"><input type="checkbox" name="routine" .checked=${this.showsRoutine}
          @change=${event => this.set({showsRoutine: event.target.checked})}> Show routine cleanup (${format.count(routine)})</label>` : nothing}
        <button ?disabled=${chosen.length === 0} @click=${() => this.preview(chosen)}>
          Preview ${chosen.length > 0 ? format.count(chosen.length) : 'the'} chosen</button></div>
      ${lines.length > MOST_ROWS ? html`<p class="summary">The latest actions and the largest of ${format.count(lines.length)} lines</p>` : nothing}
      ${this.lines(lines.filter(line => shown.has(line)))}
      ${undoDialog(this)}`;
  }

  lines(lines) {
    const isOpen = line => line.length > 1 && this.opened.has(line.at(-1).number);
    const rows = lines.flatMap(line => [{line}, ...isOpen(line) ? line.slice(0, MOST_ROWS).map(deletion => ({line: [deletion], isPart: true})) : []]);
    const toggle = (set, numbers, isOn) => {
      numbers.forEach(number => set[isOn ? 'add' : 'delete'](number));
      this.requestUpdate();
    };
    const box = ({line}) => {
      const ticked = line.filter(({number}) => this.chosen.has(number)).length;
      return html`<label class="check"><input type="checkbox" aria-label="Choose ${name(line)}" .checked=${ticked === line.length}
        .indeterminate=${ticked > 0 && ticked < line.length}
        @change=${event => toggle(this.chosen, line.map(({number}) => number), event.target.checked)}>${name(line)}</label>`;
    };
    const buttons = ({line}) => html`${line.length > 1 ? html`<button aria-expanded=${isOpen(line)}
      @click=${() => toggle(this.opened, [line.at(-1).number], !isOpen(line))}>${isOpen(line) ? 'Close' : 'Open'}</button>` : nothing}
      <button @click=${() => this.preview(line)}>Preview</button>`;
    return table(rows, [
      {title: 'N', kind: 'word', cell: row => row.isPart ? html`<div class="part">${box(row)}</div>` : box(row)},
      {title: 'Time', cell: ({line}) => when(line.at(-1))},
      {title: 'What', cell: ({line}) => html`${what(line)} ${undone(line)}`},
      {title: 'Keys', kind: 'number', cell: ({line}) => size(keys(line))},
      {title: 'Key or prefix', kind: 'key', cell: ({line}) => keys(line) === 1 ? line[0].first : format.text(commonPlace(line))},
      {title: 'By', cell: ({line}) => distinct(line, deletion => deletion.by).length > 1 ? 'several' : format.text(line[0].by)},
      {title: 'Values', cell: ({line}) => distinct(line, deletion => deletion.values).map(values => html`${badge(...VALUES[values])} `)},
      {title: 'Actions', kind: 'buttons', cell: buttons},
    ], this.filter ? 'No line has this text in its prefix, its first key or its last key. Filter by the whole key or its folder, and preview those lines.'
      : 'No such deletion is recorded on this member. Keys that end with their lease are not listed.');
  }

  /** Only undelete can take the values of an older snapshot, and it takes one deletion. */
  preview(deletions) {
    const oldest = deletions.at(-1);
    const numbers = ranges(deletions, this.data.deleted);
    this.set({undoing: deletions.length === 1
      ? {title: `Undo deletion ${numbers}: ${oldest.what ?? place(oldest)}`, hint: `Deleted ${oldest.time ? 'at ' : ''}${when(oldest)}.`,
        route: 'undelete', query: {number: oldest.number}, shell: `undelete ${numbers}`}
      : {title: `Undo ${format.count(deletions.length)} deletions`, hint: 'One plan restores them together.', route: 'undo', query: {numbers},
        shell: `undo ${numbers}`}});
  }
}

/** Such as "4 7-20". A range leaves out routine cleanup, so such a deletion is named by itself. */
function ranges(deletions, all) {
  const chosen = new Set(deletions.map(({number}) => number));
  const runs = [[]];
  for (const number of all.filter(({routine}) => !routine).map(deletion => deletion.number).toSorted((one, other) => one - other)) {
    if (chosen.has(number)) {
      runs.at(-1).push(number);
    } else if (runs.at(-1).length > 0) {
      runs.push([]);
    }
  }
  return [...runs.filter(run => run.length > 0).map(run => run.length > 1 ? `${run[0]}-${run.at(-1)}` : run[0]),
    ...deletions.filter(({routine}) => routine).map(({number}) => number)].join(' ');
}

const distinct = (line, field) => [...new Set(line.map(field))];

const keys = line => line.reduce((sum, deletion) => sum + deletion.keys, 0);

const name = line => line.length > 1 ? line[0].burst : line[0].number;

/** A deletion that the member found or applied late has no time. */
const when = ({time, recorded}) => time ? format.time(time) : `before ${format.time(recorded)}`;

const place = ({prefix, namespace}) => namespace ? `${prefix.replace(/\/(namespaces|services)\/$/, '/')}*/${namespace}/` : prefix;

/** A deletion has only the names of its first and last key. One of more keys may contain any key with its prefix. */
const matches = (deletion, text) => [place(deletion), deletion.first, deletion.last, deletion.what ?? ''].some(name => keyContains(name, text))
  || deletion.keys > 2 && text.startsWith(deletion.prefix);

const size = count => count >= 100 ? badge(format.count(count), count >= 1000 ? 'error' : 'warning') : count;

function commonPlace(line) {
  const places = distinct(line, place);
  const folders = places[0].split('/');
  const common = folders.findIndex((folder, at) => places.some(other => other.split('/')[at] !== folder));
  return common < 0 ? places[0] : folders.slice(0, common).map(folder => `${folder}/`).join('');
}

function what(line) {
  const title = line.findLast(deletion => deletion.what)?.what;
  if (line.length > 1) {
    return html`<b>${format.count(line.length)} deletions</b>${title ? `: ${title}, …` : ''}`;
  }
  return title ? html`<b>${title}</b>` : line[0].routine ? 'routine cleanup' : REQUESTS[line[0].request];
}

function undone(line) {
  const marks = distinct(line, deletion => deletion.undone ?? 'no').join();
  return marks === 'no' ? nothing : marks === 'yes' ? badge('undone', 'good') : badge('partly undone', 'warning');
}
