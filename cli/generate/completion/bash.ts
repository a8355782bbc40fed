/** The completion script for bash. */

import { type CompletedCommand, type CompletedOption, findCommandLines, nextCommands } from './completed-commands.ts';

/** Returns the script. It works in bash 3.2 and later. */
export function bashCompletion(commands: readonly CompletedCommand[]): string {
  return `# Completion of troupe for bash.
_troupe() {
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD - 1]}
  local command= depth=1 words= options= with_value= with_file= files=
${findCommandLines(commands, `\${COMP_WORDS[depth]}`, 'COMP_CWORD')}
  case $command in
${commands.map((command) => caseOf(commands, command)).join('\n')}
  esac
  COMPREPLY=()
  if [[ $with_file == *" $previous "* ]]; then
    words= files=yes
  elif [[ $with_value == *" $previous "* ]]; then
    return
  elif [[ $current == -* ]]; then
    words=$options files=
  fi
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  if [[ -n $files ]]; then
    compopt -o filenames 2>/dev/null
    local IFS=$'\\n'
    COMPREPLY+=($(compgen -f -- "$current"))
  fi
}
complete -F _troupe troupe
`;
}

function caseOf(commands: readonly CompletedCommand[], command: CompletedCommand): string {
  const { path, options, hasParts, words, takesFiles } = command;
  const withValue = options.filter((option) => option.value !== undefined && !option.takesFiles);
  const withFile = options.filter((option) => option.takesFiles);
  const values = {
    words: (hasParts ? nextCommands(commands, path).map(([word]) => word) : words).join(' '),
    options: namesOf(options).join(' '),
    with_value: spaced(withValue),
    with_file: spaced(withFile),
    files: takesFiles ? 'yes' : '',
  };
  const lines = Object.entries(values).flatMap(([name, value]) => (value === '' ? [] : `      ${name}='${value}'`));
  return [`    '${path}')`, ...lines, '      ;;'].join('\n');
}

function namesOf(options: readonly CompletedOption[]): string[] {
  return options.flatMap(({ name, letters }) => [name, ...letters]);
}

/** Returns the names with a space on both sides of each, so that a whole name can be found among them. */
function spaced(options: readonly CompletedOption[]): string {
  return options.length === 0 ? '' : ` ${namesOf(options).join(' ')} `;
}
