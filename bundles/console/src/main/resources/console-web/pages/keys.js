// The keys and folders below a prefix, all keys of a range or that begin with a text, or those that contain it. The node sends at most 500 rows.
import {api, dialog, dialogButtons, format, go, html, link, nothing, Page, session, submitted} from 'tenon';
import {mayWrite, permitted, rangeLine, rangeOf, readGrants} from '../access.js';
import {keyName} from '../key-text.js';
import '../values/editor.js';

const FIRST_ROWS = 50;
/** A search for a part of a key ends with the request that has found so many. */
const ENOUGH_FOUND = 100;
/** To delete more keys, the prefix has to be typed. */
const MAX_UNCONFIRMED_KEYS = 100;

/** Links to the folders above a key. */
export function path(key) {
  const names = key.match(/[^/]*\/|[^/]+/g) ?? [];
  return html`<nav class="path key" aria-label="Folders"><a href=${link('keys')}>All keys</a>${names.map((name, at) =>
    at === names.length - 1 ? html`<b>${keyName(name)}</b>`
      : html`<a href=${link('keys', {prefix: names.slice(0, at + 1).join('')})}>${keyName(name)}</a>`)}</nav>`;
}

export default class KeysPage extends Page {
  heading = 'Keys';
  /** The task of the editor while it is open. */
  editing;
  /** The listing whose keys are about to be deleted. */
  deleting;
  /** The listing of which all rows are drawn. */
  drawn;
  /** The prefix as it was typed to confirm a deletion. */
  typed = '';
  /** By the key of a row, its bytes; undefined until they are asked for. */
  sizes;
  /** What a long search or count has done so far. */
  progress;

  get isSearch() {
    return this.query.has('search') || this.query.has('start');
  }

  get range() {
    return this.query.has('search') ? {prefix: this.prefix} : rangeOf(this.query);
  }

  get prefix() {
    return this.query.get('search') ?? this.query.get('prefix') ?? '';
  }

  async load() {
    if (this.query.has('find')) {
      return this.find(this.query.get('find'));
    }
    const listing = await api.get(this.isSearch ? 'search' : 'folder', {...this.range, from: this.query.get('from')})
      .catch(failure => failure.status === 403 && session.user ? undefined : Promise.reject(failure));
    if (this.query.get('search') && !listing?.keys) {
      // Without a readable key that begins so, the text was meant as a part of one.
      return this.find(this.prefix);
    }
    return listing ? {...listing, isWritable: await mayWrite(this.range)} : {grants: await readGrants()};
  }

  /** Asks for one part of a prefix after the other, until the visitor has enough or the page is left. Returns where the rest begins. */
  async scan(path, query, visitor) {
    let {from} = query;
    let read = 0;
    try {
      for (let going = true; going && this.isConnected;) {
        const part = await api.get(path, {...query, from});
        read += part.read;
        from = part.next;
        going = visitor(part) && Boolean(from);
        this.set({progress: `${format.keys(read)} read…`});
      }
    } finally {
      this.set({progress: undefined});
    }
    return from;
  }

  async find(text) {
    const rows = [];
    const next = await this.scan('find', {text, from: this.query.get('from')}, part => rows.push(...part.rows) < ENOUGH_FOUND);
    return {prefix: '', text, rows, keys: rows.length, next};
  }

  async countSizes() {
    const sizes = new Map();
    await this.scan('sizes', {prefix: this.prefix}, part => {
      Object.entries(part.bytes).forEach(([key, bytes]) => sizes.set(key, (sizes.get(key) ?? 0) + bytes));
      return true;
    });
    this.sizes = sizes;
  }

  controls() {
    return html`<form class="bar" role="search" @submit=${submitted(({search}) => go('keys', {search}))}>
      <input name="search" class="key grow" type="search" .value=${this.query.get('find') ?? this.prefix} spellcheck="false" aria-label="Prefix"
        placeholder="A prefix, or a part of a key">
      <button>Search</button>
      <button type="button" @click=${event => go('keys', {find: event.target.form.search.value})}>Find anywhere</button>
    </form>${this.range.start ? rangeLine(this.range) : path(this.prefix)}
    ${this.progress ? html`<p class="loading">${this.progress}</p>` : nothing}`;
  }

  view(listing) {
    if (listing.grants) {
      return permitted(listing.grants, (range, {scope, key}) => scope === 'key' ? link('key', {key}) : link('keys', range));
    }
    return html`
      <div class="bar"><p class="grow summary">${this.summary(listing)}</p>${listing.text === undefined ? this.buttons(listing) : nothing}</div>
      ${listing.rows.length > 0 ? html`<div class="rows" @keydown=${moveByArrows}>${this.rows(listing)}</div>`
        : html`<p class="empty">${listing.text ? `No key ${session.right === 'user' ? 'that you may read ' : ''}contains this text.`
          : this.range.start ? 'This range has no key.'
          : listing.prefix ? 'No key begins with this prefix.' : 'The store is empty.'}</p>`}
      <div class="bar">
        ${this.query.has('from') ? html`<a class="button" href=${this.pageFrom()}>First page</a>` : nothing}
        ${listing.next ? html`<a class="button" href=${this.pageFrom({from: listing.next})}>Next page</a>` : nothing}
      </div>
      ${this.editing ? html`<tenon-editor .task=${this.editing} @saved=${event => go('key', {key: event.detail})}
        @closed=${() => this.act(async () => this.set({editing: undefined}))}></tenon-editor>` : nothing}
      ${this.deleting ? this.deleteDialog(this.deleting) : nothing}`;
  }

