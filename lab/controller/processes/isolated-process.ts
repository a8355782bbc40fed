/**
 * Starts the process of a trial with a network of its own. Then each copy of a controller can listen on the same port,
 * and none reaches anybody outside. Its processes are its own, too, and end with it.
 */

import { type ChildProcess, fork, spawn, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { InputError } from '../../../protocol/text/input-error.ts';

/**
 * A folder as in a pod, with the account that a controller uses there. It lies on a file system of the process's own, and
 * no other process sees it.
 */
export const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Set in the environment of processes with a network of their own. */
const isolationMark = 'TROUPE_ISOLATED';

/**
 * What the process of a trial has for itself. `network`: its network, its files for a controller's account, and its
 * processes. `processes`: these alone, so that with it all end that it has started.
 */
export type Isolation = 'network' | 'processes' | 'none';

const processes = ['--pid', '--fork', '--kill-child'];
const network = ['--net', '--mount'];
/** The options of `unshare`, the best first: older versions do not know all of them. */
const variants: Readonly<Record<Isolation, readonly (readonly string[])[]>> = {
  network: [[...network, ...processes], network],
  processes: [processes],
  none: [],
};
/** What the process does before it begins. */
const preparations: Readonly<Record<Isolation, string>> = {
  network: 'ip link set lo up && mount -t tmpfs none "$(readlink -f /var/run)"',
  processes: 'true',
  none: 'true',
};
/** Everybody but a superuser needs these, too. */
const asEverybody = ['--user', '--map-root-user'];

const known = new Map<Isolation, readonly string[] | undefined>();

/** Returns the options of `unshare` that work here; undefined without any, as on macOS. */
function findOptions(isolation: Isolation): readonly string[] | undefined {
  if (!known.has(isolation)) {
    const all = variants[isolation].flatMap((one) => [one, [...asEverybody, ...one]]);
    const works = (one: readonly string[]) =>
      spawnSync('unshare', [...one, 'sh', '-c', preparations[isolation]]).status === 0;
    known.set(isolation, all.find(works));
  }
  return known.get(isolation);
}

/** Refuses to run a controller on the network of this machine unasked. @throws InputError */
export function checkIsolation(isolation: Isolation): void {
  if (isolation !== 'network' || findOptions(isolation) !== undefined) return;
  const what =
    'cannot get a network of its own, since unshare or ip does not work here; it could reach real servers with the credentials of your shell';
  const fix = 'add --host-network to accept that, or use Linux with iproute2 and the right to create namespaces';
  throw new InputError([{ file: 'the controller', what, fix }]);
}

/** Returns whether this process has a network of its own. */
export function isIsolated(): boolean {
  return process.env[isolationMark] === 'yes';
}

/** Starts a module as a process that talks to this one. */
export function startTrialProcess(module: URL, isolation: Isolation): ChildProcess {
  const common = { serialization: 'advanced', stdio: ['ignore', 'ignore', 'inherit', 'ipc'] } as const;
  const options = findOptions(isolation);
  if (options === undefined) return fork(module, { ...common, stdio: [...common.stdio] });
  const node = [process.execPath, ...process.execArgv, fileURLToPath(module)];
  const script = `${preparations[isolation]} && exec "$0" "$@"`;
  return spawn('unshare', [...options, 'sh', '-c', script, ...node], {
    ...common,
    stdio: [...common.stdio],
    env: { ...process.env, ...(isolation === 'network' && { [isolationMark]: 'yes' }) },
  });
}
