// The flags of this member, with those that bundles declare. The node sends the changed ones first, and hides secrets.
import {api, badge, format, html, nothing, Page, table} from 'tenon';

export default class FlagsPage extends Page {
  heading = 'Flags';
  pollMillis = 5000;
  filter = '';

  load() {
    return api.get('flags');
  }

  controls() {
    return html`<div class="bar"><input class="grow" type="search" aria-label="Filter" placeholder="Filter by name, value, help or bundle"
      @input=${event => this.set({filter: event.target.value})}></div>`;
  }

  view(flags) {
    const text = this.filter.trim().toLowerCase();
    const found = flags.filter(flag => [`--${flag.name}`, flag.value, flag.help, flag.bundle ?? ''].some(field => field.toLowerCase().includes(text)));
    return html`
      <p class="hint">${flags.filter(flag => flag.changed).length} of ${flags.length} flags differ from their default.
        A live flag can be changed while the node runs, with <code>config set</code> in the shell. The others are read at the start.</p>
      ${table(found, [
        {title: 'Flag', cell: name},
        {title: 'Value', kind: 'key', cell: flag => format.text(flag.value)},
        {title: 'Default', kind: 'key', cell: flag => format.text(flag.defaultValue)},
        {title: 'Bundle', kind: 'word', cell: flag => format.text(flag.bundle)},
      ], 'No flag matches the filter.')}`;
  }
}

function name(flag) {
  return html`<span class="key">--${flag.name}</span> ${flag.changed ? badge('changed', 'accent') : nothing} ${flag.live ? badge('live') : nothing}
    <br><small>${flag.help}</small>`;
}
