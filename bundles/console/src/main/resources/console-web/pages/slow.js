// The slowest requests that this member has logged, with the time of each stage, and the slowest calls of clients.
import {api, format, html, Page, table} from 'tenon';

/** Each is [title, field, what it waits for]. */
const STAGES = [
  ['Queue', 'ringMillis', 'until consensus takes the request'],
  ['Commit', 'commitMillis', 'until a quorum has it on disk'],
  ['Apply', 'applyMillis', 'until it is applied'],
  ['Answer', 'answerMillis', 'until readers see it and the answer is sent'],
];

export default class SlowPage extends Page {
  heading = 'Slow requests';
  pollMillis = 2000;

  load() {
    return api.get('slow');
  }

  view({slow, calls = [], callsRecorded}) {
    const longest = Math.max(...slow.map(request => request.totalMillis));
    return html`
      <p class="hint">The slowest requests of the last quarter of an hour that clients have sent to this member.
        The requests to other members are not among them.</p>
      <h2>Logged requests</h2>
      <p class="legend">${STAGES.map(([title, , text], at) => html`<span class="series stage-${at}"><b>${title}</b> ${text}</span>`)}</p>
      ${table(slow, [
        {title: 'Time', cell: request => format.time(request.time)},
        {title: 'Request', cell: request => html`${request.request} <small>${request.outcome === 'applied' ? '' : request.outcome} ${request.user}</small>`},
        {title: 'Key', kind: 'key', cell: request => format.text(request.key)},
        {title: 'Total', kind: 'number', cell: request => html`<b>${format.millis(request.totalMillis)}</b>`},
        {title: 'Stages', cell: request => bar(request, longest)},
        ...STAGES.map(([title, field]) => ({title, kind: 'number', cell: request => format.millis(request[field])})),
      ], 'No request was logged in that time.')}
      <h2>Calls of clients</h2>
      ${table(calls, [
        {title: 'Time', cell: call => format.time(call.time)},
        {title: 'Call', cell: call => html`${call.call} <small>${call.error}</small>`},
        {title: 'Key', kind: 'key', cell: call => format.text(call.key)},
        {title: 'Client', kind: 'key', cell: call => html`${call.client} <small>${call.address}</small>`},
        {title: 'Answer', kind: 'number', cell: call => format.bytes(call.responseBytes)},
        {title: 'Total', kind: 'number', cell: call => html`<b>${format.millis(call.totalMillis)}</b>`},
        {title: 'Queued', kind: 'number', cell: call => format.millis(call.queuedMillis)},
      ], callsRecorded ? 'No client has called in that time.' : 'Reads and addresses are recorded only while the bundle top runs.')}`;
  }
}

/** Widths are set by script: the content security policy allows no style attributes. */
function bar(request, longest) {
  return html`<div class="stages" aria-hidden="true">${STAGES.map(([, field], at) =>
    html`<span class="stage-${at}" .style=${`width: ${100 * request[field] / longest}%`}></span>`)}</div>`;
}
