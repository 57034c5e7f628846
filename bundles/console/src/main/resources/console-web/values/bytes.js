// Bytes as text and as hexadecimal digits, and back. Nothing here changes a byte that was not edited.
const STRICT = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true});
const DIGITS = Array.from({length: 256}, (_, byte) => byte.toString(16).padStart(2, '0'));
export const BYTES_A_LINE = 16;

export const fromBase64 = text => Uint8Array.from(atob(text), letter => letter.charCodeAt(0));

export const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

export const equal = (one, other) => one.length === other.length && one.every((byte, at) => byte === other[at]);

/** Undefined unless the bytes are UTF-8 without control characters, other than tabs and line ends. */
export function asText(bytes) {
  try {
    const text = STRICT.decode(bytes);
    return /[\0-\x08\x0b\x0c\x0e-\x1f]/.test(text) ? undefined : text;
  } catch (noUtf8) {
    return undefined;
  }
}

function lines(bytes, write) {
  const all = [];
  for (let at = 0; at < bytes.length; at += BYTES_A_LINE) {
    const line = bytes.subarray(at, at + BYTES_A_LINE);
    all.push(write(Array.from(line, byte => DIGITS[byte]).join(' '), line, at));
  }
  return all.join('\n');
}

export const toHex = bytes => lines(bytes, digits => digits);

/** With offsets, and the letters beside the digits. */
export const hexDump = bytes => lines(bytes, (digits, line, at) => `${at.toString(16).padStart(8, '0')}  ${digits.padEnd(3 * BYTES_A_LINE)} `
  + Array.from(line, byte => byte >= 32 && byte < 127 ? String.fromCharCode(byte) : '.').join(''));

function fromHex(text) {
  const digits = text.replace(/\s/g, '');
  if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) {
    throw new Error('Each byte is two hexadecimal digits, such as 0a.');
  }
  return Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
}

/**
 * The form in which bytes are edited: {name, text, toBytes(edited)}. A text area turns every line end into \n. So a text with \r\n gets those back, and one
 * with mixed line ends is edited as hexadecimal digits.
 */
export function editable(bytes) {
  const text = asText(bytes);
  if (text !== undefined) {
    const end = text.includes('\r') ? '\r\n' : '\n';
    const form = {name: 'text', text: text.replace(/\r\n?/g, '\n'), toBytes: edited => new TextEncoder().encode(edited.replaceAll('\n', end))};
    if (equal(form.toBytes(form.text), bytes)) {
      return form;
    }
  }
  return {name: 'hexadecimal digits', text: toHex(bytes), toBytes: fromHex};
}
