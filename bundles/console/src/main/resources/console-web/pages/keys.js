// The keys and folders below a prefix, or all keys that begin with a text. The node sends at most 500 rows.
import {api, dialog, dialogButtons, format, go, html, link, nothing, Page, session, submitted} from 'tenon';
import '../values/editor.js';

const FIRST_ROWS = 50;

/** Links to the folders above a key. */
export function path(key) {
  const names = key.match(/[^/]*\/|[^/]+/g) ?? [];
  return html`<nav class="path key" aria-label="Folders"><a href=${link('keys')}>All keys</a>${names.map((name, at) =>
    at === names.length - 1 ? html`<b>${name}</b>` : html`<a href=${link('keys', {prefix: names.slice(0, at + 1).join('')})}>${name}</a>`)}</nav>`;
}

export default class KeysPage extends Page {
  heading = 'Keys';
  /** The task of the editor while it is open. */
  editing;
  /** The listing whose keys are about to be deleted. */
  deleting;
  /** The listing of which all rows are drawn. */
  drawn;

  get isSearch() {
    return this.query.has('search');
  }

  get prefix() {
    return this.query.get('search') ?? this.query.get('prefix') ?? '';
  }

  async load() {
    try {
      return await api.get(this.isSearch ? 'search' : 'folder', {prefix: this.prefix, from: this.query.get('from')});
    } catch (failure) {
      if (failure.status !== 403 || !session.user) {
        throw failure;
      }
      return {grants: (await api.get('user', {name: session.user})).flatMap(role => role.grants).filter(grant => grant.access !== 'write')};
    }
  }

  controls() {
    return html`<form class="bar" role="search" @submit=${submitted(({search}) => go('keys', {search}))}>
      <input name="search" class="key grow" type="search" .value=${this.prefix} spellcheck="false" aria-label="Prefix" placeholder="Keys that begin with…">
      <button>Search</button>
    </form>${path(this.prefix)}`;
  }

  view(listing) {
    if (listing.grants) {
      return permitted(listing.grants);
    }
    return html`
      <div class="bar"><p class="grow summary">${this.summary(listing)}</p>${this.buttons(listing)}</div>
      ${listing.rows.length > 0 ? html`<div class="rows" @keydown=${moveByArrows}>${this.rows(listing)}</div>`
        : html`<p class="empty">${listing.prefix ? 'No key begins with this prefix.' : 'The store is empty.'}</p>`}
      <div class="bar">
        ${this.query.has('from') ? html`<a class="button" href=${this.pageFrom()}>First page</a>` : nothing}
        ${listing.next ? html`<a class="button" href=${this.pageFrom({from: listing.next})}>Next page</a>` : nothing}
      </div>
      ${this.editing ? html`<tenon-editor .task=${this.editing} @saved=${event => go('key', {key: event.detail})}
        @closed=${() => this.set({editing: undefined})}></tenon-editor>` : nothing}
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
    return link('keys', {[this.isSearch ? 'search' : 'prefix']: this.prefix, ...from});
  }

  summary({rows, keys, next}) {
    if (!next && !this.query.has('from')) {
      return format.keys(keys);
    }
    const shown = rows.reduce((sum, row) => sum + row.keys, 0);
    return `${this.query.has('from') ? 'Another' : 'First'} ${format.count(shown)} of ${format.keys(keys)}`;
  }

  buttons({prefix, keys}) {
    return html`
      <button @click=${() => this.refresh()}>Refresh</button>
      <a class="button" href=${link('watch', {prefix})}>Watch</a>
      ${session.readOnly ? nothing : html`<button @click=${() => this.set({editing: {key: prefix, isNew: true}})}>New key</button>`}
      ${session.readOnly || !prefix || keys === 0 ? nothing : html`<button class="danger" @click=${() => this.countForDelete()}>Delete all</button>`}`;
  }

  row({kind, key, keys, revision}, listing) {
    // A search may end inside of a character, so its keys are shown whole.
    const name = this.isSearch || !key.startsWith(listing.prefix) ? key : key.slice(listing.prefix.length) || key;
    if (kind === 'long keys') {
      return html`<p><span class="key">${name.slice(0, 200)}…</span><small>${format.keys(keys)} of more than 4 KiB; use etcdctl</small></p>`;
    }
    return kind === 'folder'
      ? html`<a class="folder" href=${link('keys', {prefix: key})}><span class="key">${name}</span><small>${format.keys(keys)}</small></a>`
      : html`<a href=${link('key', {key})}><span class="key">${name}</span><small>revision ${revision}</small></a>`;
  }

  countForDelete() {
    this.act(async () => this.set({deleting: await api.get('search', {prefix: this.prefix})}));
  }

  deleteDialog({prefix, keys, revision, rows}) {
    const confirm = () => this.act(async () => {
      this.deleting = undefined;
      return `${format.keys((await api.delete('folder', {prefix, revision})).deleted)} deleted.`;
    });
    return dialog(`Delete ${format.keys(keys)}?`, html`
      <p>All keys that begin with <b class="key">${prefix}</b> are deleted, unless one of them is written before you confirm.</p>
      <pre class="value">${rows.slice(0, 8).map(row => row.key.slice(0, 200)).join('\n')}${keys > 8 ? '\n…' : ''}</pre>
      ${dialogButtons(html`<button class="danger" @click=${confirm}>Delete ${format.keys(keys)}</button>`)}`, () => this.set({deleting: undefined}));
  }
}

function moveByArrows(event) {
  const next = {ArrowDown: event.target.nextElementSibling, ArrowUp: event.target.previousElementSibling}[event.key];
  if (next) {
    event.preventDefault();
    next.focus();
  }
}

/** For a user who may not list this prefix. */
function permitted(grants) {
  const target = ({scope, key}) => scope === 'key' ? link('key', {key}) : link('keys', {prefix: key});
  return html`<p class="notice warning">You may not read all keys with this prefix.</p>
    ${grants.length === 0 ? html`<p class="empty">Your roles allow you to read no key.</p>` : html`<h2>You may read</h2>
      <div class="rows">${grants.map(grant => html`<a href=${target(grant)}><span class="key">${grant.key}</span><small>${grant.scope}</small></a>`)}</div>`}`;
}
