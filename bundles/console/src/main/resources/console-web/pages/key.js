// One key: its value, and its versions with their differences.
import {api, badge, command, dialog, dialogButtons, facts, format, html, link, nothing, Page, session, submitted, table} from 'tenon';
import {mayWrite} from '../access.js';
import {keyName} from '../key-text.js';
import {undoDialog} from '../undo/dialog.js';
import {fromBase64} from '../values/bytes.js';
import {difference} from '../values/diff.js';
import {currentValue} from '../values/editor.js';
import {decoded, loadValue, stored} from '../values/forms.js';
import {concealed, valueDifference} from '../values/view.js';
import {path} from './keys.js';

/** As many as the node sends. */
const MAX_VERSIONS = 50;
/** The statuses of a request for an earlier value. */
const [ABSENT, COMPACTED] = [404, 400];
const CHANGES = {'created': ['created', 'good'], 'spec': ['spec', 'accent'], 'status': ['status'], 'deletion begun': ['deletion begun', 'error'],
  'none': ['nothing'], 'unknown': ['unknown']};

export default class KeyPage extends Page {
  heading = 'Key';
  /** Newest first, or the error of their request. */
  versions;
  /** A large value that was asked for: {revision, bytes}. */
  large;
  /** The version whose changes are shown: {revision, difference}. */
  opened;
  /** The task of the editor while it is open. */
  editing;
  /** The open dialog for an object of Kubernetes: {object, editStored}. */
  applying;
  /** The task of the dialog that restores a version of an object. */
  undoing;
  hidesStatus = false;
  isWritable = false;
  isDeleting = false;

  get key() {
    return this.query.get('key') ?? '';
  }

  connectedCallback() {
    this.heading = this.key.split('/').findLast(name => name) ?? 'Key';
    super.connectedCallback();
  }

  async load() {
    const now = await api.get('key', {key: this.key}).catch(failure => failure.status === 404 ? undefined : Promise.reject(failure));
    // The value does not wait for it: the node may have to search its recycle bin, or run without the bundle history.
    api.get('history', {key: this.key}).catch(failure => failure).then(versions => this.set({versions}));
    this.isWritable = await mayWrite({start: this.key});
    return {now, bytes: typeof now?.base64 === 'string' ? stored(fromBase64(now.base64), this.key, now.modRevision) : undefined};
  }

  controls() {
    return path(this.key);
  }

  view({now, bytes}) {
    const versions = this.versions;
    const value = bytes ?? (this.large?.revision === now?.modRevision ? this.large?.bytes : undefined);
    return html`
      ${now ? this.current(now, value) : html`<p class="empty">This key does not exist.
        ${this.isWritable ? html`<button @click=${() => this.set({editing: {key: this.key}})}>Create</button>` : nothing}</p>`}
      <h2>History</h2>
      ${versions === undefined ? html`<p class="loading">Loading…</p>`
        : versions instanceof Error ? html`<p class="notice warning">${versions.message}</p>` : this.history(versions, now)}
      ${this.opened ? html`<h2 id="changes" tabindex="-1">Changes in revision ${this.opened.revision}</h2>${this.opened.difference}` : nothing}
      ${this.editing ? html`<tenon-editor .task=${this.editing} @closed=${() => this.act(async () => this.set({editing: undefined}))}
        @saved=${() => this.act(async () => this.set({editing: undefined}) ?? 'Saved.')}></tenon-editor>` : nothing}
      ${undoDialog(this)}
      ${this.applying ? this.applyDialog(this.applying) : nothing}
      ${this.isDeleting && now ? this.deleteDialog(now) : nothing}`;
  }

  bytesOf(revision) {
    return loadValue(this.key, revision);
  }

  current(now, value) {
    const revision = now.modRevision;
    const bytes = async () => value ?? await this.bytesOf(revision);
    const edit = async () => {
      const editing = {key: this.key, base: {revision, bytes: await bytes()}};
      const object = await decoded(editing.base.bytes);
      this.set(object?.manifest ? {applying: {object, editStored: () => this.set({applying: undefined, editing})}} : {editing});
    };
    return html`
      ${facts({'Size': format.bytes(now.sizeBytes), 'Changed in revision': revision, 'Created in revision': now.createRevision, 'Version': now.version,
        'Lease': now.lease && session.right !== 'user' ? html`<a class="key" href=${link('leases', {id: now.lease})}>${now.lease}</a>` : now.lease ?? 'none'})}
      <div class="bar"><h2 class="grow">Value</h2>
        <button @click=${() => this.refresh()}>Refresh</button>
        <button @click=${() => this.act(async () => download(this.key, await bytes()))}>Download</button>
        ${!this.isWritable ? nothing : html`<button @click=${() => this.act(edit)}>Edit</button>
          <button class="danger" @click=${() => this.set({isDeleting: true})}>Delete</button>`}
      </div>
      ${value ? html`<tenon-value .bytes=${value}></tenon-value>` : html`<p class="empty">The value is large.
        <button ?disabled=${this.busy} @click=${() => this.act(async () => this.set({large: {revision, bytes: await bytes()}}))}>
          Load ${format.bytes(now.sizeBytes)}</button></p>`}`;
  }

