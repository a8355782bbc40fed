/** The steps for starting a live cluster, or the part of it on one host; each step prints what it does. */

import { hookEventsOf, isReleaseHook } from '../../cluster/manifests/helm-release.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { DiskFolder } from '../../engine/disk/folder.ts';
import type { ClusterClient } from '../../gateway/cluster/cluster-client.ts';
import { ApplyError, applyObject } from '../../gateway/live/apply-manifest.ts';
import type { LiveGateway } from '../../gateway/live/live-gateway.ts';
import { nodesReady } from '../../gateway/live/readiness.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { CommandOutput } from '../shared/command-log.ts';

/** Receives the messages of a start. */
export interface StartUpOutput extends CommandOutput {
  /** Called once, when the cluster or the host is ready. */
  ready(): void;
  /** Called just before `ready`, with what other programs need. */
  describe?(cluster: ReadyCluster): void;
}

/** What programs need of a cluster that is ready: `troupe up --json` prints it. */
export interface ReadyCluster {
  /** The address of the API server; absent on a host without one. */
  readonly url?: string;
  /** The addresses of single API servers, if they have ports of their own. */
  readonly servers?: readonly string[];
  readonly kubeconfig?: string;
  /** The address of the live page, if one is served. */
  readonly page?: string;
  readonly seed?: number | string;
  readonly nodes?: number;
  readonly speed?: number | 'max';
  readonly version?: string;
  /** With `--serve-nats`: the command that adds a machine. */
  readonly join?: string;
  /** The same for a control machine, while one is missing. */
  readonly joinControl?: string;
  /** The process. SIGINT ends it. */
  readonly pid: number;
}

/** ms of real time between two lines about ready nodes. */
const progressIntervalMs = 500;
// The limits for a measured sync, in ms. Less means a disk with a write cache, more a disk that was busy just then.
const leastSyncMs = 1;
const mostSyncMs = 25;

/**
 * Checks the disks of the etcd members, and warns of damaged ones.
 *
 * @throws InputError if so many are damaged that etcd cannot serve
 */
export function checkDisks(disks: Iterable<DiskFolder>, members: number, { warn }: StartUpOutput): void {
  const damaged = [...disks].map((disk) => disk.damaged()).filter((found) => found.length > 0);
  const mistakes = damaged.map(([first]) => ({
    file: first?.path ?? '',
    what: `is damaged: record ${first?.place} of "${first?.file}" has decayed`,
    fix: 'restore the folder from a backup',
  }));
  if (damaged.length * 2 >= members && damaged.length > 0) throw new InputError(mistakes);
  for (const { file, what } of mistakes) warn(`${file} ${what}; that etcd member will not serve`);
}

/** Returns the duration of a sync for the run, in ms. It is rounded to tenths, so that the next start gets the same. */
export function measureSyncMs(folder: { measureSync(): number }): number {
  return Math.min(Math.max(Math.ceil(folder.measureSync() * 10) / 10, leastSyncMs), mostSyncMs);
}

/** Opens the API gateway and returns its URL. @throws InputError if the address or port cannot be used */
export async function openGateway(
  front: Pick<LiveGateway, 'open'>,
  port: number,
  address?: string,
  shown?: string,
): Promise<string> {
  try {
    return await front.open(port, address, shown);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'EADDRNOTAVAIL') {
      const fix = 'name an address of this machine, or 0.0.0.0 for all of them';
      throw new InputError([{ file: `--listen ${address}`, what: 'is not an address of this machine', fix }]);
    }
    const what = code === 'EADDRINUSE' ? 'is in use by another process' : `cannot be listened on: ${message}`;
    throw new InputError([{ file: `port ${port}`, what, fix: 'name another one, or --port 0 for any free port' }]);
  }
}

/** Waits until nodes are Ready, and prints the progress; `onReady` receives the number of ready nodes each time. */
export async function waitForNodes(
  { link, apiserver, names }: { link: ClusterClient; apiserver: string; names: readonly string[] },
  { print }: StartUpOutput,
  signal: AbortSignal,
  onReady: (ready: number) => void,
): Promise<void> {
  const began = performance.now();
  const seconds = () => `${((performance.now() - began) / 1000).toFixed(1)} s`;
  let reportedAt = Number.NEGATIVE_INFINITY;
  let reported = -1;
  const onProgress = (ready: number) => {
    onReady(ready);
    const isLast = ready === names.length;
    // A start of ten minutes should not print 600 lines.
    const intervalMs = Math.max(progressIntervalMs, (reportedAt - began) / 5);
    if (!isLast && (ready === reported || performance.now() - reportedAt < intervalMs)) return;
    reported = ready;
    reportedAt = performance.now();
    print(`nodes ready ${ready}/${names.length}${isLast ? `  after ${seconds()}` : ''}`);
  };
  await nodesReady(link, apiserver, names, { onProgress, signal });
}

/** Applies manifests one after the other, and warns of each one that is refused. */
export async function applyAll(
  { link, apiserver }: { link: ClusterClient; apiserver: string },
  manifests: readonly Manifest[],
  { print, warn }: StartUpOutput,
): Promise<void> {
  if (manifests.some(({ object }) => isReleaseHook(object)))
    warn('--apply does not wait for the hooks of a chart, and deletes none; for that, use helm install');
  for (const { object, kind } of manifests) {
    if (isReleaseHook(object) && !hookEventsOf(object).some((event) => event.endsWith('-install'))) continue;
    const name = `${kind.singular}${kind.group === '' ? '' : `.${kind.group}`}/${object.metadata.name}`;
    try {
      print(`${name} ${await applyObject(link, apiserver, object, kind)}`);
    } catch (error) {
      if (!(error instanceof ApplyError)) throw error;
      warn(`${name} was refused: ${error.message}`);
    }
  }
}

/** Prints how to use the cluster with kubectl. */
export function printUsageHint(server: string, kubeconfig: string, ending: string, { advise }: StartUpOutput): void {
  advise('');
  advise(`The API server is at ${server}. To use it:`);
  advise('');
  advise(`  export KUBECONFIG=${shellQuote(kubeconfig)}`);
  advise('  kubectl get nodes');
  advise('');
  advise(ending);
}

/** Resolves when the signal fires. */
export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Formats a number of things: `1 node`, `3 nodes`. */
export function formatCount(number: number, word: string): string {
  return `${number} ${word}${number === 1 ? '' : 's'}`;
}
