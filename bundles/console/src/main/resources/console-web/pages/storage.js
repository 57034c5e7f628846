// The storage engine, and its swap while the node serves.
import {api, dialog, dialogButtons, facts, format, html, nothing, Page, session, submitted} from 'tenon';
import {CHARTS, loadSamples} from '../chart.js';

const DEFAULT_MIB_PER_SECOND = 32;

export default class StoragePage extends Page {
  heading = 'Storage';
  pollMillis = 1000;
  /** The dry run that is shown: {plan, check}. */
  dryRun;

  async load() {
    const [storage, swap, samples] = await Promise.all([api.get('storage'), api.get('swap'), loadSamples()]);
    return {storage, swap, samples};
  }

  view({storage, swap, samples}) {
    return html`
      ${facts({'Engine': storage.engine, 'In use': format.bytes(storage.inUseBytes), 'Keys': format.count(storage.keys),
        'Compacted at revision': storage.compactRevision ?? 'never', 'Recycle bin': format.bytes(storage.recycleBinBytes)})}
      ${storage.previous ? this.trial(storage) : nothing}
      <div class="charts">
        <section class="card"><h2>Swap the engine</h2>${swap ? this.progress(swap) : nothing}${swap?.underWay ? nothing : this.form(storage)}</section>
        <tenon-chart .chart=${CHARTS.requests} .samples=${samples}></tenon-chart>
        <tenon-chart .chart=${CHARTS.size} .samples=${samples}></tenon-chart>
        <tenon-chart .chart=${CHARTS.commits} .samples=${samples}></tenon-chart>
      </div>
      ${this.dryRun ? this.dryRunDialog(this.dryRun) : nothing}`;
  }

  trial({engine, previous, trialSecondsLeft, trialLogBytesLeft}) {
    return html`<p class="notice warning">The engine ${engine} is on trial. The store of ${previous} is kept for ${format.seconds(trialSecondsLeft)},
      or until the log has grown by ${format.bytes(trialLogBytesLeft)}. In the shell, <code>storage revert</code> restarts the member with that store
      and all later writes, and <code>storage accept</code> removes it.</p>`;
  }

  form({engine, deployed}) {
    const others = deployed.filter(other => other !== engine);
    if (others.length === 0) {
      return html`<p class="empty">No other engine is deployed.</p>`;
    }
    const check = plan => this.act(async () => this.set({dryRun: {plan, check: await api.get('swap/check', plan)}}));
    return html`<form class="stack" @submit=${submitted(check)}>
      <div class="bar">
        <label>To <select name="engine">${others.map(other => html`<option>${other}</option>`)}</select></label>
        <label>Per second <input name="rate" size="10" value="${DEFAULT_MIB_PER_SECOND} MiB" required></label>
      </div>
      <label class="check"><input name="handOver" type="checkbox" value="true"> Transfer leadership first</label>
      <div class="bar"><button class="primary" ?disabled=${this.busy}>Dry run</button></div>
    </form>`;
  }

  progress(swap) {
    if (!swap.underWay) {
      return swap.phase === 'serving' ? html`<p class="notice good">Swapped from ${swap.from} to ${swap.to} in ${format.seconds(swap.elapsedSeconds)}.</p>`
        : html`<p class="notice warning">The swap to ${swap.to} ${swap.phase === 'failed' ? 'has failed' : 'was cancelled'}: ${swap.text}</p>`;
    }
    return html`
      <p><b>${swap.from} → ${swap.to}</b>: ${swap.phase}</p>
      <progress max="100" value=${swap.percent} aria-label="Progress of the swap"></progress>
      <p class="hint">${swap.percent} % of ${format.count(swap.rows)} rows${swap.leftSeconds === null ? ''
        : `, about ${format.seconds(swap.leftSeconds)} left`}</p>
      ${session.readOnly ? nothing : html`<button @click=${() => this.act(() => api.delete('swap').then(() => undefined))}>Cancel the swap</button>`}`;
  }

  dryRunDialog({plan, check}) {
    const begin = () => this.act(async () => {
      this.dryRun = undefined;
      await api.post('swap', plan);
    });
    return dialog(`Swap from ${check.from} to ${check.to}?`, html`
      ${facts({'Rows': format.count(check.rows), 'Disk needed': format.bytes(check.neededBytes), 'Disk free': format.bytes(check.freeBytes),
        'Shortest time': format.seconds(check.shortestSeconds)})}
      <p>Nothing was changed yet. The node serves during the swap, and keeps the old engine if it fails.</p>
      ${dialogButtons(session.readOnly ? nothing : html`<button class="primary" @click=${begin}>Begin the swap</button>`)}`,
    () => this.set({dryRun: undefined}));
  }
}
