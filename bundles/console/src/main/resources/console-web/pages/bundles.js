// The bundles by role, and their start, stop and update while the node serves.
import {api, badge, dialog, dialogButtons, format, html, nothing, Page, session, submitted, table} from 'tenon';

const FILE_STATES = {deployed: 'good', waiting: 'warning', refused: 'error', failed: 'error'};
/** In the order of the shell's command. */
const ROLES = ['Client APIs', 'Replicated state', 'Protection', 'Administration', 'Consensus and log', 'Peers', 'Storage engines', 'Undo and backup', 'Other',
  'Kernel', 'Libraries'];
const SOURCES = {shipped: 'installation', deployed: 'folder deploy', copy: 'copy of an earlier file', kept: 'kept update', temporary: 'temporary update'};
/** Without these no page could start a bundle again. */
const NEEDED = ['shell', 'console'];

const isFixed = bundle => ['Kernel', 'Libraries'].includes(bundle.role);

/** Felix resolves a bundle only when it starts it for the first time. */
function stateBadge({state}) {
  return ['not resolved', 'stopped'].includes(state) ? badge('stopped', 'warning') : badge(state, state === 'active' ? 'good' : '');
}

export default class BundlesPage extends Page {
  heading = 'Bundles';
  pollMillis = 1000;
  /** The running change: {text, share}; the share of an upload is undefined while the node works. */
  change;
  /** The start or stop that has to be confirmed: {verb, symbolicName}. */
  asked;

  get mayChange() {
    return session.right === 'owner' && !session.readOnly;
  }

  load() {
    return api.get('bundles');
  }

  view({bundles, files, available, warnings}) {
    const all = [...bundles, ...available.map(bundle => ({...bundle, state: 'available', contracts: []}))]
      .toSorted((one, other) => one.name.localeCompare(other.name));
    const subject = all.find(bundle => bundle.bundle === this.asked?.symbolicName);
    return html`
      ${warnings.map(text => html`<p class="notice warning">${text}</p>`)}
      ${this.mayChange ? this.uploadForm() : html`<p class="hint">Only the owner of the node changes bundles, by <code>bin/tenon console</code>.</p>`}
      ${this.change ? html`<p role="status">${this.change.text} <progress value=${this.change.share ?? nothing}></progress></p>` : nothing}
      ${restartChanges(all.filter(bundle => bundle.afterRestart))}
      <div class="roles">${ROLES.map(role => this.group(role, all.filter(bundle => role === (ROLES.includes(bundle.role) ? bundle.role : 'Other'))))}</div>
      <h2>Files in the folder deploy</h2>
      ${table(files, [
        {title: 'File', kind: 'key', cell: file => file.fileInDeploy},
        {title: 'State', cell: file => badge(file.state, FILE_STATES[file.state])},
        {title: 'What became of it', cell: file => file.whatBecameOfIt},
      ], 'The folder is empty.')}
      ${subject ? this.stateDialog(subject, this.asked.verb) : nothing}`;
  }

  group(role, bundles) {
    const contracts = bundle => bundle.contracts.length > 0 ? `Contracts: ${bundle.contracts.join(', ')}` : nothing;
    return bundles.length === 0 ? nothing : html`<h2>${role}</h2>${table(bundles, [
      {title: 'Bundle', cell: bundle => html`<b title=${contracts(bundle)}>${bundle.name}</b> <small>${bundle.description}</small>`},
      {title: 'State', kind: 'word', cell: stateBadge},
      {title: 'Why', cell: bundle => bundle.reason},
      {title: 'Version', kind: 'word', cell: bundle => bundle.version},
      {title: 'Jar from', cell: bundle => SOURCES[bundle.source] ?? bundle.source},
      ...this.mayChange ? [{title: 'Actions', kind: 'buttons', cell: bundle => this.buttons(bundle)}] : [],
    ])}`;
  }

  uploadForm() {
    const onProgress = share => this.set({change: share < 1 ? {text: 'Uploading', share} : {text: 'Starting and checking the new version'}});
    const upload = ({jar, keep}) => this.makeChange(`Uploading ${format.bytes(jar.size)}`, keep, () => api.upload('bundles/upload', jar, onProgress, {keep}));
    return html`<form class="bar card" @submit=${submitted(upload)}>
      <label>A jar to install, or to replace its bundle <input name="jar" type="file" accept=".jar" required></label>
      ${keepBox()}
      <button class="primary" ?disabled=${this.busy}>Deploy</button>
      <span class="hint">A version that fails is rolled back.</span>
    </form>`;
  }

  /** @param keep the value of the check box, or undefined */
  async makeChange(text, keep, request) {
    this.set({change: {text}, asked: undefined});
    // A dialog that closes gives the focus back to its button, which scrolls the page.
    await this.updateComplete;
    scrollTo(0, 0);
    await this.act(async () => {
      const result = await request().finally(() => this.set({change: undefined}));
      if (result.outcome !== 'done') {
        throw new Error(`${result.outcome === 'refused' ? 'Refused' : 'Rolled back'}: ${result.text}`);
      }
      return `${result.text}. ${keep ? 'This choice is kept across restarts; the command choices of the shell lists and resets it.'
        : result.temporary ? 'This change ends at the next start of the node.' : ''}`;
    });
  }

  buttons(bundle) {
    if (isFixed(bundle)) {
      return html`<small>replaced by a restart</small>`;
    }
    const button = (verb, onClick) => html`<button ?disabled=${this.busy} aria-label="${verb} ${bundle.name}" @click=${onClick}>${verb}</button>`;
    const update = () => this.makeChange(`Updating ${bundle.name}`, undefined, () => api.post('bundles/update', {bundle: bundle.bundle}));
    const verb = bundle.state === 'active' ? 'Stop' : 'Start';
    return html`${bundle.state === 'available' ? nothing : button('Update', update)}
      ${NEEDED.includes(bundle.name) ? nothing : button(verb, () => this.set({asked: {verb, symbolicName: bundle.bundle}}))}`;
  }

  /** The bundle is that of the last load, so the warning follows the state of the cluster. */
  stateDialog({bundle, name, description, stopWarning}, verb) {
    const stops = verb === 'Stop';
    const send = ({keep}) => this.makeChange(`${stops ? 'Stopping' : 'Starting'} ${name}`, keep,
      () => api.post(`bundles/${verb.toLowerCase()}`, {bundle, keep}));
    return dialog(`${verb} ${name}?`, html`<form @submit=${submitted(send)}>
      ${stops && !stopWarning ? nothing : html`<p class="hint">${description}</p>`}
      ${!stops ? html`<p>The bundles that it needs start too.</p>`
        : stopWarning ? html`<p class="notice error" role="alert">${stopWarning}</p>`
        : html`<p>This function ends until the bundle is started again: <b>${description}</b></p>`}
      ${keepBox()}
      ${dialogButtons(html`<button class=${stops ? 'danger' : 'primary'}>${verb} ${name}</button>`)}
    </form>`, () => this.set({asked: undefined}));
  }
}

/** Enter would submit the form, and the box is the first element of a dialog to get the focus. */
function keepBox() {
  return html`<label class="check"><input name="keep" type="checkbox" value="true" @keydown=${event => event.key === 'Enter' && event.preventDefault()}>
    Keep across restarts</label>`;
}

function restartChanges(bundles) {
  return bundles.length === 0 ? html`<p class="hint">A restart changes no bundle.</p>`
    : html`<div class="notice accent">After a restart: ${bundles.map(bundle => html`<div><b>${bundle.name}</b> ${bundle.afterRestart}</div>`)}</div>`;
}
