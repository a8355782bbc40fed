/** The completion script for fish. */

import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { type CompletedCommand, type CompletedOption, nextCommands } from './completed-commands.ts';

/** Returns the script. */
export function fishCompletion(commands: readonly CompletedCommand[]): string {
  return `# Completion of troupe for fish.
function __troupe_words --description 'The words after troupe'
    set -l words (commandline -opc)
    set -e words[1]
    echo "$words"
end
function __troupe_at --description 'Whether these are all words after troupe'
    test (__troupe_words) = "$argv"
end
function __troupe_in --description 'Whether the words after troupe begin with these'
    string match --quiet -- "$argv *" (__troupe_words)" "
end
complete -c troupe -f
${commands.flatMap((command) => linesOf(commands, command)).join('\n')}
`;
}

function linesOf(commands: readonly CompletedCommand[], command: CompletedCommand): string[] {
  const { path, options, hasParts, words, takesFiles } = command;
  if (hasParts)
    return nextCommands(commands, path).map(
      ([word, { description }]) => `${lineStart('at', path)} -a ${word} -d ${shellQuote(description)}`,
    );
  const start = lineStart('in', path);
  return [
    ...(words.length > 0 ? [`${start} -a ${shellQuote(words.join(' '))}`] : []),
    ...(takesFiles ? [`${start} -F`] : []),
    ...options.map((option) => `${start} ${optionFlags(option)}`),
  ];
}

function lineStart(condition: 'at' | 'in', path: string): string {
  return `complete -c troupe -n "__troupe_${condition} ${path}"`;
}

function optionFlags({ name, letters, description, value, takesFiles }: CompletedOption): string {
  const names = [`-l ${name.slice(2)}`, ...letters.map((letter) => `-s ${letter.slice(1)}`)];
  const valueFlags = value === undefined ? [] : [takesFiles ? '-r -F' : '-x'];
  return [...names, ...valueFlags, `-d ${shellQuote(description)}`].join(' ');
}
