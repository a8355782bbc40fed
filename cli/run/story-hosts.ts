/** Connects `troupe run` to the live cluster that its options choose: a process on this machine, or hosts on NATS. */

import { liveHosts, readCluster } from '../../deploy/hosts/cluster-admin.ts';
import { requestControl } from '../../deploy/live/control.ts';
import { connectNats } from '../../engine/nats/nats-client.ts';
import { localHost } from '../../faults/make-inventory.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import type { StoryHosts } from '../../story/live/play-live.ts';
import { decodeAnswer, encodeRequest, storiesSubject } from '../../story/live/story-service.ts';
import { findRun, findRuns, noRunMessage } from '../live/find-runs.ts';
import { chooseCluster } from '../nats/find-cluster.ts';
import { isOnServedNats, operatorNatsOptions } from '../nats/operator-options.ts';
import { type ClusterArgs, isOverNats } from '../nats/reach-cluster.ts';

const command = 'troupe run';
/** How long a host may be silent before it counts as lost. The lease is longer. */
const silenceMsMax = 8_000;
/** The timeout of each attempt to reach it. */
const tryMs = 2_000;
/** The timeout of the question whether a lost host is back. The others wait meanwhile. */
const probeMs = 200;

/** The hosts of a cluster; `close` disconnects from them. */
export interface ConnectedHosts extends StoryHosts {
  readonly isOnNats: boolean;
  close(): Promise<void>;
}

/** Connects to the hosts. @throws InputError if there is no cluster; NatsConnectionError, HostsError */
export function connectStoryHosts(args: ClusterArgs, signal: AbortSignal): Promise<ConnectedHosts> {
  return isOverNats(args) ? connectOverNats(args, signal) : connectLocally(args, signal);
}

async function connectLocally(args: ClusterArgs, signal: AbortSignal): Promise<ConnectedHosts> {
  const run = findRun(args, command);
  if (run === undefined) {
    const fix = 'start one with troupe up --config STORY, or pass the NATS servers with --nats URL';
    throw new InputError([{ file: command, what: noRunMessage(args), fix }]);
  }
  if (run.foundedAt !== undefined) {
    const first = findRuns(args).find(({ foundedAt, servedNats }) => foundedAt === run.foundedAt && servedNats);
    if (first !== undefined) return connectOverNats({ 'data-dir': first.dataDir }, signal);
    if (isOnServedNats(run)) return connectOverNats({ ...args, nats: run.natsServer }, signal);
    const fix = 'pass its NATS servers with --nats URL';
    throw new InputError([{ file: command, what: 'the cluster on this machine has several hosts', fix }]);
  }
  return {
    names: [localHost],
    partBytes: 4_000_000,
    isOnNats: false,
    request: async (_host, bytes) =>
      decodeAnswer(await requestControl(run.control, encodeRequest(bytes), silenceMsMax)),
    close: async () => {},
  };
}

async function connectOverNats(args: ClusterArgs, signal: AbortSignal): Promise<ConnectedHosts> {
  const options = operatorNatsOptions(args, command);
  const cluster = await chooseCluster(args, options, signal);
  const link = await connectNats({ ...options, signal, connectTimeoutMs: 5_000 });
  const { nats } = link;
  const request = async (host: string, bytes: Uint8Array, isProbe: boolean) => {
    const text = JSON.stringify(encodeRequest(bytes));
    const ask = (timeout: number) =>
      nats.request(storiesSubject(cluster, host), text, { timeout }).catch(() => undefined);
    if (isProbe) return decodeAnswer((await ask(probeMs))?.json());
    for (const untilMs = performance.now() + silenceMsMax; performance.now() < untilMs;) {
      const answer = await ask(Math.min(tryMs, Math.max(1, untilMs - performance.now())));
      if (answer !== undefined) return decodeAnswer(answer.json());
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    return undefined;
  };
  try {
    const document = await readCluster(nats, cluster);
    const names = [...(await liveHosts(nats, document))].sort();
    if (names.length === 0)
      throw new InputError([{ file: `cluster ${cluster}`, what: 'has no running host', fix: 'start its hosts again' }]);
    // Base64 makes an answer a third larger.
    const partBytes = Math.floor((document.payloadMax ?? nats.info?.max_payload ?? 65_536) * 0.7);
    return { names, partBytes, isOnNats: true, request, close: () => link.close() };
  } catch (error) {
    await link.close();
    throw error;
  }
}
