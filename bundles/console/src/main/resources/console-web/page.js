// The base classes of all elements and pages.
import {LitElement, html, nothing} from 'lit';

/** Who is logged in: the answer of /api/session. Kept current by the app. */
export const session = {member: '', user: '', right: 'user', readOnly: true, pages: []};

/** The address of a page, for href. */
export function link(page, query = {}) {
  const parameters = new URLSearchParams(query).toString().replaceAll('%2F', '/');
  return `#/${page}${parameters && '?'}${parameters}`;
}

export function go(page, query) {
  location.hash = link(page, query);
}

/** An element without a shadow root, so that style.css applies to its content. */
export class LightElement extends LitElement {
  createRenderRoot() {
    return this;
  }

  /** Changes fields, and renders again. */
  set(fields) {
    Object.assign(this, fields);
    this.requestUpdate();
  }
}

/**
 * A page. A subclass has a heading, loads its data in load(), and shows it in view(data). This class shows that data is loading or cannot be loaded, asks
 * again, and shows the outcome of actions.
 */
export class Page extends LightElement {
  heading = '';
  /** Time between two loads while the page is visible; 0 to load once. */
  pollMillis = 0;
  /** The parameters in the address; set before the page is connected. */
  query = new URLSearchParams();
  data;
  /** Of the last load. */
  error;
  /** Whether an action is running. */
  busy = false;
  /** Of the last action: {kind, text}. */
  outcome;
  #timer;
  #loads = 0;

  async load() {
    return {};
  }

  view() {
    return nothing;
  }

  /** Shown below the heading in every state. */
  controls() {
    return nothing;
  }

  connectedCallback() {
    super.connectedCallback();
    this.refresh();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    clearTimeout(this.#timer);
  }

  /** Loads the data now. An answer to an older load is dropped. */
  async refresh() {
    clearTimeout(this.#timer);
    const number = ++this.#loads;
    const result = await this.load().then(data => ({data, error: undefined}), error => ({error}));
    if (number === this.#loads && this.isConnected) {
      this.set(result);
      const isPassing = result.error && (result.error.status === 0 || result.error.status === 503);
      this.#refreshIn(this.pollMillis || (isPassing ? 1000 : 0));
    }
  }

  #refreshIn(millis) {
    if (millis) {
      this.#timer = setTimeout(() => document.hidden ? this.#refreshIn(millis) : this.refresh(), millis);
    }
  }

  /** Runs what a button asks for, and loads the data again. The action may return a text that says what it has done. */
  async act(action) {
    this.set({busy: true, outcome: undefined});
    const outcome = await action().then(text => text && {kind: 'good', text}, failure => ({kind: 'error', text: failure.message}));
    this.set({busy: false, outcome});
    await this.refresh();
  }

  render() {
    // The app says that the node does not answer.
    const error = this.error && this.error.status !== 0 ? html`<p class="notice error" role="alert">${this.error.message}
      <button @click=${() => this.refresh()}>Try again</button></p>` : nothing;
    return html`
      <h1>${this.heading}</h1>
      ${this.controls()}
      ${error}
      <div role="status">${this.outcome ? html`<p class="notice ${this.outcome.kind}">${this.outcome.text}</p>` : nothing}</div>
      ${this.data !== undefined ? html`<div class=${this.error ? 'stale' : 'loaded'}>${this.view(this.data)}</div>`
        : this.error ? nothing : html`<p class="loading">Loading…</p>`}`;
  }
}
