/** Shows the control characters of a text, so that it cannot clear, colour or rename the terminal that prints it. */

/**
 * Returns a text with its control characters in caret notation, as `cat -v` does: ESC becomes `^[`. Characters that
 * change the direction of a text, and so could show another one, become `\\u202e`.
 */
export function showControls(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the ones meant. Tabs and line breaks stay.
  return text.replace(/\r\n|[\0-\x08\x0b-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (found) => {
    if (found === '\r\n') return '\n';
    const code = found.charCodeAt(0);
    if (code > 0xff) return escapeOf(found);
    return code < 0x80 ? `^${String.fromCharCode(code ^ 0x40)}` : `\\x${code.toString(16)}`;
  });
}

/** Returns JSON text with the characters escaped that `JSON.stringify` leaves and `visibleText` changes. Its value stays. */
export function escapeJsonControls(json: string): string {
  return json.replace(/#(?=#(?:vso)?\[)|[\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, escapeOf);
}

function escapeOf(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