  /** A window's worth of rows is drawn first, and the others after that frame. */
  rows(listing) {
    if (this.drawn !== listing && listing.rows.length > FIRST_ROWS) {
      requestAnimationFrame(() => setTimeout(() => this.set({drawn: listing}), 20));
    }
    return listing.rows.slice(0, this.drawn === listing ? undefined : FIRST_ROWS).map(row => this.row(row, listing));
  }

  pageFrom(from) {
    const text = this.data.text;
    return link('keys', {...text !== undefined ? {find: text} : this.query.has('search') ? {search: this.prefix} : this.range, ...from});
  }

  summary({rows, keys, next, text}) {
    if (text !== undefined) {
      return `${format.keys(keys)} with “${text}”${next ? ' so far' : ''}`;
    }
    if (!next && !this.query.has('from')) {
      return format.keys(keys) + (this.sizes ? `, ${format.bytes([...this.sizes.values()].reduce((sum, bytes) => sum + bytes, 0))}` : '');
    }
    const shown = rows.reduce((sum, row) => sum + row.keys, 0);
    return `${this.query.has('from') ? 'Another' : 'First'} ${format.count(shown)} of ${format.keys(keys)}`;
  }

  buttons({prefix, keys, isWritable}) {
    return html`
      <button @click=${() => this.refresh()}>Refresh</button>
      ${this.isSearch || keys === 0 ? nothing : html`<button ?disabled=${this.busy} @click=${() => this.act(() => this.countSizes())}>Show sizes</button>`}
      <a class="button" href=${link('watch', this.range)}>Watch</a>
      ${isWritable ? html`<button @click=${() => this.set({editing: {key: prefix, isNew: true}})}>New key</button>` : nothing}
      ${!isWritable || !prefix || keys === 0 ? nothing : html`<button class="danger" @click=${() => this.countForDelete()}>Delete all</button>`}`;
  }

  row({kind, key, keys, revision}, listing) {
    // A search may end inside of a character, so its keys are shown whole.
    const name = this.isSearch || !key.startsWith(listing.prefix) ? key : key.slice(listing.prefix.length) || key;
    if (kind === 'long keys') {
      return html`<p><span class="key">${name.slice(0, 200)}…</span><small>${format.keys(keys)} of more than 4 KiB; use etcdctl</small></p>`;
    }
    const size = this.sizes?.has(key) ? ` · ${format.bytes(this.sizes.get(key))}` : '';
    return kind === 'folder'
      ? html`<a class="folder" href=${link('keys', {prefix: key})}><span class="key">${keyName(name)}</span><small>${format.keys(keys)}${size}</small></a>`
      : html`<a href=${link('key', {key})}><span class="key">${keyName(name)}</span><small>revision ${revision}${size}</small></a>`;
  }

  countForDelete() {
    this.act(async () => this.set({typed: '', deleting: await api.get('search', {prefix: this.prefix})}));
  }

  deleteDialog({prefix, keys, revision, rows}) {
    const confirm = () => this.act(async () => {
      this.deleting = undefined;
      return `${format.keys((await api.delete('folder', {prefix, revision})).deleted)} deleted.`;
    });
    const isLarge = keys > MAX_UNCONFIRMED_KEYS;
    return dialog(`Delete ${format.keys(keys)}?`, html`
      <p>All keys that begin with <b class="key">${keyName(prefix)}</b> are deleted, unless one of them is written before you confirm.</p>
      <pre class="value">${rows.slice(0, 8).map(row => [keyName(row.key.slice(0, 200)), '\n'])}${keys > 8 ? '…' : ''}</pre>
      ${isLarge ? html`<label class="confirm">Type the prefix to confirm
        <input name="confirm" class="key" spellcheck="false" autocomplete="off" @input=${event => this.set({typed: event.target.value})}></label>` : nothing}
      ${dialogButtons(html`<button class="danger" ?disabled=${isLarge && this.typed !== prefix} @click=${confirm}>Delete ${format.keys(keys)}</button>`)}`,
    () => this.set({deleting: undefined}));
  }
}

function moveByArrows(event) {
  const next = {ArrowDown: event.target.nextElementSibling, ArrowUp: event.target.previousElementSibling}[event.key];
  if (next) {
    event.preventDefault();
    next.focus();
  }
}
