// The changes of a prefix or range as they happen. The page keeps the newest events, and draws a few times a second however many come.
import {api, format, go, html, link, nothing, Page, session, submitted} from 'tenon';
import {permitted, rangeLine, rangeOf, readGrants} from '../access.js';
import {token} from '../api.js';
import {keyContains, keyName} from '../key-text.js';

const MAX_EVENTS = 500;
/** While events come, few can be read anyway. */
const LIVE_ROWS = 50;
const DRAW_MILLIS = 250;
const RETRY_MILLIS = 1000;

/** The watch that was left last: {identity, fields}. It goes on when the same login comes back to the same keys. */
let left;

const countOf = number => `${format.count(number)} ${number === 1 ? 'event' : 'events'}`;

export default class WatchPage extends Page {
  heading = 'Watch';
  /** Oldest first: the newest ones, and the newest ones that pass the filter. Each has passes, its verdict. */
  events = [];
  seen = 0;
  filter = '';
  /** The events and their number when the list was paused, as {events, seen}; undefined while it runs. */
  paused;
  /** The first revision that has not arrived. */
  revision;
  /** Whether the watch has skipped revisions since the list was cleared. */
  hasGap = false;
  /** Why the watch does not run. */
  interruption;
  /** The user's permissions, if they do not allow this watch. */
  grants;
  isWatching = false;
  hasEnded = false;
  #stop = new AbortController();
  #drawing;
  #identity;

  get range() {
    return rangeOf(this.query);
  }

  connectedCallback() {
    super.connectedCallback();
    this.#identity = JSON.stringify([token.get(), this.range]);
    Object.assign(this, left?.identity === this.#identity ? left.fields : {});
    this.watch();
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#stop.abort();
    const {events, seen, filter, paused, revision, hasGap} = this;
    left = {identity: this.#identity, fields: {events, seen, filter, paused, revision, hasGap}};
  }

  /** Continues behind the last event whenever the connection is lost. */
  async watch() {
    while (!this.#stop.signal.aborted) {
      try {
        for await (const {events, next} of api.lines('GET', 'watch', {...this.range, revision: this.revision}, this.#stop.signal)) {
          this.revision = next || this.revision;
          this.add(events);
        }
      } catch (failure) {
        const hasEnded = failure.status !== 0 && failure.status !== 503;
        // Without the list of permissions, the page shows the refusal itself.
        const grants = failure.status === 403 && session.user ? await readGrants().catch(() => undefined) : undefined;
        clearTimeout(this.#drawing);
        this.#drawing = undefined;
        this.set({isWatching: false, interruption: failure.status === 0 ? undefined : failure.message, hasEnded, grants});
        if (hasEnded) {
          return;
        }
      }
      await new Promise(resolve => setTimeout(resolve, RETRY_MILLIS));
    }
  }

  watchFromNow() {
    this.set({hasEnded: false, hasGap: this.revision !== undefined, revision: undefined});
    this.watch();
  }

  add(events) {
    const time = Date.now();
    const all = [...this.events, ...events.map(event => ({...event, time, passes: this.passes(event)}))];
    const kept = new Set([...all.slice(-MAX_EVENTS), ...all.filter(event => event.passes).slice(-MAX_EVENTS)]);
    this.events = all.filter(event => kept.has(event));
    this.seen += events.length;
    this.#drawing ??= setTimeout(() => {
      this.#drawing = undefined;
      this.set({isWatching: true, interruption: undefined});
    }, DRAW_MILLIS);
  }

  passes({key, preview}) {
    return !this.filter || keyContains(key, this.filter) || keyContains(preview, this.filter);
  }

  setFilter(filter) {
    this.set({filter});
    [...this.events, ...this.paused?.events ?? []].forEach(event => event.passes = this.passes(event));
  }

  controls() {
    const {events, seen, paused, range} = this;
    return html`<form class="bar" @submit=${submitted(({prefix}) => go('watch', {prefix}))}>
        <input name="prefix" class="key grow" .value=${range.prefix ?? ''} spellcheck="false" aria-label="Prefix"
          placeholder="All keys, or those that begin with…">
        <button>Watch</button>
      </form>${range.start ? rangeLine(range) : nothing}
      ${this.grants ? nothing : html`<div class="bar">
        <input class="grow" type="search" aria-label="Filter" placeholder="Filter by key, or by the beginning of the value" .value=${this.filter}
          @input=${event => this.setFilter(event.target.value)}>
        <button @click=${() => this.set({paused: paused ? undefined : {events, seen}})}>${paused ? 'Resume' : 'Pause'}</button>
        <button @click=${() => this.set({events: [], seen: 0, hasGap: false, paused: paused && {events: [], seen: 0}})}>Clear</button>
      </div>`}`;
  }

  /** Accounts for every event that is not among the rows. */
  summary(matching, rows) {
    const {events, seen} = this.paused ?? this;
    return [
      countOf(seen),
      seen > events.length && `${format.count(seen - events.length)} older ones are no longer kept`,
      matching.length < events.length && `the filter hides ${format.count(events.length - matching.length)}`,
      rows.length < matching.length && `pause to see more than the last ${LIVE_ROWS}`,
      this.paused && `${format.count(this.seen - seen)} more since the pause`,
      !this.isWatching && 'not watching',
    ].filter(part => part).join('; ');
  }

  view() {
    if (this.grants) {
      return permitted(this.grants, range => link('watch', range));
    }
    const matching = (this.paused ?? this).events.filter(event => event.passes);
    const rows = matching.slice(this.paused ? 0 : -LIVE_ROWS).reverse();
    return html`
      ${this.interruption ? html`<p class="notice error" role="alert">${this.interruption}
        ${this.hasEnded ? html`<button @click=${() => this.watchFromNow()}>Watch from now</button>` : nothing}</p>` : nothing}
      ${this.hasGap ? html`<p class="notice warning">The events between the end of the watch and its new start are missing.</p>` : nothing}
      <p class="summary">${this.isWatching || this.seen > 0 ? this.summary(matching, rows) : 'Not watching.'}</p>
      ${rows.length === 0 ? html`<p class="empty">${this.filter ? 'No event passes the filter.' : 'Changes appear here as they happen.'}</p>` : html`
        <div class="events headings"><p><small>Received</small><small>Revision</small><small>Event</small><small>Key</small><small>Value</small></p></div>
        <div class="rows events">${rows.map(event => html`
        <a href=${link('key', {key: event.key})}><small>${format.time(event.time)}</small><small>${event.revision}</small>
          <b class=${event.type}>${event.type}</b>
          <span class="key">${keyName(event.key)}</span><small class="key">${event.preview}</small></a>`)}</div>`}`;
  }
}
