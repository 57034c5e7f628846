// The changes of a prefix as they happen. The page keeps the newest events, and draws a few times a second however many come.
import {api, format, go, html, link, nothing, Page, submitted} from 'tenon';

const MOST_EVENTS = 500;
/** While events come, few can be read anyway. */
const LIVE_ROWS = 50;
const DRAW_MILLIS = 250;
const RETRY_MILLIS = 1000;

export default class WatchPage extends Page {
  heading = 'Watch';
  /** Oldest first; those that passed the filter when they came. */
  events = [];
  seen = 0;
  filter = '';
  /** The number of events that were seen when the list was paused; undefined while it runs. */
  pausedAt;
  /** Why the watch does not run. */
  interruption;
  isWatching = false;
  hasEnded = false;
  #stop = new AbortController();
  #drawing;

  get prefix() {
    return this.query.get('prefix') ?? '';
  }

  connectedCallback() {
    super.connectedCallback();
    this.watch();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stop.abort();
  }

  /** Continues behind the last event whenever the connection is lost. */
  async watch() {
    this.set({hasEnded: false});
    let revision;
    while (!this.#stop.signal.aborted) {
      try {
        for await (const {events, next} of api.lines('GET', 'watch', {prefix: this.prefix, revision}, this.#stop.signal)) {
          revision = next || revision;
          this.add(events);
        }
      } catch (failure) {
        this.set({isWatching: false, interruption: failure.status === 0 ? undefined : failure.message});
        if (failure.status !== 0 && failure.status !== 503) {
          this.set({hasEnded: true});
          return;
        }
      }
      await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
    }
  }

  add(events) {
    const time = Date.now();
    this.seen += events.length;
    if (this.pausedAt === undefined) {
      this.events = [...this.events, ...events.filter(event => this.passes(event)).map(event => ({...event, time}))].slice(-MOST_EVENTS);
    }
    this.#drawing ??= setTimeout(() => {
      this.#drawing = undefined;
      this.set({isWatching: true, interruption: undefined});
    }, DRAW_MILLIS);
  }

  passes({key, preview}) {
    return key.includes(this.filter) || preview.includes(this.filter);
  }

  controls() {
    const isPaused = this.pausedAt !== undefined;
    return html`<form class="bar" @submit=${submitted(({prefix}) => go('watch', {prefix}))}>
        <input name="prefix" class="key grow" .value=${this.prefix} spellcheck="false" aria-label="Prefix" placeholder="All keys, or those that begin with…">
        <button>Watch</button>
      </form>
      <div class="bar">
        <input class="grow" type="search" aria-label="Filter" placeholder="Filter by key, or by the beginning of the value"
          @input=${event => this.set({filter: event.target.value})}>
        <button @click=${() => this.set({pausedAt: isPaused ? undefined : this.seen})}>${isPaused ? 'Resume' : 'Pause'}</button>
        <button @click=${() => this.set({events: []})}>Clear</button>
      </div>`;
  }

  view() {
    const isPaused = this.pausedAt !== undefined;
    const rows = this.events.filter(event => this.passes(event)).slice(isPaused ? 0 : -LIVE_ROWS).reverse();
    const more = isPaused ? `; ${format.count(this.seen - this.pausedAt)} were left out since the pause`
      : rows.length === LIVE_ROWS ? `; pause to see the last ${MOST_EVENTS}` : '';
    return html`
      ${this.interruption ? html`<p class="notice error" role="alert">${this.interruption}
        ${this.hasEnded ? html`<button @click=${() => this.watch()}>Watch from now</button>` : nothing}</p>` : nothing}
      <p class="summary">${this.isWatching ? `${format.count(this.seen)} ${this.seen === 1 ? 'event' : 'events'}${more}` : 'Not watching.'}</p>
      ${rows.length === 0 ? html`<p class="empty">Changes appear here as they happen.</p>` : html`
        <div class="events headings"><p><small>Received</small><small>Revision</small><small>Event</small><small>Key</small><small>Value</small></p></div>
        <div class="rows events">${rows.map(event => html`
        <a href=${link('key', {key: event.key})}><small>${format.time(event.time)}</small><small>${event.revision}</small>
          <b class=${event.type}>${event.type}</b>
          <span class="key">${event.key}</span><small class="key">${event.preview}</small></a>`)}</div>`}`;
  }
}
