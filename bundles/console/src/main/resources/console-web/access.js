// What the user may do with keys, so that pages offer nothing else. The node checks each request all the same.
import {api, html, session} from 'tenon';
import {keyName} from './key-text.js';

/** The keys that an address names, as the parameters of a request: {start, end} or {prefix}. */
export const rangeOf = query => query.has('start') ? {start: query.get('start'), end: query.get('end') ?? ''} : {prefix: query.get('prefix') ?? ''};

/** Whether the user may change all these keys. A start without an end is one key. */
export const mayWrite = async range => !session.readOnly && (session.right !== 'user' || (await api.get('access', range)).write);

export async function readGrants() {
  return (await api.get('user', {name: session.user})).flatMap(role => role.grants).filter(grant => grant.access !== 'write');
}

/** A permission or a range in words. */
export function rangeText({scope, key, end}) {
  const name = text => html`<b class="key">${keyName(text)}</b>`;
  return {
    'key': html`the key ${name(key)}`,
    'prefix': key ? html`keys that begin with ${name(key)}` : 'all keys',
    'range': html`keys from ${name(key)} up to, but not including ${name(end)}`,
    'from key': html`keys from ${name(key)} on`,
  }[scope];
}

/** The line below the heading of a page that shows a range. */
export const rangeLine = ({start, end}) =>
  html`<p class="path">Only ${rangeText({scope: !end ? 'key' : end === '\\x00' ? 'from key' : 'range', key: start, end})}</p>`;

/**
 * For a user who may not read all keys that were asked for.
 *
 * @param target gives the address for a permission and its range
 */
export function permitted(grants, target) {
  const range = ({scope, key, end}) => scope === 'prefix' ? {prefix: key} : {start: key, end};
  return html`<p class="notice warning">You may not read all of these keys.</p>
    ${grants.length === 0 ? html`<p class="empty">Your roles allow you to read no key.</p>` : html`<h2>You may read</h2>
      <div class="rows">${grants.map(grant => html`<a href=${target(range(grant), grant)}><span class="key">${keyName(grant.key)}${grant.scope === 'range'
        ? html` to ${keyName(grant.end)}` : ''}</span><small>${grant.scope}</small></a>`)}</div>`}`;
}
