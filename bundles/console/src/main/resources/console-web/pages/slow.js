// The slowest requests that this member has logged, with the time of each stage.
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

  view({slow}) {
    const longest = Math.max(...slow.map(request => request.totalMillis));
    return html`
      <p class="hint">The slowest requests of the last quarter of an hour that clients have sent to this member.
        Reads are not among them, nor are the requests to other members.</p>
      <p class="legend">${STAGES.map(([title, , text], at) => html`<span class="series stage-${at}"><b>${title}</b> ${text}</span>`)}</p>
      ${table(slow, [
        {title: 'Time', cell: request => format.time(request.time)},
        {title: 'Request', cell: request => html`${request.request} <small>${request.outcome === 'applied' ? '' : request.outcome} ${request.user}</small>`},
        {title: 'Key', kind: 'key', cell: request => format.text(request.key)},
        {title: 'Total', kind: 'number', cell: request => html`<b>${format.millis(request.totalMillis)}</b>`},
        {title: 'Stages', cell: request => bar(request, longest)},
        ...STAGES.map(([title, field]) => ({title, kind: 'number', cell: request => format.millis(request[field])})),
      ], 'No request was logged in that time.')}`;
  }
}

/** Widths are set by script: the content security policy allows no style attributes. */
function bar(request, longest) {
  return html`<div class="stages" aria-hidden="true">${STAGES.map(([, field], at) =>
    html`<span class="stage-${at}" .style=${`width: ${100 * request[field] / longest}%`}></span>`)}</div>`;
}
