// Recorded deletions, and their restore after a dry run.
import {api, badge, dialog, dialogButtons, format, html, nothing, Page, session, table} from 'tenon';

const MOST_ROWS = 500;
const VALUES = {history: ['in the history', 'good'], bin: ['in the recycle bin', 'good'], gone: ['gone', 'error']};
const REQUESTS = {keys: 'single keys', range: 'one range', transaction: 'one transaction', unknown: 'unknown'};

export default class DeletedPage extends Page {
  heading = 'Deleted keys';
  pollMillis = 3000;
  filter = '';
  /** The open dialog: {deletion, withoutLease, isWriting, done, result}. */
  restore;

  load() {
    return api.get('deleted');
  }

  controls() {
    return html`<div class="bar"><input class="key grow" type="search" aria-label="Filter" placeholder="Filter by prefix or namespace"
      @input=${event => this.set({filter: event.target.value})}></div>`;
  }

  view({deleted}) {
    const found = deleted.filter(deletion => place(deletion).includes(this.filter));
    const largest = new Set(found.toSorted((one, other) => other.keys - one.keys).slice(0, MOST_ROWS));
    return html`
      ${found.length > MOST_ROWS ? html`<p class="summary">The ${MOST_ROWS} largest of ${format.count(found.length)} deletions</p>` : nothing}
      ${table(found.filter(deletion => largest.has(deletion)), [
        {title: 'Time', cell: when},
        {title: 'Keys', kind: 'number', cell: deletion => format.count(deletion.keys)},
        {title: 'Prefix', kind: 'key', cell: deletion => format.text(place(deletion))},
        {title: 'By', cell: deletion => format.text(deletion.by)},
        {title: 'Request', cell: deletion => REQUESTS[deletion.request]},
        {title: 'Values', cell: deletion => badge(...VALUES[deletion.values])},
        {title: 'Actions', kind: 'buttons', cell: deletion => html`<button @click=${() => this.run('GET', {deletion, withoutLease: false})}>Preview</button>`},
      ], 'No such deletion is recorded on this member. Keys that end with their lease are not listed.')}
      ${this.restore ? this.restoreDialog(this.restore) : nothing}`;
  }

  /** GET is the dry run. */
  run(method, {deletion, withoutLease}) {
    const restore = {deletion, withoutLease, isWriting: method === 'POST'};
    this.restore = restore;
    this.act(async () => {
      try {
        for await (const line of api.lines(method, 'undelete', {number: deletion.number, withoutLease})) {
          Object.assign(restore, line);
          this.requestUpdate();
        }
      } finally {
        if (this.restore === restore && (restore.isWriting || !restore.done)) {
          this.restore = undefined;
        }
      }
      return restore.isWriting ? `${format.keys(restore.result.restored)} restored.` : undefined;
    });
  }

  restoreDialog(restore) {
    const {deletion, withoutLease, isWriting, done, result} = restore;
    const content = done ? html`
        <p><b>${format.keys(result.restored)}</b> with ${format.bytes(result.bytes)} will be restored. No key that exists is changed.</p>
        <ul>${others(result, withoutLease).map(text => html`<li>${text}</li>`)}</ul>
        ${result.leaseEnded > 0 ? html`<label class="check"><input type="checkbox" .checked=${withoutLease}
          @change=${() => this.run('GET', {deletion, withoutLease: !withoutLease})}>
          Also restore keys whose lease has ended, without a lease</label>` : nothing}`
      : html`<p>${isWriting ? 'Restoring' : 'Reading'}…</p><progress max=${deletion.keys} value=${result?.total ?? 0}></progress>`;
    const canRestore = done && !isWriting && result.restored > 0 && !session.readOnly;
    return dialog(`Restore the deletion ${deletion.time ? 'of ' : ''}${when(deletion)}`, html`
      <p class="hint">From <span class="key">${deletion.first}</span> to <span class="key">${deletion.last}</span></p>${content}
      ${isWriting ? nothing : dialogButtons(canRestore
        ? html`<button class="primary" @click=${() => this.run('POST', restore)}>Restore ${format.keys(result.restored)}</button>` : nothing)}`,
    () => this.set({restore: undefined}));
  }
}

/** A deletion that the member found or applied late has no time. */
const when = ({time, recorded}) => time ? format.time(time) : `before ${format.time(recorded)}`;

const place = ({prefix, namespace}) => namespace ? `${prefix}*/${namespace}/` : prefix;

function others(result, withoutLease) {
  return [
    [result.withLease, 'of these with their lease'],
    [result.same, 'not changed, because they exist with this value'],
    [result.changed, 'not changed, because they exist with another value'],
    [result.deletedAgain, 'left out, because they were written and deleted again since'],
    [result.leaseEnded, withoutLease ? 'of these without their lease, which has ended' : 'left out, because their lease has ended'],
    [result.gone, 'have no value on this member any more; try another member'],
    [result.tooLarge, 'left out, because they do not fit into a transaction'],
  ].filter(([count]) => count > 0).map(([count, text]) => `${format.count(count)} ${text}`);
}