  history(versions, now) {
    const buttons = version => version.sizeBytes === null ? nothing : html`
      <button @click=${() => this.showChanges(version, versions[versions.indexOf(version) + 1])}>Show changes</button>
      ${!this.isWritable || version.revision === now?.modRevision ? nothing
        : html`<button @click=${() => this.act(() => this.restore(version))}>Restore this version</button>`}`;
    const ofStatus = versions.filter(version => version.change === 'status').length;
    return html`${ofStatus > 0 ? html`<div class="bar"><label class="check"><input type="checkbox" name="status" .checked=${this.hidesStatus}
      @change=${event => this.set({hidesStatus: event.target.checked})}> Hide changes of the status (${ofStatus})</label></div>` : nothing}
    ${table(versions.filter(version => !this.hidesStatus || version.change !== 'status'), [
      {title: 'Revision', cell: version => html`${version.revision} ${version.revision === now?.modRevision ? badge('current') : nothing}`},
      {title: 'Time', cell: version => format.time(version.time)},
      ...versions.some(version => version.change) ? [{title: 'Change', cell: ({change}) => change ? badge(...CHANGES[change]) : nothing}] : [],
      ...versions.some(version => version.author) ? [{title: 'By', cell: ({author}) =>
        author ? html`${format.text(author.client)} <small>${author.address}</small>` : 'unknown'}] : [],
      {title: 'Size', kind: 'number', cell: version => version.sizeBytes === null ? badge('deleted', 'error') : format.bytes(version.sizeBytes)},
      {title: 'Actions', kind: 'buttons', cell: buttons},
    ], 'This member has no version of this key.')}
    ${versions.length === MAX_VERSIONS ? html`<p class="summary">The list ends after ${MAX_VERSIONS} versions.
      ${command('history KEY --limit N')} in the shell lists older ones.</p>` : nothing}`;
  }

  /** An object is written by an undo, which checks it against the cluster. Its first bytes tell it also while the bundle kubernetes does not run. */
  async restore({revision, change}) {
    const base = await currentValue(this.key);
    const draft = await this.bytesOf(revision);
    if (!change && !/^k8s(\0|:enc:)/.test(String.fromCharCode(...draft.subarray(0, 8)))) {
      this.set({editing: {key: this.key, base, draft}});
      return;
    }
    const [present, earlier] = [await decoded(base.bytes), await decoded(draft)];
    const changes = earlier?.manifest && (present?.manifest || !base.revision) ? difference(present?.manifest ?? '', earlier.manifest) : undefined;
    this.set({undoing: {title: `Restore the version of revision ${revision}`, route: 'revert', query: {key: this.key, revision},
      hint: 'The object is checked against the cluster. If it exists, it keeps its present status and uid.',
      details: changes && html`<div class="confirm">${earlier.secret || present?.secret ? concealed(changes) : changes}</div>`}});
  }

  async showChanges({revision}, older) {
    await this.act(async () => {
      const [{bytes: before, note}, after] = [await this.valueBefore(revision, older), await this.bytesOf(revision)];
      this.set({opened: {revision, difference: html`${note ? html`<p class="notice warning">${note}</p>` : nothing}
        ${before ? await valueDifference(before, after, ['YAML', 'JSON', 'Text']) : html`<tenon-value .bytes=${after}></tenon-value>`}`}});
    });
    await this.updateComplete;
    this.querySelector('#changes')?.focus({preventScroll: true});
    this.querySelector('#changes')?.scrollIntoView({block: 'start'});
  }

  /**
   * The value that a revision has replaced, as {bytes, note}. The bytes are empty if it has created the key, and undefined if they are not known. The list of
   * versions cannot tell that: it has a limit, and gaps where the store was compacted.
   */
  async valueBefore(revision, older) {
    try {
      return {bytes: await this.bytesOf(revision - 1)};
    } catch (failure) {
      if (failure.status !== ABSENT && failure.status !== COMPACTED) {
        throw failure;
      }
      if (failure.status === ABSENT || revision === this.data.now?.createRevision) {
        return {bytes: new Uint8Array()};
      }
      return older && older.sizeBytes !== null
        ? {bytes: await this.bytesOf(older.revision), note: `Compared with revision ${older.revision}. Versions in between may have been compacted.`}
        : {note: 'The earlier version is not available, because the store was compacted. This is the whole value.'};
    }
  }

  /** A change through kube-apiserver is validated and audited, and one in the store is not. */
  applyDialog({object, editStored}) {
    const file = `${this.heading}.yaml`;
    const text = html`<textarea name="text" class="tall" wrap="off" spellcheck="false" aria-label="YAML"
      .defaultValue=${`${object.manifest}\n`}></textarea>`;
    return dialog('Edit as YAML', html`<form class="stack" @submit=${submitted(fields => download(file, fields.text))}>
      <p>Change the object here, download it, and run ${command('kubectl apply -f FILE')}. Kubernetes then checks the change.</p>
      ${object.secret ? concealed(text) : text}
      ${dialogButtons(html`<button type="button" @click=${editStored}>Edit the stored bytes</button>`, html`<button class="primary">Download YAML</button>`)}
    </form>`, () => this.set({applying: undefined}));
  }

  deleteDialog(now) {
    const confirm = () => this.act(async () => {
      this.isDeleting = false;
      return `${format.keys((await api.delete('key', {key: this.key, expected: now.modRevision})).deleted)} deleted.`;
    });
    return dialog('Delete 1 key?', html`<p class="key">${keyName(this.key)}</p>
      ${dialogButtons(html`<button class="danger" @click=${confirm}>Delete 1 key</button>`)}`, () => this.set({isDeleting: false}));
  }
}

function download(key, bytes) {
  const anchor = document.createElement('a');
  anchor.href = URL.createObjectURL(new Blob([bytes], {type: 'application/octet-stream'}));
  anchor.download = key.split('/').pop() || 'value';
  anchor.click();
  URL.revokeObjectURL(anchor.href);
}
