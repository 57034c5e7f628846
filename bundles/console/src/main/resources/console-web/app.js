// The frame of the console: login, navigation, and which page the address names.
import {api, html, LightElement, link, nothing, session, submitted} from 'tenon';
import {token} from './api.js';

/** Each is the module pages/NAME.js. Those with a title are in the navigation. */
const PAGES = [
  {name: 'cluster', title: 'Cluster'},
  {name: 'keys', title: 'Keys'},
  {name: 'key', under: 'keys'},
  {name: 'namespaces', title: 'Namespaces', needsRegistry: true},
  {name: 'watch', title: 'Watch'},
  {name: 'deleted', title: 'Deleted', forRoot: true},
  {name: 'leases', title: 'Leases', forRoot: true},
  {name: 'users', title: 'Users'},
  {name: 'slow', title: 'Slow requests', forRoot: true},
  {name: 'backups', title: 'Backups', forRoot: true},
  {name: 'compare', title: 'Comparison', forRoot: true},
  {name: 'storage', title: 'Storage', forRoot: true},
  {name: 'bundles', title: 'Bundles', forRoot: true},
  {name: 'flags', title: 'Flags', forOwner: true},
];
const SESSION_MILLIS = 2000;
/** A node that hangs does not refuse connections. */
const PATIENCE_MILLIS = 5000;

class App extends LightElement {
  /** Either starting, login, refused or ready. */
  state = 'starting';
  connected = true;
  /** How this port tells who calls: token or password. */
  login;
  failure = '';
  /** The element of the page that is shown, and its entry of pages(). */
  page;
  entry;
  /** By module, the name of its element. */
  #elements = new Map();

  connectedCallback() {
    super.connectedCallback();
    addEventListener('hashchange', () => this.navigate());
    addEventListener('tenon-status', event => this.onStatus(event.detail));
    this.takeToken();
    this.keepSession();
  }

