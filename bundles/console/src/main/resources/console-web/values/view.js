// Shows a value, and the difference between two.
import {html, LightElement, nothing} from 'tenon';
import {equal, toHex} from './bytes.js';
import {coloured} from './colours.js';
import {difference} from './diff.js';
import {formsOf} from './forms.js';

/** Shown at first, and added by each click: a browser takes seconds to lay out megabytes. */
const CHARACTERS = 100_000;
/** Of larger binary values the difference begins near the first changed byte. */
const MOST_COMPARED_BYTES = 256 << 10;

class ValueView extends LightElement {
  static properties = {bytes: {attribute: false}};
  forms = new Map();
  note;
  secret = false;
  isRevealed = false;
  chosen;
  characters = CHARACTERS;

  willUpdate(changed) {
    if (changed.has('bytes')) {
      const bytes = this.bytes;
      formsOf(bytes).catch(failure => ({forms: new Map(), note: failure.message})).then(found => bytes === this.bytes && this.set(found));
    }
  }

  render() {
    const note = this.note ? html`<p class="notice warning">${this.note}</p>` : nothing;
    if (this.bytes.length === 0 || this.forms.size === 0) {
      return this.bytes.length === 0 ? html`<p class="empty">The value is empty.</p>` : note;
    }
    if (this.secret && !this.isRevealed) {
      return html`<p class="empty">This is a Secret. <button @click=${() => this.set({isRevealed: true})}>Reveal</button></p>`;
    }
    const name = this.forms.has(this.chosen) ? this.chosen : this.forms.keys().next().value;
    const text = this.forms.get(name)(this.characters);
    const shown = text.slice(0, this.characters);
    return html`
      <div class="tabs" role="group" aria-label="Form of the value">${[...this.forms.keys()].map(form =>
        html`<button aria-pressed=${form === name} @click=${() => this.set({chosen: form, characters: CHARACTERS})}>${form}</button>`)}</div>
      ${note}
      <pre class="value ${name === 'Hex' ? 'hex' : ''}" tabindex="0">${['Hex', 'Text'].includes(name) ? shown : coloured(shown)}</pre>
      ${text.length > this.characters ? html`<p class="bar">This is the beginning of the value.
        <button @click=${() => this.set({characters: this.characters + CHARACTERS})}>Show more</button></p>` : nothing}`;
  }
}

customElements.define('tenon-value', ValueView);

/**
 * The difference between two values, in the first form that both have and that shows it.
 *
 * @param names of the forms to choose from, beside hexadecimal digits
 */
export async function valueDifference(before, after, names) {
  const both = [await formsOf(before), await formsOf(after)];
  const shown = differenceOf([before, after], both.map(found => found.forms), names);
  return both.some(found => found.secret) ? concealed(shown) : shown;
}

/** Content with credentials, which a click reveals. */
export const concealed = content => html`<details class="secret"><summary>This is a Secret. Reveal</summary>${content}</details>`;

function differenceOf([before, after], [one, other], names) {
  const write = (forms, bytes, name) => bytes.length === 0 ? '' : forms.get(name)?.();
  for (const name of [...(after.length > 0 ? other : one).keys()].filter(form => names.includes(form))) {
    const texts = [write(one, before, name), write(other, after, name)];
    if (!texts.includes(undefined) && (texts[0] !== texts[1] || equal(before, after))) {
      return difference(...texts);
    }
  }
  const differs = before.findIndex((byte, at) => byte !== after[at]);
  const isLarge = Math.max(before.length, after.length) > MOST_COMPARED_BYTES;
  const from = isLarge ? (differs < 0 ? before.length : differs) & ~0xff : 0;
  return html`${isLarge ? html`<p class="hint">Only ${MOST_COMPARED_BYTES >> 10} KiB from byte ${from} on are compared.</p>` : nothing}
    ${difference(...[before, after].map(bytes => toHex(bytes.subarray(from, from + MOST_COMPARED_BYTES))))}`;
}
