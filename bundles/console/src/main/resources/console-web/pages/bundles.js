// The bundles that run, and their update while the node serves.
import {api, badge, dialog, dialogButtons, format, html, nothing, Page, session, submitted, table} from 'tenon';

const FILE_STATES = {deployed: 'good', waiting: 'warning', refused: 'error', failed: 'error'};
/** Without these no page could start a bundle again. */
const NEEDED = ['shell', 'console'];

const isFixed = bundle => /^[12]-/.test(bundle.from) || bundle.name.startsWith('lib-');

export default class BundlesPage extends Page {
  heading = 'Bundles';
  pollMillis = 1000;
  /** The running change: {text, share}; the share of an upload is undefined while the node works. */
  change;
  /** The bundle whose stop has to be confirmed. */
  stopping;

  get mayChange() {
    return session.right === 'owner' && !session.readOnly;
  }

  load() {
    return api.get('bundles');
  }

  view({bundles, files}) {
    return html`
      ${this.mayChange ? this.uploadForm() : html`<p class="hint">Only the owner of the node changes bundles, by <code>bin/tenon console</code>.</p>`}
      ${this.change ? html`<p role="status">${this.change.text} <progress value=${this.change.share ?? nothing}></progress></p>` : nothing}
      ${table(bundles.toSorted((one, other) => isFixed(one) - isFixed(other)), [
        {title: 'Bundle', kind: 'word', cell: bundle => html`<b>${bundle.name}</b>`},
        {title: 'Version', cell: bundle => bundle.version},
        {title: 'State', cell: bundle => badge(bundle.state, bundle.state === 'active' ? 'good' : 'warning')},
        {title: 'From', kind: 'word', cell: bundle => bundle.from},
        {title: 'Contracts', cell: bundle => html`<small>${bundle.contracts.join(', ')}</small>`},
        ...this.mayChange ? [{title: 'Actions', kind: 'buttons', cell: bundle => this.buttons(bundle)}] : [],
      ], 'No bundle runs.')}
      <h2>Files in the folder deploy</h2>
      ${table(files, [
        {title: 'File', kind: 'key', cell: file => file.fileInDeploy},
        {title: 'State', cell: file => badge(file.state, FILE_STATES[file.state])},
        {title: 'What became of it', cell: file => file.whatBecameOfIt},
      ], 'The folder is empty.')}
      ${this.stopping ? this.stopDialog(this.stopping) : nothing}`;
  }

  uploadForm() {
    const onProgress = share => this.set({change: share < 1 ? {text: 'Uploading', share} : {text: 'Starting and checking the new version'}});
    const upload = ({jar}) => this.deploy(`Uploading ${format.bytes(jar.size)}`, () => api.upload('bundles/upload', jar, onProgress));
    return html`<form class="bar card" @submit=${submitted(upload)}>
      <label>A jar to install, or to replace its bundle <input name="jar" type="file" accept=".jar" required></label>
      <button class="primary" ?disabled=${this.busy}>Deploy</button>
      <span class="hint">A version that fails is rolled back. To keep a jar after the next start, put it into the folder deploy.</span>
    </form>`;
  }

  async deploy(text, request) {
    this.change = {text};
    scrollTo(0, 0);
    await this.act(async () => {
      const result = await request().finally(() => this.set({change: undefined}));
      if (result.outcome !== 'done') {
        throw new Error(`${result.outcome === 'refused' ? 'Refused' : 'Rolled back'}: ${result.text}`);
      }
      return result.text;
    });
  }

  buttons(bundle) {
    if (isFixed(bundle)) {
      return html`<small>replaced by a restart</small>`;
    }
    const button = (verb, onClick) => html`<button ?disabled=${this.busy} aria-label="${verb} ${bundle.name}" @click=${onClick}>${verb}</button>`;
    return html`${button('Update', () => this.deploy(`Updating ${bundle.name}`, () => api.post('bundles/update', {bundle: bundle.bundle})))}
      ${NEEDED.includes(bundle.name) ? nothing
        : bundle.state === 'active' ? button('Stop', () => this.set({stopping: bundle})) : button('Start', () => this.setState(bundle, 'start'))}`;
  }

  setState({id, name}, verb) {
    this.stopping = undefined;
    this.act(() => api.post(`bundles/${verb}`, {id}).then(() => `${name} ${verb === 'start' ? 'runs' : 'is stopped'}.`));
  }

  stopDialog(bundle) {
    return dialog(`Stop ${bundle.name}?`, html`<p>Requests that need this bundle wait for a few seconds and then fail, until it is started again.</p>
      ${dialogButtons(html`<button class="danger" @click=${() => this.setState(bundle, 'stop')}>Stop ${bundle.name}</button>`)}`,
    () => this.set({stopping: undefined}));
  }
}
