// Small templates that several pages use.
import {html, nothing} from 'lit';
import {keyName} from './key-text.js';

/**
 * A table, or the text "empty" if there are no rows.
 *
 * @param columns for each {title, cell: row => content, kind}; kind is a class of style.css, such as number or key
 */
export function table(rows, columns, empty) {
  if (rows.length === 0) {
    return html`<p class="empty">${empty}</p>`;
  }
  const content = (column, row) => column.kind === 'key' ? keyName(column.cell(row)) : column.cell(row);
  return html`<div class="table" tabindex="0"><table>
    <thead><tr>${columns.map(column => html`<th scope="col" class=${column.kind ?? ''}>${column.title}</th>`)}</tr></thead>
    <tbody>${rows.map(row => html`<tr>${columns.map(column =>
      html`<td class=${column.kind ?? ''} data-title=${column.title}><div>${content(column, row)}</div></td>`)}</tr>`)}</tbody>
  </table></div>`;
}

/** Named values side by side. */
export function facts(values) {
  return html`<dl class="facts">${Object.entries(values).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** @param kind good, warning, error, or empty for a neutral one */
export function badge(text, kind = '') {
  return html`<span class="badge ${kind}">${text}</span>`;
}

/** A command to type in a terminal. */
export function command(text) {
  return text ? html`<code class="command">${text}</code>` : nothing;
}

/** A handler for @submit that gets the form's fields by name. */
export function submitted(handler) {
  return event => {
    event.preventDefault();
    handler(Object.fromEntries(new FormData(event.target)));
  };
}

/**
 * A modal dialog, which is open for as long as it is rendered. Escape asks before it discards the text of a text area.
 *
 * @param onClose called for Escape and for the button Cancel
 */
export function dialog(title, content, onClose) {
  return html`<tenon-modal><dialog aria-label=${title} @close=${onClose}>
    <h2>${title}</h2>${content}
  </dialog></tenon-modal>`;
}

/** The last line of a dialog. */
export function dialogButtons(...buttons) {
  return html`<div class="bar end"><button type="button" @click=${event => event.target.closest('dialog').close()}>Cancel</button>${buttons}</div>`;
}

customElements.define('tenon-modal', class extends HTMLElement {
  #hasTypedText = false;

  /** Listens on the window, because the focus is outside of the dialog while its content is replaced. */
  #askBeforeEscape = event => {
    if (event.key === 'Escape' && !event.isComposing && this.#hasTypedText) {
      event.preventDefault();
      if (confirm('Discard the text that you have typed?')) {
        this.querySelector('dialog').close();
      }
    }
  };

  connectedCallback() {
    this.addEventListener('input', event => this.#hasTypedText ||= event.target.matches('textarea'));
    addEventListener('keydown', this.#askBeforeEscape);
    this.opener = document.activeElement;
    this.querySelector('dialog').showModal();
  }

  disconnectedCallback() {
    removeEventListener('keydown', this.#askBeforeEscape);
    this.opener?.focus();
  }
});
