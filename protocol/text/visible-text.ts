/** Shows the control characters of a text, so that it cannot clear, colour or rename the terminal that prints it. */

import type { TextOutput } from './text-output.ts';

/** The functions that colour a text. */
type Colours = TextOutput['colours'];

const escapeCharacter = '\x1b';
/** Stands for the escape character in our own colours until they are printed. It is random: no text can contain it. */
const colourMark = [...crypto.getRandomValues(new Uint32Array(4))].join(' ');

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

/** Returns colours for texts that `visibleText` prints: only these colours take effect there. */
function textColours(colours: Colours): Colours {
  const marked = Object.entries(colours).map(([name, paint]) => [
    name,
    typeof paint !== 'function'
      ? paint
      : (text: string) => String(paint(showControls(text))).replaceAll(escapeCharacter, colourMark),
  ]);
  return Object.fromEntries(marked) as Colours;
}

/**
 * Returns a text as the terminal gets it: its control characters are shown, and `textColours` take effect. What a CI
 * runner would take for a command gets a space: `::name::` at the start of a line, and `##[name]` anywhere.
 */
export function visibleText(text: string): string {
  const withoutCommand = (line: string) => (/^::[a-z].*::/i.test(line.trimStart()) ? line.replace('::', ': :') : line);
  const shown = showControls(text).replace(/##(?=(?:vso)?\[)/g, '## ');
  return (shown.includes('::') ? shown.split('\n').map(withoutCommand).join('\n') : shown).replaceAll(
    colourMark,
    escapeCharacter,
  );
}

/** The outputs that `textOnly` has made. */
const textOutputs = new WeakSet<TextOutput>();

/** Returns an output on which texts from files, objects and messages have no effect but to be read. */
export function textOnly(output: TextOutput): TextOutput {
  if (textOutputs.has(output)) return output;
  const { width, colours } = output;
  const made = { width, colours: textColours(colours), print: (text: string) => output.print(visibleText(text)) };
  textOutputs.add(made);
  return made;
}
