// Charts of the node's last hour, drawn by uPlot.
import {api, format, html, LightElement} from 'tenon';

const HOUR_MILLIS = 3_600_000;
const HEIGHT = 150;
/** The steps between the ticks of bytes. */
const POWERS_OF_TWO = Array.from({length: 50}, (_, power) => 2 ** power);
const DARK = matchMedia('(prefers-color-scheme: dark)');

/** Each series is [label, field of a sample, colour of style.css]. A later one covers an earlier one with the same values. */
export const CHARTS = {
  requests: {title: 'Requests per second', write: value => format.count(Math.round(value * 10) / 10),
    series: [['failed', 'failed', 'error'], ['all', 'requests', 'accent']]},
  commits: {title: 'Commit time', write: format.millis, series: [['log sync', 'logSyncMillis', 'accent'], ['engine', 'engineCommitMillis', 'second']]},
  size: {title: 'Storage', write: format.bytes, series: [['in use', 'storageInUseBytes', 'accent'], ['allocated', 'storageBytes', 'second']]},
  memory: {title: 'Heap', write: format.bytes, series: [['in use', 'heapInUseBytes', 'accent'], ['reserved', 'heapBytes', 'second']]},
};

let samples = [];

/** All samples of the last hour; asks the node for the new ones only. */
export async function loadSamples() {
  const fresh = await api.get('charts', {after: samples.at(-1)?.time});
  const newest = samples.at(-1)?.time ?? 0;
  const all = [...samples, ...fresh.filter(sample => sample.time > newest)];
  samples = all.filter(sample => sample.time > all.at(-1).time - HOUR_MILLIS);
  return samples;
}

class Chart extends LightElement {
  static properties = {chart: {attribute: false}, samples: {attribute: false}};
  #plot;
  #resizing = new ResizeObserver(() => this.#plot?.setSize(this.size()));
  #recolour = () => this.#plot?.redraw();

  connectedCallback() {
    super.connectedCallback();
    this.#resizing.observe(this);
    DARK.addEventListener('change', this.#recolour);
  }

  disconnectedCallback() {
    super.disconnectedCallback();
    this.#resizing.disconnect();
    DARK.removeEventListener('change', this.#recolour);
    this.#plot?.destroy();
    this.#plot = undefined;
  }

  size() {
    return {width: this.querySelector('.plot').clientWidth, height: HEIGHT};
  }

  render() {
    const last = field => this.samples.findLast(sample => sample[field] !== null)?.[field];
    const now = this.chart.series.map(([label, field, colour]) =>
      html`<span class="series ${colour}">${label} ${last(field) === undefined ? format.text() : this.chart.write(last(field))}</span>`);
    return html`<figure class="card"><figcaption><b>${this.chart.title}</b>${now}</figcaption><div class="plot" aria-hidden="true"></div></figure>`;
  }

  updated() {
    const data = [this.samples.map(sample => sample.time / 1000), ...this.chart.series.map(([, field]) => this.samples.map(sample => sample[field]))];
    if (this.#plot) {
      this.#plot.setData(data);
    } else {
      this.#plot = new uPlot(this.options(), data, this.querySelector('.plot'));
    }
  }

  options() {
    const colour = name => () => getComputedStyle(this).getPropertyValue(`--${name}`);
    const axis = {stroke: colour('muted'), grid: {stroke: colour('line'), width: 1}, ticks: {show: false}, font: '11px system-ui, sans-serif'};
    return {
      ...this.size(),
      legend: {show: false},
      cursor: {show: false},
      scales: {y: {range: (plot, least, most) => [0, (most || 1) * 1.1]}},
      axes: [{...axis, size: 24, space: 90, values: (plot, ticks) => ticks.map(tick => format.time(tick * 1000))},
        {...axis, size: 70, values: (plot, ticks) => ticks.map(this.chart.write), ...this.chart.write === format.bytes ? {incrs: POWERS_OF_TWO} : {}}],
      series: [{}, ...this.chart.series.map(([, , name]) => ({stroke: colour(name), width: 1.5, spanGaps: true, points: {show: false}}))],
    };
  }
}

customElements.define('tenon-chart', Chart);
