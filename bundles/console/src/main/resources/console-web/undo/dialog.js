// The dialog of every undo: preview, write, result. It fires "closed"; after a write the detail is its outcome, {kind, text}.
import {api, badge, command, dialog, dialogButtons, format, html, LightElement, nothing, session, submitted, table} from 'tenon';
import {keyName} from '../key-text.js';

/** As many as the node sends. */
const PAGE_ITEMS = 100;
/** The chosen keys are part of an address. */
const MAX_CHOSEN_CHARACTERS = 4000;
const MAX_OPEN_DIFFS = 3;
const OUTCOMES = {'create': 'good', 'overwrite': 'warning', 'conflict': 'error', 'deleted again': 'error'};

/** The dialog for a page whose field "undoing" has a task. The page then shows the outcome, and loads its data again. */
export function undoDialog(page) {
  const onClosed = event => {
    page.set({undoing: page.undoing === event.target.task ? undefined : page.undoing, outcome: event.detail ?? undefined});
    page.refresh();
  };
  return page.undoing ? html`<tenon-undo .task=${page.undoing} @closed=${onClosed}></tenon-undo>` : nothing;
}

class UndoDialog extends LightElement {
  /** The task is {title, hint, route, query, shell, details}: the request to the node, the same as a command, and more content for the preview. */
  static properties = {task: {attribute: false}};
  /** The last request: its choices such as withoutLease and keys, isWriting, the last line of the node's answer, and the text of a failure. */
  restore;
  /** The keys that are ticked in the preview. */
  ticked = new Set();
  /** The first preview of a span fixes its revisions, so that the write takes no later change. */
  #query;
  #request;

  connectedCallback() {
    super.connectedCallback();
    this.#query = this.task.query;
    this.run('GET', {withoutLease: false, keys: [], filter: '', offset: 0});
  }

