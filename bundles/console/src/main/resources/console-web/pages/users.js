// Users and roles, and what each is allowed to do. Users without the role root see themselves only.
import {api, badge, html, link, nothing, Page, session, submitted, table} from 'tenon';
import {rangeText} from '../access.js';
import {keyName} from '../key-text.js';

const MOST_NAMES = 500;
const ACCESS = {read: 'read', write: 'write', readwrite: 'read and write'};

export default class UsersPage extends Page {
  heading = 'Users and roles';
  filter = '';
  /** The answer to the last question about a key: {key, read, write}. */
  allowed;

  async load() {
    const user = session.right === 'user' ? session.user : this.query.get('user');
    const role = this.query.get('role');
    return {
      user,
      accounts: session.right === 'user' ? undefined : await api.get('accounts'),
      roles: user ? await api.get('user', {name: user}) : role ? [await api.get('role', {name: role})] : undefined,
    };
  }

  view({user, accounts, roles}) {
    return html`${accounts ? this.names(accounts) : nothing}
      ${roles ? html`<h2>What is ${user ? user : `the role ${roles[0].name}`} allowed to do?</h2>${permissions(roles)}` : nothing}
      ${user && accounts ? this.question(user) : nothing}`;
  }

  names({enabled, users, roles}) {
    const list = (names, kind) => {
      const found = names.filter(name => name.includes(this.filter));
      return found.length === 0 ? html`<p class="empty">There is no ${this.filter && 'such '}${kind}.</p>` : html`<div class="bar">
        ${found.slice(0, MOST_NAMES / 2).map(name => html`<a class="button" aria-current=${this.query.get(kind) === name ? 'true' : nothing}
          href=${link('users', {[kind]: name})}>${name}</a>`)}
        ${found.length > MOST_NAMES / 2 ? `and ${found.length - MOST_NAMES / 2} more` : nothing}</div>`;
    };
    return html`
      ${enabled ? nothing : html`<p class="notice ${session.clientCertificates ? 'accent' : 'warning'}">Authentication is off: every client
        ${session.clientCertificates ? 'with a trusted certificate ' : ''}may do everything, whatever these roles say.</p>`}
      <div class="bar"><input class="grow" type="search" aria-label="Filter" placeholder="Filter by name"
        @input=${event => this.set({filter: event.target.value})}></div>
      <h2>Users</h2>${list(users, 'user')}<h2>Roles</h2>${list(roles, 'role')}`;
  }

  question(user) {
    const ask = ({key}) => this.act(async () => this.set({allowed: {key, ...await api.get('allowed', {user, key})}}));
    const verdict = (may, what) => badge(`may${may ? '' : ' not'} ${what}`, may ? 'good' : 'error');
    return html`<form class="bar" @submit=${submitted(ask)}>
        <input name="key" class="key grow" required spellcheck="false" aria-label="Key" placeholder="A key"><button>Check</button>
      </form>
      <p role="status">${this.allowed ? html`${user} ${verdict(this.allowed.read, 'read')} and ${verdict(this.allowed.write, 'write')}
        <span class="key">${keyName(this.allowed.key)}</span>` : nothing}</p>`;
  }
}

function permissions(roles) {
  const grants = roles.flatMap(role => role.grants.map(grant => ({...grant, role: role.name})));
  return html`${table(grants.slice(0, MOST_NAMES), [
    {title: 'Access', cell: grant => ACCESS[grant.access]},
    {title: 'Keys', cell: rangeText},
    {title: 'By the role', cell: grant => grant.role},
  ], 'No key may be read or written.')}
  ${grants.length > MOST_NAMES ? html`<p class="summary">First ${MOST_NAMES} of ${grants.length} permissions</p>` : nothing}
  ${roles.some(role => role.name === 'root') ? html`<p>The role root also manages users, roles and members.</p>` : nothing}`;
}
