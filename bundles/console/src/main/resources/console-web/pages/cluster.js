// The members, what is wrong with them, and the charts of this node.
import {api, badge, command, facts, format, html, link, nothing, Page, session, table} from 'tenon';
import {CHARTS, loadSamples} from '../chart.js';

export default class ClusterPage extends Page {
  heading = 'Cluster';
  pollMillis = 700;

  async load() {
    const [overview, samples] = await Promise.all([api.get('cluster'), loadSamples()]);
    return {...overview, samples};
  }

  view({cluster, problems, differing, samples}) {
    return html`
      <div role="status">${problems.length > 0 ? problems.map(problem) : html`<p class="notice good">All members answer, and this member has no problem.</p>`}</div>
      ${cluster ? html`${summary(cluster)}<h2>Members</h2>${members(cluster, differing)}` : nothing}
      <h2>The last hour on ${session.member}</h2>
      <div class="charts">${Object.values(CHARTS).map(chart => html`<tenon-chart .chart=${chart} .samples=${samples}></tenon-chart>`)}</div>`;
  }
}

function problem({severity, text, command: fix, page}) {
  return html`<p class="notice ${severity}">${text} ${command(fix)}
    ${page && session.right !== 'user' ? html`<a class="button" href=${link(page)}>Details</a>` : nothing}</p>`;
}

function summary(cluster) {
  return facts({
    'Leader': cluster.members.find(member => member.role === 'leader')?.name ?? 'none',
    'Revision': cluster.revision,
    'Term': cluster.term,
    'Cluster version': format.text(cluster.version),
    'Alarms': [...new Set(cluster.alarms.map(alarm => alarm.type))].join(', ') || 'none',
    'Quota': cluster.quotaBytes ? format.bytes(cluster.quotaBytes) : 'none',
  });
}

function members(cluster, differing) {
  const storage = member => member.inUseBytes === null ? format.text() : html`
    ${cluster.quotaBytes ? html`<meter value=${member.inUseBytes / cluster.quotaBytes} high="0.8" optimum="0" aria-label="Share of the quota"></meter>` : nothing}
    ${format.bytes(member.inUseBytes)}`;
  return table(cluster.members, [
    {title: 'Member', cell: member => html`<b>${member.name || 'not started'}</b> ${member.self ? badge('this node') : nothing}
      <br><small class="key">${member.id}</small>`},
    {title: 'State', cell: member => member.failure ? html`${badge('down', 'error')}<br><small>${member.failure}</small>`
      : differing.includes(member.id) ? badge('up, data differs', 'error') : badge('up', 'good')},
    {title: 'Role', cell: member => member.role === 'leader' ? badge('leader', 'accent') : member.role},
    {title: 'Program', kind: 'word', cell: member => html`${format.text(member.program || member.version)}
      ${member.program.startsWith('tenon') && member.version ? html`<br><small>as etcd ${member.version}</small>` : nothing}`},
    {title: 'Entries behind', kind: 'number', cell: member => format.count(member.behind)},
    {title: 'Storage in use', kind: 'number', cell: storage},
    {title: 'Client URLs', kind: 'key', cell: member => format.text(member.clientUrls.join(' '))},
  ], 'This member knows no members yet.');
}
