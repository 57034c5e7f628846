// The members against their bundles and settings, and the cluster's rollouts. The page changes nothing.
import {api, badge, command, format, html, nothing, Page, table} from 'tenon';

const STATES = {'running': 'warning', 'paused': 'warning', 'taking back': 'error', 'accepted': 'good', 'failed': 'error'};
const PHASES = {applying: 'warning', observing: 'warning', passed: 'good', failed: 'error', lost: 'error'};
const PREFIXES = {setting: '--', state: '', jar: 'jar of '};
const UNITS = ['', 'KiB', 'MiB', 'GiB', 'TiB'];

const kindOf = subject => subject.split('/')[0];
const nameOf = subject => subject.replace(/^(\w+)\//, (_, kind) => PREFIXES[kind]).replace(/^engine$/, 'storage engine');
/** An empty value is visible, and the digest of a jar is short. */
const plain = value => value === '' ? '\'\'' : format.text(value).replace(/ sha256:([0-9a-f]{8})[0-9a-f]{56}$/, ' ($1)');

/** A size has a unit only if that is exact, so that two different sizes never look the same. */
function size(digits) {
  const unit = UNITS.findLastIndex((_, power) => BigInt(digits) % 1024n ** BigInt(power) === 0n);
  return `${BigInt(digits) / 1024n ** BigInt(unit)}${UNITS[unit]}`;
}

const commandOf = rollout => rollout.command.replace(/(?<=-bytes=)[1-9]\d*\b/g, size);

function shown(subject, value) {
  if (!/^setting\/.*-bytes$/.test(subject) || !/^\d+$/.test(value)) {
    return plain(value);
  }
  if (value === '0') {
    return subject === 'setting/quota-backend-bytes' ? '2GiB (default)' : value;
  }
  return size(value);
}

export default class extends Page {
  heading = 'Rollouts';
  pollMillis = 2000;

  load() {
    return api.get('pages/rollout');
  }

  view({status, history}) {
    const differing = new Set(status.differences.map(difference => difference.subject));
    const ofKinds = (...kinds) => status.subjects.filter(row => kinds.includes(kindOf(row.subject)));
    const problems = status.differences.flatMap(({subject, problems}) =>
      Object.entries(problems).map(([member, problem]) => `${member} has not adopted its choice for ${nameOf(subject)}: ${problem}`));
    return html`
      <p class="hint">Only the shell changes the cluster: ${command('tenon shell -c \'help rollout\'')}</p>
      ${status.running ? running(status.running, status.members) : nothing}
      <h2>Differences</h2>
      ${problems.map(text => html`<p class="notice error">${text}</p>`)}
      ${matrix(status.subjects.filter(row => differing.has(row.subject)), status, 'The members that tell their status do not differ.')}
      <h2>Members</h2>
      ${table(status.members, [
        {title: 'Member', cell: member => html`<b>${member.name}</b>`},
        {title: 'Role', cell: member => member.role},
        {title: 'Release', cell: member => format.text(member.release)},
        {title: 'Storage', cell: member => format.text(member.storage)},
        {title: 'Rollouts', cell: participation},
      ], 'This member does not know its cluster yet.')}
      <h2>Choices</h2>
      ${matrix(status.subjects.filter(row => status.choices.some(choice => choice.subject === row.subject)), status, 'The cluster has no choices.')}
      <h2>History</h2>
      ${table(history.toReversed(), [
        {title: 'Number', kind: 'number', cell: rollout => rollout.number},
        {title: 'Started', kind: 'word', cell: rollout => format.time(rollout.started)},
        {title: 'Author', cell: rollout => rollout.author},
        {title: 'Command', kind: 'key', cell: commandOf},
        {title: 'State', cell: rollout => html`${badge(rollout.state, STATES[rollout.state])} ${rollout.failure}`},
      ], 'The cluster has had no rollout.')}
      <h2>Bundles</h2>
      ${matrix(ofKinds('state', 'jar'), status, 'No member has told its bundles.')}
      <h2>Settings</h2>
      ${matrix(ofKinds('setting'), status, 'No member has told its settings.')}`;
  }
}

function participation({presence, reason}) {
  return !reason ? badge('takes part', 'good') : html`${presence === 'foreign' ? badge('left alone') : badge('not now', 'warning')} It ${reason}.`;
}

function running(rollout, members) {
  const progress = ({name}) => {
    const trial = rollout.trials.find(one => one.member === name);
    return rollout.skipped.includes(name) ? badge('skipped') : trial ? html`${badge(trial.phase, PHASES[trial.phase])} ${trial.text}` : badge('not begun');
  };
  return html`<div class="notice ${STATES[rollout.state]}" role="status">
      Rollout ${rollout.number} of ${rollout.author} is ${rollout.state}: <code>${commandOf(rollout)}</code> ${rollout.failure}
      ${rollout.state === 'paused' ? html`<p>It waits after ${rollout.pause.after} for ${command('tenon shell -c \'rollout continue\'')} or
        ${command('tenon shell -c \'rollout cancel\'')}</p>` : nothing}
    </div>
    ${table(members.filter(member => member.presence !== 'foreign'), [{title: 'Member', cell: member => member.name}, {title: 'Trial', cell: progress}], '')}`;
}

/** One row for each subject, and one column for each member. */
function matrix(rows, {members, choices, differences}, empty) {
  const choice = (subject, member) => choices.find(one => one.subject === subject && (one.member ?? '') === member);
  const cell = ({subject, values}, member) => html`${shown(subject, values[member])}
    ${differences.some(one => one.subject === subject && one.deviating.includes(member)) ? badge('differs', 'error') : nothing}
    ${choice(subject, member) ? badge('exception') : nothing}`;
  return table(rows, [
    {title: 'Name', cell: row => html`<b>${nameOf(row.subject)}</b>`},
    {title: 'Choice', cell: row => shown(row.subject, choice(row.subject, '')?.value)},
    ...members.map(({name}) => ({title: name, cell: row => cell(row, name)})),
  ], empty);
}
