// The dialog that writes a key: edit, review the difference, save. It fires "saved" with the key, or "closed".
import {api, dialog, dialogButtons, format, html, LightElement, nothing, submitted} from 'tenon';
import {keyName} from '../key-text.js';
import {editable, equal} from './bytes.js';
import {loadValue} from './forms.js';
import {valueDifference} from './view.js';

/** A text area with more is too slow to type in. */
const MOST_EDITED_BYTES = 512 << 10;
const ABSENT = {revision: 0, bytes: new Uint8Array()};

/** The revision and the bytes that a key has now; revision 0 if it does not exist. */
export async function currentValue(key) {
  try {
    const {modRevision} = await api.get('key', {key});
    return {revision: modRevision, bytes: await loadValue(key, modRevision)};
  } catch (failure) {
    if (failure.status === 404) {
      return ABSENT;
    }
    throw failure;
  }
}

class Editor extends LightElement {
  /**
   * The task is {key, isNew, base, draft}. Base is the revision and the bytes that the change replaces. With a draft, such as an older version, the dialog
   * begins with the review.
   */
  static properties = {task: {attribute: false}};
  key;
  base;
  /** The bytes to write. */
  draft;
  /** The difference; undefined while the draft is edited. */
  review;
  notice;
  busy = false;
  /** Whether the key turned out to have the draft as its value. */
  isStored = false;

  connectedCallback() {
    super.connectedCallback();
    this.key = this.task.key;
    this.base = this.task.base ?? ABSENT;
    this.draft = this.task.draft ?? this.base.bytes;
    if (this.task.draft) {
      this.review = html`<p class="loading">Comparing…</p>`;
      this.attempt(() => this.compare());
    }
  }

  async attempt(step) {
    this.set({busy: true, notice: undefined});
    await step().catch(failure => this.set({notice: failure.message}));
    this.set({busy: false});
  }

  async compare() {
    // What was typed is reviewed as it is stored, and not as formatted JSON.
    this.set({review: await valueDifference(this.base.bytes, this.draft, this.task.draft ? ['YAML', 'JSON', 'Text'] : ['Text'])});
  }

  async take(fields, form) {
    if (this.task.isNew) {
      const {start, write} = await api.get('access', {start: fields.key});
      if (!write) {
        throw new Error(`You may not write the key ${start}.`);
      }
      // The review shows the name as the node has read it. A conflict may have loaded the value of the key that was named before.
      Object.assign(this, {key: start, base: ABSENT});
    }
    this.draft = fields.file.name ? new Uint8Array(await fields.file.arrayBuffer()) : form?.toBytes(fields.text.replaceAll('\r\n', '\n')) ?? this.draft;
    await this.compare();
  }

  async save() {
    try {
      await api.put('key', {key: this.key, expected: this.base.revision}, {body: this.draft});
      this.dispatchEvent(new CustomEvent('saved', {detail: this.key}));
    } catch (failure) {
      if (failure.status !== 409) {
        throw failure;
      }
      const expected = this.base.revision;
      this.base = await currentValue(this.key);
      // The answer to an earlier Save may have been lost.
      this.isStored = this.base.revision > 0 && equal(this.base.bytes, this.draft);
      await this.compare();
      if (!this.isStored) {
        const reason = !expected ? 'the key exists' : `the key was ${this.base.revision ? 'changed' : 'deleted'} since you opened it`;
        throw new Error(`Nothing was written: ${reason}. The difference is now that to its current value.`, {cause: failure});
      }
    }
  }

  render() {
    const notice = this.notice ? html`<p class="notice error" role="alert">${this.notice}</p>` : nothing;
    const title = this.review ? 'Review the change' : this.task.isNew ? 'New key' : 'Edit the value';
    const content = this.isStored ? this.stored() : this.review ? this.reviewing() : this.editing();
    return dialog(title, html`${notice}${content}`, () => this.dispatchEvent(new Event('closed')));
  }

  editing() {
    const form = this.draft.length <= MOST_EDITED_BYTES ? editable(this.draft) : undefined;
    return html`<form class="stack" @submit=${submitted(fields => this.attempt(() => this.take(fields, form)))}>
      ${this.task.isNew ? html`<label>Key <input name="key" class="key" .value=${this.key} required spellcheck="false"></label>`
        : html`<p class="key">${keyName(this.key)}</p>`}
      ${form ? html`<label>Value, as ${form.name} <textarea name="text" rows="14" spellcheck="false" .value=${form.text}></textarea></label>`
        : html`<p class="hint">The value is too large to be edited here.</p>`}
      <label>${form ? 'Or take' : 'Take'} the value from a file <input name="file" type="file"></label>
      ${dialogButtons(html`<button class="primary" ?disabled=${this.busy}>Review</button>`)}
    </form>`;
  }

  reviewing() {
    const before = this.base.revision ? `${format.bytes(this.base.bytes.length)} of revision ${this.base.revision}` : 'No value';
    return html`<p class="key">${keyName(this.key)}</p><p class="hint">${before} → ${format.bytes(this.draft.length)}</p>${this.review}
      ${dialogButtons(this.task.draft ? nothing : html`<button @click=${() => this.set({review: undefined, notice: undefined})}>Back</button>`,
        html`<button class="primary" ?disabled=${this.busy} @click=${() => this.attempt(() => this.save())}>Save</button>`)}`;
  }

  stored() {
    return html`<p class="key">${keyName(this.key)}</p>
      <p class="notice good" role="status">The key has this value already, since revision ${this.base.revision}.</p>
      <div class="bar end"><button class="primary" @click=${event => event.target.closest('dialog').close()}>Close</button></div>`;
  }

  updated() {
    // The button that had the focus is gone after each step.
    if (!this.busy && !this.contains(document.activeElement)) {
      this.querySelector('textarea, .diff, button.primary')?.focus();
    }
  }
}

customElements.define('tenon-editor', Editor);
