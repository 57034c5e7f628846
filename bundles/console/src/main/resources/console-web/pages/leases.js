// The leases with their remaining time, and the keys of one.
import {api, facts, format, go, html, link, nothing, Page, submitted, table} from 'tenon';
import {keyName} from '../key-text.js';

export default class LeasesPage extends Page {
  heading = 'Leases';
  pollMillis = 2000;

  load() {
    return this.query.has('id') ? api.get('lease', {id: this.query.get('id')}) : api.get('leases');
  }

  controls() {
    return html`<form class="bar" @submit=${submitted(({id}) => go('leases', id ? {id: id.trim()} : {}))}>
      <input name="id" class="key grow" .value=${this.query.get('id') ?? ''} aria-label="Lease" placeholder="The id of a lease"><button>Show</button>
    </form>`;
  }

  view(data) {
    return this.query.has('id') ? one(data) : all(data);
  }
}

const remaining = lease => lease.remainingSeconds === null ? format.text()
  : html`<progress max=${lease.ttlSeconds} value=${lease.remainingSeconds} aria-hidden="true"></progress> ${format.seconds(lease.remainingSeconds)}`;

function all({total, leases}) {
  return html`${total > leases.length ? html`<p class="summary">First ${leases.length} of ${format.count(total)} leases</p>` : nothing}
    ${table(leases, [
      {title: 'Lease', kind: 'key', cell: lease => html`<a href=${link('leases', {id: lease.lease})}>${lease.lease}</a>`},
      {title: 'TTL', kind: 'number', cell: lease => format.seconds(lease.ttlSeconds)},
      {title: 'Remaining', cell: remaining},
      {title: 'Keys', kind: 'number', cell: lease => format.count(lease.keys)},
    ], 'There are no leases.')}`;
}

function one(lease) {
  return html`${facts({'TTL': format.seconds(lease.ttlSeconds), 'Remaining': remaining(lease), 'Keys': format.count(lease.totalKeys)})}
    ${lease.totalKeys > lease.keys.length ? html`<p class="summary">First ${lease.keys.length} of ${format.keys(lease.totalKeys)}</p>` : nothing}
    ${table(lease.keys, [{title: 'Key', kind: 'key', cell: ({key}) => html`<a href=${link('key', {key})}>${keyName(key)}</a>`}], 'No key has this lease.')}`;
}