  /** GET is the dry run. The dialog stays open after a write only if that is incomplete. An inexact restore names the revision of its preview. */
  async run(method, {withoutLease, forceLeased, deleteCreated, keys, filter, offset, inexactRevision = 0}) {
    const restore = {withoutLease, forceLeased, deleteCreated, keys, filter, offset, isWriting: method === 'POST'};
    this.#request = new AbortController();
    this.set({restore});
    try {
      const query = {...this.#query, withoutLease, forceLeased, deleteCreated, keys: keys.join('\n'), filter, offset, inexactRevision, brief: true};
      for await (const line of api.lines(method, this.task.route, query, this.#request.signal)) {
        Object.assign(restore, line);
        this.requestUpdate();
      }
      restore.failure = restore.done ? undefined : 'The answer of the node ended early.';
    } catch (failure) {
      restore.failure = failure.message;
    }
    if (restore.revisions && restore.listed > 0) {
      this.#query = {...this.#query, since: undefined, until: undefined, firstRevision: restore.revisions.first, lastRevision: restore.revisions.last};
    }
    this.requestUpdate();
    if (restore.isWriting && (restore.complete || !this.isConnected)) {
      this.close();
    }
  }

  /** A write goes on when its dialog is closed, and fires the event again at its end. */
  close() {
    const {isWriting, done, complete, failure} = this.restore;
    if (!isWriting) {
      this.#request.abort();
    }
    const outcome = done ? {kind: complete ? 'good' : 'error', text: restoredText(this.restore)}
      : {kind: 'warning', text: `${failure ?? 'The restore goes on.'} Another preview shows what is left to do.`};
    this.dispatchEvent(new CustomEvent('closed', {detail: isWriting ? outcome : undefined}));
  }

  render() {
    const restore = this.restore;
    const {isWriting, done, failure, result} = restore;
    const canRestore = done && !isWriting && result.restored > 0 && !session.readOnly;
    const buttons = !isWriting ? dialogButtons(done && !session.readOnly ? this.choice(restore) : nothing, canRestore
      ? html`<button class="primary" ?disabled=${this.ticked.size > 0} @click=${() => this.run('POST', restore)}>
        Restore ${restore.deleteCreated ? 'or delete ' : ''}${format.keys(result.restored)}${restore.inexactRevision
          ? ' from the older snapshot' : ''}</button>` : nothing)
      : done || failure ? html`<div class="bar end"><button @click=${() => this.close()}>Close</button></div>` : nothing;
    return dialog(this.task.title, html`
      <p class="hint">${this.task.hint} ${this.task.shell
        ? html`In the shell: ${command(this.task.shell + (restore.deleteCreated ? ' --delete-created' : '')
          + (restore.forceLeased ? ' --force-leased' : ''))}` : nothing}</p>
      ${failure ? html`<p class="notice error sentence" role="alert">${failure}</p>`
        : !done ? waiting(restore) : isWriting ? incomplete(restore) : this.preview(restore)}
      ${buttons}`, () => this.close());
  }

  /** Ticked keys get a preview of their own before they are restored: a part may lack what it needs. */
  choice(restore) {
    const keys = [...this.ticked];
    const choose = chosen => {
      this.ticked = new Set();
      this.run('GET', {...restore, keys: chosen, filter: '', offset: 0});
    };
    if (keys.length === 0) {
      return restore.keys.length > 0 ? html`<button @click=${() => choose([])}>Preview all keys</button>` : nothing;
    }
    return new URLSearchParams({keys: keys.join('\n')}).toString().length > MAX_CHOSEN_CHARACTERS
      ? html`<span class="hint">These are too many keys. Use <code>--only</code> in the shell.</span>`
      : html`<button @click=${() => choose(keys)}>Preview ${format.keys(keys.length)} alone</button>`;
  }

  preview(restore) {
    const {withoutLease, result, kinds, problems, listed, offset, filter} = restore;
    const isOneKey = this.task.route === 'revert';
    const hasProblem = detail => problems.some(item => item.detail === detail);
    const again = changes => this.run('GET', {...restore, ...changes});
    const tick = key => event => {
      this.ticked[event.target.checked ? 'add' : 'delete'](key);
      this.requestUpdate();
    };
    const box = item => html`<input type="checkbox" aria-label="Choose ${item.key}" .checked=${this.ticked.has(item.key)} @change=${tick(item.key)}>`;
    return html`
      <p>${result.restored === 0 ? restore.complete ? 'There is nothing to restore.' : 'Nothing can be restored.'
        : html`<b>${format.keys(result.restored)}</b> with ${format.bytes(result.bytes)} will be restored${restore.deleteCreated ? ' or deleted' : ''}.`}
        ${Object.entries(kinds).map(([kind, count]) => html`${badge(`${format.count(count)} ${kind}`)} `)}</p>
      ${isOneKey ? nothing : risks(restore)}
      ${remarks(restore)}
      ${restore.revisions ? html`<label class="check">
        <input type="checkbox" name="deleteCreated" .checked=${restore.deleteCreated} @change=${() => again({deleteCreated: !restore.deleteCreated})}>
        Also delete the keys that were created in the span</label>` : nothing}
      ${problems.length > 0 && !isOneKey ? html`<p class="notice error">Left out because of a conflict: ${format.keys(problems.length)}.
        <button @click=${() => again({filter: 'conflict', offset: 0})}>Show</button></p>` : nothing}
      ${withoutLease || result.leaseEnded > 0 || hasProblem('lease ended') ? html`<label class="check">
        <input type="checkbox" .checked=${withoutLease} @change=${() => again({withoutLease: !withoutLease})}>
        Also restore keys whose lease has ended, without a lease</label>` : nothing}
      ${restore.forceLeased || hasProblem('leased') ? html`<label class="check">
        <input type="checkbox" name="forceLeased" .checked=${restore.forceLeased} @change=${() => again({forceLeased: !restore.forceLeased})}>
        Also change keys of living leases. This takes a lock from its holder, or gives it to a client that has released it</label>` : nothing}
      ${isOneKey ? html`${items(restore.items)}${result.restored > 0 ? this.task.details : nothing}` : html`<form class="bar" @submit=${submitted(fields => again({filter: fields.filter, offset: 0}))}>
        <input name="filter" class="grow" type="search" .value=${filter} aria-label="Filter the list" placeholder="Show only a key, kind or outcome">
        <button>Filter</button>
        ${offset > 0 ? html`<button type="button" @click=${() => again({offset: offset - PAGE_ITEMS})}>Previous</button>` : nothing}
        <span class="summary">${format.count(Math.min(offset + 1, listed))} to ${format.count(offset + restore.items.length)} of ${format.count(listed)}</span>
        ${offset + PAGE_ITEMS < listed ? html`<button type="button" @click=${() => again({offset: offset + PAGE_ITEMS})}>Next</button>` : nothing}
      </form>${items(restore.items, session.readOnly ? [] : [{title: 'Only', cell: box}])}
      ${session.readOnly ? nothing : html`<p class="hint">The restore takes all keys. Tick some to restore only those.</p>`}`}`;
  }
}

customElements.define('tenon-undo', UndoDialog);

function waiting({isWriting, reading, watchSeconds, result}) {
  const text = watchSeconds ? `All is written. Watching for ${watchSeconds} s whether Kubernetes deletes or changes an object again…`
    : result ? `${format.keys(result.restored)} ${isWriting ? 'restored' : 'read'}…` : reading ?? 'Reading…';
  return html`<p>${text}</p><progress></progress>`;
}

function incomplete(restore) {
  return html`<p class="notice error" role="alert">${restoredText(restore)}</p>${remarks(restore)}
    ${restore.problems.length > 0 ? items(restore.problems) : nothing}`;
}

/** The part of a preview that has to be read first. */
function risks({risks: sentences, diffs, overwritten}) {
  const line = text => html`<div class=${{'-': 'removed', '+': 'added'}[text[0]] ?? ''}>${text.slice(2)}</div>`;
  return html`${sentences.length > 0 ? html`<div class="notice warning risks"><b>Check first</b>
      ${sentences.map(text => html`<div class="sentence">${text}</div>`)}</div>` : nothing}
    ${diffs.map(({key, lines}, at) => html`<details ?open=${at < MAX_OPEN_DIFFS}>
      <summary class="key">${keyName(key)} <small>(- now, + afterwards)</small></summary>
      <div class="diff">${lines.map(line)}</div></details>`)}
    ${diffs.length === PAGE_ITEMS ? html`<p class="hint">These are the first of ${format.count(overwritten)} diffs. The filter shows others.</p>` : nothing}`;
}

function remarks({result, withoutLease, notes, unknown, revisions}) {
  return html`<ul>${[...others(result, withoutLease, revisions), ...notes].map(text => html`<li>${text}</li>`)}</ul>
    ${result.warnings.map(text => html`<p class="notice warning sentence">${text}</p>`)}
    ${unknown.map(text => html`<p class="notice error sentence">${text}</p>`)}`;
}

function restoredText({result, problems, unknown, complete, watchSeconds}) {
  if (complete) {
    return `${format.keys(result.restored)} restored.${watchSeconds ? ` ${watchSeconds} s later all of them are still there.` : ''}`;
  }
  const lost = problems.filter(item => item.outcome === 'deleted again').length;
  const parts = [[result.restored, 'written'], [lost, 'deleted again by Kubernetes'], [problems.length - lost, 'in conflict'],
    [result.gone, 'without a value'], [result.tooLarge, 'too large']].filter(([count], at) => count > 0 || at === 0);
  return `The undo is incomplete: ${parts.map(([count, text]) => `${format.keys(count)} ${text}`).join(', ')}.`
    + (unknown.length > 0 ? ' Some changes are not known.' : '');
}

function items(list, first = []) {
  return html`<div class="scroll">${table(list, [
    ...first,
    {title: 'Outcome', cell: item => badge(item.detail === 'deletion' ? 'delete' : item.outcome, OUTCOMES[item.outcome])},
    ...list.some(item => item.kind) ? [{title: 'Kind', cell: item => item.kind}] : [],
    {title: 'Key', kind: 'key', cell: item => html`${keyName(item.key)}${item.reason ? html`<br><small class="reason">${item.reason}</small>` : nothing}`},
  ], 'No key matches.')}</div>`;
}

function others(result, withoutLease, span) {
  return [
    [result.withLease, 'of these with their lease'],
    [result.same, 'not changed, because they exist with this value'],
    [result.changed, span ? 'left as they are on purpose; the list says why' : 'not changed, because they exist with another value'],
    [result.deletedAgain, 'left out, because they were written and deleted again since'],
    [result.leaseEnded, withoutLease ? 'of these without their lease, which has ended' : 'left out, because their lease has ended'],
    [result.gone, 'have no value on this member any more; try another member'],
    [result.tooLarge, 'left out, because they do not fit into a transaction'],
  ].filter(([count]) => count > 0).map(([count, text]) => `${format.count(count)} ${text}`);
}
