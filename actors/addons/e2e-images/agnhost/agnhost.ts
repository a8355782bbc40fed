/** `agnhost`: its first argument chooses the subcommand, which gets all events as if it were the program. */

import { defineProgram, type Process, type Program } from '../../../programs/program.ts';
import { realSubcommands, subcommands } from './subcommands.ts';

interface AgnhostState {
  name: string;
  args: readonly string[];
  own: unknown;
}

type Handler = (process: Process, ...rest: unknown[]) => unknown;

/** Calls a handler of the subcommand, with its own state and arguments. */
function delegate(handler: string, process: Process<AgnhostState>, ...rest: unknown[]): unknown {
  const { name, args, own } = process.state;
  const view = Object.create(process, { state: { value: own }, args: { value: args } });
  return (subcommands.get(name) as unknown as Record<string, Handler> | undefined)?.[handler]?.(view, ...rest);
}

const handlerNames = [...subcommands.values()].flatMap((program) => Object.keys(program));
const handlers: Partial<Program<AgnhostState>> = Object.fromEntries(
  handlerNames.map((name) => [name, delegate.bind(undefined, name)]),
);

export const agnhost = defineProgram<AgnhostState>({
  ...handlers,
  initialState: () => ({ name: '', args: [], own: undefined }),
  onStart(process) {
    const at = process.args.findIndex((arg, i) => !arg.startsWith('-') && !/^--?v$/.test(process.args[i - 1] ?? ''));
    const name = process.args[at] ?? '';
    const program = subcommands.get(name);
    if (program === undefined) return refuse(process, name);
    Object.assign(process.state, { name, args: process.args.filter((_, i) => i !== at), own: program.initialState() });
    delegate('onStart', process);
  },
  onSignal(process, signal) {
    // Go's runtime raises the signal again, which the first process of a container ignores, and then exits with 2.
    if (subcommands.get(process.state.name)?.onSignal === undefined) process.exit(process.isFirstProcess ? 2 : 143);
    else delegate('onSignal', process, signal);
  },
  memoryBytes: (process) => Number(delegate('memoryBytes', process) ?? 0),
});

function refuse(process: Process, name: string): void {
  const isHelp = name === '' || name === 'help';
  if (isHelp)
    process.log(`Usage:\n  app [command]\n\nAvailable Commands:\n  ${[...subcommands.keys()].sort().join('\n  ')}`);
  else if (realSubcommands.includes(name)) {
    process.notSimulated(`agnhost ${name}`);
    process.log(`Error: Troupe does not simulate agnhost ${name}`, 'stderr');
  } else process.log(`Error: unknown command "${name}" for "app"\nRun 'app --help' for usage.`, 'stderr');
  process.exit(isHelp ? 0 : 1);
}
