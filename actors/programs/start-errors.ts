/** The reasons for which runc cannot start a process. */

import { lacksExecuteBit } from '../../kernel/files/mounts.ts';
import { hasRealImage } from '../../protocol/container-program.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import { lacksProgram } from './image-tools.ts';
import { commandOf, findReply, programOf } from './process-plan.ts';
import { findExecutable } from './shell/image-executables.ts';

type Container = Pick<ContainerInput, 'config' | 'workload'>;

/** The least memory with which runc starts a container. */
export const runtimeBytes = 6 * 1024 * 1024;

/** Returns containerd's message for a container that cannot start, or undefined if it can. */
export function findStartError(container: Container): string | undefined {
  const { config, workload } = container;
  // Only the container knows what a real image has.
  const argv = hasRealImage(workload) ? undefined : commandOf(config);
  const hasFile = (path: string) => (config.files?.[path] ?? workload.files?.[path]) !== undefined;
  let reason: string | undefined;
  if ((config.resources.memoryLimitBytes || runtimeBytes) < runtimeBytes)
    reason = 'container init was OOM-killed (memory limit too low?)';
  else if (argv !== undefined && isMissingCommand(container, argv, hasFile))
    reason = `error during container init: ${notFoundError(argv[0] ?? '')}`;
  else if (argv !== undefined && lacksExecuteBit(config, argv[0] ?? ''))
    reason = `error during container init: exec: "${argv[0]}": permission denied`;
  return reason && taskError(reason);
}

/** Returns containerd's message for a reason of runc. */
export function taskError(reason: string): string {
  return (
    'failed to create containerd task: failed to create shim task: OCI runtime create failed: runc create failed: ' +
    `unable to start container process: ${reason}: unknown`
  );
}

/** Returns the same for a further command in a container. Its id has 64 hexadecimal digits. */
export function execError(chance: { random(): number }, reason: string): string {
  const parts = Array.from({ length: 8 }, () => Math.floor(chance.random() * 2 ** 32));
  const id = parts.map((part) => part.toString(16).padStart(8, '0')).join('');
  return (
    `failed to exec in container: failed to start exec "${id}": OCI runtime exec failed: exec failed: ` +
    `unable to start container process: ${reason}: unknown`
  );
}

/** What is a program in no image: an option, a whole command line in one word, or a builtin of the shell. */
const noProgram = /^(-|(cd|exit|export|source|set)$)|\s/;

/** Returns whether a command that no shell runs is known not to exist. */
export function isMissingCommand(
  container: Container,
  argv: readonly string[],
  hasFile: (path: string) => boolean,
): boolean {
  const { config, workload } = container;
  const [name = ''] = argv;
  if (findReply(programOf(config, workload), argv) || findExecutable(workload.executables ?? {}, name, config.env.PATH))
    return false;
  if (noProgram.test(name)) return !hasFile(name);
  if (name.includes('/') ? !name.startsWith('/') : config.env.PATH !== undefined) return false;
  return lacksProgram(container, name, hasFile);
}

/** Returns the error of Go's `exec.LookPath`. */
export function notFoundError(name: string): string {
  const reason = name.includes('/') ? `stat ${name}: no such file or directory` : 'executable file not found in $PATH';
  return `exec: "${name}": ${reason}`;
}
