/** Prints texts from files, objects and messages so that they have no effect on a terminal or a CI runner. */

import { showControls } from '../../protocol/text/control-characters.ts';
import type { TextOutput } from '../../protocol/text/text-output.ts';

/** The functions that colour a text. */
type Colours = TextOutput['colours'];

const escapeCharacter = '\x1b';
/** Stands for the escape character in our own colours until they are printed. It is random: no text can contain it. */
const colourMark = [...crypto.getRandomValues(new Uint32Array(4))].join(' ');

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
