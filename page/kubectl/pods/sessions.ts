/** `kubectl exec` and `kubectl attach`: a session with a container. */

import { booleanFlag, durationFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, ServerError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { Invocation } from '../invocation.ts';
import type { ContainerSession } from '../kubectl-context.ts';
import { defineVerb } from '../verb.ts';
import { containersOf, defaultContainer } from './pod-containers.ts';
import { findPods } from './workload-pods.ts';

const sessionFlags = {
  container: textFlag('c'),
  stdin: booleanFlag('i'),
  tty: booleanFlag('t'),
  quiet: booleanFlag('q'),
  'pod-running-timeout': durationFlag(60_000),
};

type Call = Invocation<typeof sessionFlags>;

export const exec = defineVerb({
  name: 'exec',
  usage: '(POD | TYPE/NAME) [-c CONTAINER] [flags] -- COMMAND [args...]',
  summary: 'Execute a command in a container.',
  examples: ['kubectl exec web-0 -- date', 'kubectl exec -it deploy/web -c web -- sh'],
  flags: sessionFlags,
  completes: 'pods',
  async run(call) {
    const { args, dashAt, path, flags } = call;
    if (dashAt === undefined && args.length > 1)
      throw new CommandError(
        `exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead\nSee '${path} -h' for help and examples`,
      );
    if (args.length === 0 || dashAt === 0) throw new CommandError('pod, type/name or --filename must be specified');
    const command = dashAt === undefined ? [] : args.slice(dashAt);
    if (command.length === 0) throw new CommandError('you must specify at least one command for the container');
    const pod = await runningPod(call, args[0]!, 'exec into');
    const container = flags.container || defaultContainer(pod, warner(call)).name;
    await runSession(call, pod, 'exec', { container, hasInput: flags.stdin, isTerminal: flags.tty, command });
  },
});

export const attach = defineVerb({
  name: 'attach',
  usage: '(POD | TYPE/NAME) -c CONTAINER',
  summary: 'Attach to a running container.',
  examples: ['kubectl attach web-0', 'kubectl attach web-0 -c web -i -t'],
  flags: sessionFlags,
  completes: 'pods',
  async run(call) {
    const { args, flags } = call;
    if (args.length === 0) throw new CommandError('at least 1 argument is required for attach');
    if (args.length > 2)
      throw new CommandError(
        `expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw ${args.length}: [${args.join(' ')}]`,
      );
    const pod = await runningPod(call, args.join('/'), 'attach');
    const named = containersOf(pod).find(({ name }) => name === flags.container);
    if (flags.container !== '' && named === undefined)
      throw new CommandError(
        `cannot attach to the container: container ${flags.container} not found in pod ${pod.metadata.name}`,
      );
    const { name, tty = false } = named ?? defaultContainer(pod, warner(call));
    if (flags.tty && !tty) warner(call)(`error: Unable to use a TTY - container ${name} did not allocate one`);
    warner(call)("If you don't see a command prompt, try pressing enter.");
    await runSession(call, pod, 'attach', { container: name, hasInput: flags.stdin, isTerminal: tty, command: [] });
  },
});

function warner(call: Call): (line: string) => void {
  return (line) => (call.flags.quiet ? undefined : call.warn(line));
}

/** Finds the pod of a session. @throws CommandError if it has ended */
async function runningPod(call: Call, resource: string, action: string): Promise<Pod> {
  const [pod] = await findPods(call, resource, 'session', call.flags['pod-running-timeout']);
  const phase = pod!.status?.phase;
  if (phase !== 'Succeeded' && phase !== 'Failed') return pod!;
  throw new CommandError(`cannot ${action} a container in a completed pod; current phase is ${phase}`);
}

/** What runs in a session. */
export interface SessionRequest {
  readonly container: string;
  /** Whether what is typed or piped into the command goes to the container. */
  readonly hasInput: boolean;
  readonly isTerminal: boolean;
  readonly command: readonly string[];
}

/** Runs a session until it ends. @throws CommandError with the exit code of its command */
export async function runSession(
  call: Invocation,
  { metadata }: Pod,
  subresource: 'exec' | 'attach',
  { container, hasInput, isTerminal, command }: SessionRequest,
): Promise<void> {
  const hasTerminal = isTerminal && hasInput && call.stdin === undefined;
  const query = new URLSearchParams({ container });
  for (const word of command) query.append('command', word);
  query.set('stdin', String(hasInput));
  query.set('stdout', 'true');
  query.set('stderr', String(!hasTerminal));
  query.set('tty', String(hasTerminal));
  const url = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/${subresource}?${query}`;
  const session = call.session.context.openSession(url, (text, stream) => call.terminal.write(text, stream));
  const stop = () => session.close();
  call.signal.addEventListener('abort', stop, { once: true });
  if (hasInput) void sendInput(call, session, !hasTerminal);
  const { status, isRefused } = await session.ended;
  call.signal.removeEventListener('abort', stop);
  call.throwIfInterrupted();
  if (status.status === 'Success') return;
  if (isRefused) throw new ServerError(status);
  const code = status.details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (code === undefined) throw new CommandError(status.message ?? 'error stream protocol error: unknown error');
  call.warn(`command terminated with exit code ${code}`);
  throw new CommandError('', Number(code));
}

/** Sends what was piped into the command, or else what the user types; a container's terminal shows that itself. */
async function sendInput(call: Invocation, session: ContainerSession, showsInput: boolean): Promise<void> {
  if (call.stdin !== undefined) session.writeInput(call.stdin);
  else {
    for await (const text of call.terminal.input) {
      if (showsInput) call.write(text);
      session.writeInput(text);
    }
  }
  session.closeInput();
}
