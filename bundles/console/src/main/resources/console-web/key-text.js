// Shows and searches keys. The node sends and takes them in the form of its class KeyText, in which \xNN stands for a byte that is not visible text.
import {html} from 'lit';

/** ASCII letters and digits have no escape. */
const ESCAPES = /(?:\\x(?!3[0-9]|[46][1-9a-fA-F]|[57][0-9aA])[0-9a-fA-F]{2})+/g;
/** The blocks of the scripts that are written from right to left. */
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** Escaped characters become themselves. Bytes that are not UTF-8 stay escaped. */
const unescaped = text => text.replace(ESCAPES, escapes => {
  const characters = new TextDecoder('utf-8', {ignoreBOM: true}).decode(Uint8Array.from(escapes.split('\\x').slice(1), pair => parseInt(pair, 16)));
  return characters.includes('\ufffd') ? escapes : characters;
});

/** Whether a key has the typed part, in upper or lower case. A hidden character may be typed as itself or as its escape. */
export const keyContains = (key, part) => unescaped(key).toLowerCase().includes(unescaped(part).toLowerCase());

/** A key for a template. Its folders keep their order from left to right, which a browser would reverse around Arabic or Hebrew names. */
export const keyName = key => typeof key === 'string' && RIGHT_TO_LEFT.test(key)
  ? key.split('/').map((name, at) => html`${at > 0 ? '/' : ''}<bdi dir="ltr">${name}</bdi>`) : key;
