/** The completion script for zsh. */

import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { type CompletedCommand, type CompletedOption, findCommandLines, nextCommands } from './completed-commands.ts';

/** Returns the script. It can be sourced, or saved as `_troupe` in a folder of `fpath`. */
export function zshCompletion(commands: readonly CompletedCommand[]): string {
  return `#compdef troupe
# Completion of troupe for zsh.
_troupe() {
  local command= depth=2
  local -a names
${findCommandLines(commands, '$words[depth]', 'CURRENT')}
  case $command in
${commands.map((command) => caseOf(commands, command)).join('\n')}
  esac
}
if [[ $funcstack[1] == _troupe ]]; then _troupe "$@"; else compdef _troupe troupe; fi
`;
}

function caseOf(commands: readonly CompletedCommand[], command: CompletedCommand): string {
  const { path, options, hasParts } = command;
  const lines = hasParts
    ? [
        `names=(${nextCommands(commands, path)
          .map(([word, { description }]) => shellQuote(`${word}:${description}`))
          .join(' ')})`,
        '_describe command names',
      ]
    : [
        // _arguments takes the last word of the command for its name.
        'shift $((depth - 2)) words; (( CURRENT -= depth - 2 ))',
        ['_arguments', ...options.flatMap(optionSpecs), ...argumentSpecs(command)].join(' '),
      ];
  return [`    '${path}')`, ...lines.map((line) => `      ${line}`), '      ;;'].join('\n');
}

/** Returns the specifications of an option for _arguments. The star allows it more than once. */
function optionSpecs({ name, letters, description, value, takesFiles }: CompletedOption): string[] {
  const text = `[${escapeSpec(description)}]`;
  if (value === undefined) return [name, ...letters].map((one) => shellQuote(`*${one}${text}`));
  const rest = `${text}:${escapeSpec(value)}:${takesFiles ? '_files' : ' '}`;
  return [shellQuote(`*${name}=${rest}`), ...letters.map((letter) => shellQuote(`*${letter}${rest}`))];
}

function argumentSpecs({ words, takesFiles }: CompletedCommand): string[] {
  const actions = [...(words.length > 0 ? [`compadd -- ${words.join(' ')}`] : []), ...(takesFiles ? ['_files'] : [])];
  return actions.length === 0 ? [] : [shellQuote(`*:argument:{${actions.join('; ')}}`)];
}

function escapeSpec(text: string): string {
  return text.replace(/[\\[\]:]/g, '\\$&');
}
