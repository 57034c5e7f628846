// Whether all members have the same data.
import {api, badge, command, facts, format, html, nothing, Page, session, table} from 'tenon';

export default class ComparePage extends Page {
  heading = 'Comparison of members';
  pollMillis = 5000;

  load() {
    return api.get('compare');
  }

  view(result) {
    const kind = ({verdict, sinceRevision}) => verdict === 'agrees' ? 'good' : result.finding !== 'agreement' && sinceRevision !== null ? 'error' : 'warning';
    return html`
      <p class="notice sentence ${result.finding === 'agreement' ? 'good' : 'error'}">${result.text}. ${command(result.next)}</p>
      ${facts({'Compared at revision': result.revision, 'Time': format.time(result.time)})}
      ${table(result.members, [
        {title: 'Member', cell: member => html`<b>${member.member}</b><br><small class="key">${member.id}</small>`},
        {title: 'Program', cell: member => format.text(member.program)},
        {title: 'Revision', kind: 'number', cell: member => format.text(member.revision)},
        {title: 'Hash', kind: 'key', cell: member => format.text(member.hash)},
        {title: 'Verdict', cell: member => html`${badge(member.verdict === 'undecided' ? 'differs' : member.verdict, kind(member))}
          ${member.sinceRevision === null ? nothing : `since revision ${member.sinceRevision}, ${format.time(member.sinceTime)}`}`},
      ], 'This member knows no members yet.')}
      ${session.readOnly ? nothing : html`<div class="bar">
        <button ?disabled=${this.busy} @click=${() => this.act(() => api.post('compare').then(() => undefined))}>
          ${this.busy ? 'Comparing…' : 'Compare now'}</button>
        <span class="hint">Every member hashes all its keys for this. A member of Go etcd applies no writes meanwhile.</span></div>`}`;
  }
}
