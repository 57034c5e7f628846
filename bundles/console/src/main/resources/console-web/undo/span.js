// Chooses a span of time: on a timeline of the deletions, or in two fields.
import {format, html, LightElement, nothing, submitted} from 'tenon';

const BARS = 120;
const HEIGHT = 60;
const MINUTE = 60_000;
const WINDOWS = new Map([['10 min', 10 * MINUTE], ['1 h', 60 * MINUTE], ['6 h', 360 * MINUTE], ['24 h', 1440 * MINUTE], ['7 days', 10_080 * MINUTE]]);
const FILTERS = {namespace: 'Namespace', kind: 'Kind', release: 'Helm release', prefix: 'Prefix', by: 'Client'};

/** The value of a field of the type datetime-local. */
export const fieldTime = millis => new Date(millis).toLocaleString('sv-SE').replace(' ', 'T');

const quoted = word => /^[\w/.:-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`;

/** The task of the dialog, for the fields since, until and those of FILTERS. Times are in the browser's zone. */
export function spanTask(title, fields) {
  const [since, until] = [fields.since, fields.until].map(text => text ? new Date(text).getTime() : undefined);
  const filters = Object.keys(FILTERS).filter(name => fields[name]?.trim()).map(name => [name, fields[name].trim()]);
  const times = Object.entries({since, until}).filter(([, time]) => time).map(([name, time]) => [name, new Date(time).toISOString().replace('.000', '')]);
  return {title, route: 'undo', query: {since, until, ...Object.fromEntries(filters)},
    hint: `Deletions and changes from ${format.time(since)} to ${until ? format.time(until) : 'now'}.`,
    shell: `undo ${[...times, ...filters].map(([name, value]) => `--${name} ${quoted(value)}`).join(' ')}`};
}

/** Fires "chosen" with a task. */
class SpanChoice extends LightElement {
  /** Each is {millis, keys, isUndone}. */
  static properties = {deletions: {attribute: false}};
  window;
  /** As in the fields. */
  since = '';
  until = '';
  /** The time of the bar at which the pointer was pressed. */
  #anchor;
  /** That of the bars which are shown: {length, start, end}. */
  scale;

  /** Bars begin at multiples of their length, so a deletion stays in its bar. The node's clock may be ahead of the browser's. */
  presentScale() {
    const length = WINDOWS.get(this.window) / BARS;
    const end = (Math.floor(this.deletions.reduce((latest, {millis}) => Math.max(latest, millis), Date.now()) / length) + 1) * length;
    return {length, start: end - BARS * length, end};
  }

  willUpdate() {
    const age = Date.now() - (this.deletions[0]?.millis ?? Date.now());
    this.window ??= [...WINDOWS.keys()].find(name => WINDOWS.get(name) > 2 * age) ?? '7 days';
    this.scale = this.presentScale();
  }

  /** A span that includes the last bar ends now. */
  drag(event) {
    const {length, start, end} = this.scale;
    const box = event.currentTarget.getBoundingClientRect();
    const time = start + length * Math.max(0, Math.min(BARS - 1, Math.floor((event.clientX - box.left) / box.width * BARS)));
    if (event.type === 'pointerdown') {
      this.#anchor = time;
      event.currentTarget.setPointerCapture(event.pointerId);
    } else if (!event.currentTarget.hasPointerCapture(event.pointerId)) {
      return;
    }
    const to = Math.max(time, this.#anchor) + length;
    this.set({since: fieldTime(Math.min(time, this.#anchor)), until: to < end ? fieldTime(to - 1000) : ''});
  }

  render() {
    const {start, end} = this.scale;
    const choose = fields => this.dispatchEvent(new CustomEvent('chosen', {detail: spanTask('Undo a span of time', fields)}));
    const time = (name, title) => html`<label>${title} <input type="datetime-local" step="1" name=${name} ?required=${name === 'since'} .value=${this[name]}
      @change=${event => event.target.validity.badInput || this.set({[name]: event.target.value})}></label>`;
    return html`<section class="card span">
      <div class="bar"><h2 class="grow">Undo a span of time</h2>
        <div class="tabs" role="group" aria-label="Length of the timeline">${[...WINDOWS.keys()].map(name =>
          html`<button aria-pressed=${name === this.window} @click=${() => this.set({window: name})}>${name}</button>`)}</div></div>
      ${this.timeline()}
      <div class="axis">${[0, 1, 2, 3, 4].map(part => html`<small>${format.time(start + (end - start) * part / 4)}</small>`)}</div>
      <form class="bar" @submit=${submitted(choose)}>${time('since', 'Since')}${time('until', 'Until (empty for now)')}
        ${Object.entries(FILTERS).map(([name, title]) => html`<label class="filter">${title} <input name=${name} placeholder="all" spellcheck="false"></label>`)}
        <p class="hint">Drag over the accident. The bars show deleted keys, in green when they are back. Changes of the span are undone, too.</p>
        <button class="primary">Preview the span</button></form>
    </section>`;
  }

  /** The height of a bar is logarithmic, so that one key is visible beside thousands. */
  timeline() {
    const {length, start} = this.scale;
    const bars = [...Map.groupBy(this.deletions.filter(({millis}) => millis >= start), ({millis}) => Math.floor((millis - start) / length))]
      .map(([at, all]) => ({at, keys: all.reduce((sum, {keys}) => sum + keys, 0), isUndone: all.every(({isUndone}) => isUndone)}));
    const most = Math.max(10, ...bars.map(({keys}) => keys));
    const path = isUndone => bars.filter(bar => bar.isUndone === isUndone)
      .map(({at, keys}) => `M${at + 0.1} ${HEIGHT}v${-(HEIGHT - 4) * Math.log(keys + 1) / Math.log(most + 1)}h0.8V${HEIGHT}z`).join('');
    const place = (text, more) => Math.max(0, Math.min(BARS, (new Date(text).getTime() + more - start) / length));
    const from = this.since ? place(this.since, 0) : BARS;
    const to = this.until ? place(this.until, 1000) : BARS;
    return html`<svg class="timeline" viewBox="0 0 ${BARS} ${HEIGHT}" preserveAspectRatio="none" role="img" aria-label="Deleted keys over time"
      @pointerdown=${this.drag} @pointermove=${this.drag}>
      <rect class="accent" x=${from} width=${Math.max(0, to - from)} height=${HEIGHT}></rect>
      <path class="error" d=${path(false) || nothing}></path><path class="good" d=${path(true) || nothing}></path></svg>`;
  }
}

customElements.define('tenon-span', SpanChoice);
