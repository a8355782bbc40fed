/** Starts a command in a container as runc does: with its user, its variables and its folder, and pipes for its streams. */

import { notFoundError } from '../../../actors/programs/start-errors.ts';
import { CallFailure } from '../../../kernel/calls/errors.ts';
import { openInode } from '../../../kernel/files/disk-files.ts';
import { readWrite } from '../../../kernel/files/open-flags.ts';
import { containerUser } from '../../../kernel/files/users.ts';
import { workingDirectory } from '../../../kernel/kernel.ts';
import { makePipe } from '../../../kernel/pipes.ts';
import { initialCredentials } from '../../../kernel/processes/credentials.ts';
import { endProcess } from '../../../kernel/processes/life-cycle.ts';
import { execute } from '../../../kernel/processes/loader.ts';
import type { ProcessKernel } from '../../../kernel/processes/process-kernel.ts';
import { addProcess } from '../../../kernel/processes/process-table.ts';
import { makeTerminal } from '../../../kernel/terminals/terminals.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { LinuxImage } from '../images/linux-image.ts';
import type { Command, LinuxProcess } from './state.ts';

const usualPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Returns the container's own command: its `command` and `args`, with the defaults of its image. */
export function mainArgv({ input: { config }, workload }: LinuxProcess): string[] {
  const { command = [], args = [] } = config;
  if (command.length > 0) return [...command, ...args];
  return [...(workload.entrypoint ?? []), ...(args.length > 0 ? args : (workload.cmd ?? []))];
}

/** The capabilities that root has in a container. */
const boundingSetOf = memoizeByObject(
  ({ config, workload }: ContainerInput) =>
    containerUser({ ...config, security: { ...config.security, runAsUser: 0 } }, workload).capabilities,
);

/** Gives a command its process. Returns runc's words for why that cannot start, if it cannot. */
export function startCommand(
  k: ProcessKernel,
  host: LinuxProcess,
  image: LinuxImage,
  command: Command,
): string | undefined {
  const { input, hostname } = host;
  const user = containerUser(input.config, input.workload);
  const variables = {
    PATH: usualPath,
    HOSTNAME: hostname,
    ...(command.hasTerminal && { TERM: 'xterm' }),
    HOME: user.home,
    ...image.env,
    ...input.config.env,
  };
  const process = addProcess(k.table, initialCredentials(user, boundingSetOf(input)));
  command.process = process;
  k.process = process;
  if (command.hasTerminal) openTerminal(k, command);
  else openStreams(k, command);
  const [name] = command.argv;
  let error = name === undefined ? 'no command specified' : undefined;
  const attempt = (work: () => void, describe: (words: string) => string) => {
    try {
      if (error === undefined) work();
    } catch (failure) {
      if (!(failure instanceof CallFailure)) throw failure;
      error = describe(failure.error.toLowerCase());
    }
  };
  const directory = input.config.workingDir || image.workingDir || '/';
  attempt(
    () => Object.assign(process, { directory: k.tree.find(`${directory}/`).path }),
    (words) => `chdir to cwd ("${directory}") set in config.json failed: ${words}`,
  );
  const path = name === undefined ? undefined : lookUp(k, name, variables.PATH);
  if (path === undefined) error ??= notFoundError(name ?? '');
  const env = Object.entries(variables).map(([variable, value]) => `${variable}=${value}`);
  attempt(
    () => execute(k, { path: path as string, argv: command.argv, env }),
    (words) => `exec: "${name}": ${words}`,
  );
  if (error !== undefined) endProcess(k, process, 128 << 8);
  return error;
}

function openTerminal(k: ProcessKernel, command: Command): void {
  const [master, slave] = makeTerminal(k.tree, k.state.terminals, k.process.pid);
  for (let fd = 0; fd < 3; fd++) k.add(slave);
  // One for the output, and one for the input, whose end does not hang up.
  master.references += 2;
  command.outputs.push({ stream: 'stdout', end: master });
  command.input.end = master;
}

function openStreams(k: ProcessKernel, command: Command): void {
  const pipe = () => makePipe(++k.state.files.inodeCount, 0);
  if (command.input.isOpen) {
    const [reader, writer] = pipe();
    k.add(reader);
    writer.references++;
    command.input.end = writer;
  } else k.add(openInode(k.tree.find('/dev/null'), readWrite));
  for (const stream of ['stdout', 'stderr'] as const) {
    const [end, writer] = pipe();
    k.add(writer);
    end.references++;
    command.outputs.push({ stream, end });
  }
}

/** As Go's `exec.LookPath`. */
function lookUp(k: ProcessKernel, name: string, searchPath: string): string | undefined {
  const { system } = k.tree;
  const inodeAt = (given: string) => {
    const { inode, path } = system.find(k.resolve(workingDirectory, given));
    if (inode === undefined) system.store.realImage?.noteMissing?.(path);
    return inode;
  };
  if (name.includes('/')) return inodeAt(name) && name;
  const paths = searchPath.split(':').map((folder) => `${folder || '.'}/${name}`);
  return paths.find((path) => inodeAt(path)?.type === 'file' && (inodeAt(path)?.mode ?? 0) & 0o111);
}