  /** The token leaves the address at once, so that it is neither bookmarked nor seen on a shared screen. */
  takeToken() {
    const found = location.hash.match(/^#t=(.*)/);
    if (found) {
      token.set(found[1]);
      history.replaceState(null, '', link('cluster'));
    }
    return found;
  }

  onStatus(status) {
    if (status === 401 && this.state === 'ready' && token.get()) {
      // The login has ended: by a logout in another tab, by time, or for a JWT by a change of roles.
      token.set('');
      this.loadSession();
    }
    if (this.connected !== (status !== 0)) {
      this.set({connected: status !== 0});
    }
  }

  async keepSession() {
    if (this.state !== 'login' && !document.hidden || this.state === 'starting') {
      await this.loadSession();
    }
    setTimeout(() => this.keepSession(), SESSION_MILLIS);
  }

  async loadSession() {
    try {
      const asked = token.get();
      const answer = await api.get('session', {}, {signal: AbortSignal.timeout(PATIENCE_MILLIS)});
      if (asked !== token.get()) {
        // The user has logged out meanwhile.
        return;
      }
      Object.assign(session, answer);
      const wasReady = this.state === 'ready';
      this.set({state: 'ready', failure: ''});
      if (!wasReady) {
        await this.navigate();
        // Most visits go there next. If this fails, the visit says so.
        import('./pages/keys.js').catch(() => undefined);
      }
    } catch (failure) {
      if (failure.status === 401) {
        document.title = 'Tenon';
        this.set({state: 'login', page: undefined, login: (await api.get('login').catch(() => this)).login});
      } else if (failure.status === 403) {
        this.set({state: 'refused', page: undefined, failure: failure.message});
      }
    }
  }

  pages() {
    const own = PAGES.filter(page => page.forOwner ? session.right === 'owner' : !page.forRoot || session.right !== 'user')
      .filter(page => !page.needsRegistry || session.readsRegistry)
      .map(page => ({...page, module: `./pages/${page.name}.js`}));
    return [...own, ...session.pages.map(page => ({name: `more/${page.name}`, title: page.title, module: `/contributed/${page.name}.js`}))];
  }

  async navigate() {
    if (this.takeToken()) {
      this.state = 'starting';
      await this.loadSession();
      return;
    }
    if (this.state !== 'ready') {
      return;
    }
    const hash = location.hash;
    const [, name, query] = hash.match(/^#\/([^?]*)\??(.*)/) ?? [];
    const entry = this.pages().find(page => page.name === name) ?? this.pages()[0];
    const page = await this.create(entry).catch(failure => html`<p class="notice error" role="alert">This page cannot be loaded: ${failure.message}
      <button @click=${() => location.reload()}>Try again</button></p>`);
    if (hash === location.hash) {
      page.query = new URLSearchParams(query);
      this.set({page, entry});
      await this.updateComplete;
      document.title = `${page.heading || 'Tenon'} · ${session.member}`;
      this.querySelector('header [aria-current]')?.scrollIntoView({block: 'nearest', inline: 'center'});
      scrollTo(0, 0);
      this.querySelector('main')?.focus({preventScroll: true});
    }
  }

  async create(entry) {
    const type = (await import(entry.module)).default;
    if (!this.#elements.has(type)) {
      this.#elements.set(type, `tenon-page-${this.#elements.size}`);
      customElements.define(this.#elements.get(type), type);
    }
    return document.createElement(this.#elements.get(type));
  }

  async logIn({user, password}) {
    try {
      token.set((await api.post('login', {user}, {body: password})).token);
      await this.loadSession();
    } catch (failure) {
      this.set({failure: failure.message});
    }
  }

  /** Only the node can end the login for copies of this tab. This tab forgets its token and its address even if the node fails to. */
  async logOut() {
    const failure = await api.post('logout', {}, {signal: AbortSignal.timeout(PATIENCE_MILLIS)}).then(() => '', refusal => refusal.status === 401 ? ''
      : `The node has not confirmed the logout, so copies of this tab may still be logged in. Close them. (${refusal.message})`);
    token.set('');
    history.replaceState(null, '', link('cluster'));
    document.title = 'Tenon';
    this.set({state: 'login', login: 'password', page: undefined, failure});
  }

  render() {
    const banner = this.connected ? nothing
      : html`<p class="banner" role="alert">The node does not answer. What you see may be out of date. The page tries again by itself.</p>`;
    return html`${banner}${this.state === 'ready' ? this.frame() : html`<main class="entrance">${this.entrance()}</main>`}`;
  }

  entrance() {
    const failure = this.failure ? html`<p class="notice error" role="alert">${this.failure}</p>` : nothing;
    if (this.state === 'starting') {
      return html`<p class="loading">Loading…</p>`;
    }
    if (this.state === 'refused') {
      return html`<h1>Tenon</h1>${failure}`;
    }
    if (this.login === 'token') {
      return html`<h1>Tenon</h1><p>Open the address that <code>bin/tenon console</code> has printed. It prints a new one whenever the node or its console
        starts again.</p>`;
    }
    return html`<h1>Log in to Tenon</h1>
      <form class="stack" @submit=${submitted(fields => this.logIn(fields))}>
        <label>User of etcd <input name="user" autocomplete="username" required autofocus></label>
        <label>Password <input name="password" type="password" autocomplete="current-password"></label>
        <button class="primary">Log in</button>
      </form>${failure}`;
  }

  frame() {
    const current = this.entry?.under ?? this.entry?.name;
    return html`<div class="frame">
      <header>
        <p class="brand"><img src="/icon.svg" alt=""><b>Tenon</b> <span>${session.member}</span></p>
        <nav aria-label="Pages">${this.pages().filter(page => page.title).map(page =>
          html`<a href=${link(page.name)} aria-current=${page.name === current ? 'page' : nothing}>${page.title}</a>`)}</nav>
        <p class="who">${session.right === 'owner' ? 'Owner of the node' : session.user}${session.readOnly ? ', read-only' : ''}
          ${session.user ? html`<button @click=${() => this.logOut()}>Log out</button>` : nothing}</p>
      </header>
      <main tabindex="-1">${this.page}</main>
    </div>`;
  }
}

customElements.define('tenon-app', App);
