/**
 * Faults over NATS: each host answers requests on `<cluster>.host.<host>.faults`, in JSON.
 *
 *   nats request c.host.a.faults '{"do":"faults"}'
 *   nats request c.host.a.faults '{"do":"fault","command":{"fault":{"kind":"cut","a":"node-3","b":"*"},"forMs":60000}}'
 *   nats request c.host.a.faults '{"do":"heal","all":true}'
 *
 * A lasting fault concerns the whole cluster, so hosts share what they know. A host that joins, or was away, asks the
 * others which faults are in force and which have ended. Each host also asks one of the others from time to time. NATS
 * stores nothing of this: a fault is in force as long as a host has it. A command or an end that did not reach a host
 * comes to it from the next one.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { NatsConnection } from 'nats';
import { askAllHosts, type FaultClient } from '../../faults/commands/fault-client.ts';
import type { FaultAnswer, FaultRequest } from '../../faults/commands/fault-requests.ts';
import type { HostFaults } from '../../faults/commands/host-faults.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import { hostAddress } from '../../protocol/subjects.ts';
import { serveJson } from '../nats/json-service.ts';

/** Timeout for the answer of a host, in ms. */
const answerTimeoutMs = 2_000;
/** How often a host is told of a fault until it answers. It carries a command out once, however often it comes. */
const commandTries = 3;
/** Pause in ms after a request that failed at once: NATS may not know yet that a host has just joined. */
const retryPauseMs = 100;
/** How long a command waits for the newest machines, in ms. */
const refreshMaxMs = 500;
/** Interval in ms at which a host asks another one for its faults. */
const catchUpEveryMs = 10_000;

/** Returns the subject on which a host accepts requests about its faults. */
export function faultsSubject(cluster: string, host: string): string {
  return hostAddress(cluster, host, 'faults');
}

/** Returns a fault client for the hosts of a cluster over NATS. `names` returns the hosts that are alive. */
export function natsFaultClient(
  nats: NatsConnection,
  cluster: string,
  names: () => Promise<readonly string[]>,
  timeoutMs = answerTimeoutMs,
): FaultClient {
  return {
    cluster,
    hostNames: names,
    async request(host, request) {
      const tries = request.do === 'fault' && request.command.id !== undefined ? commandTries : 1;
      const subject = faultsSubject(cluster, host);
      const deadline = performance.now() + tries * timeoutMs;
      for (;;) {
        try {
          const answer = await nats.request(subject, JSON.stringify(request), { timeout: timeoutMs });
          return answer.json<FaultAnswer>();
        } catch {
          // No responder, no answer in time, no connection or an unreadable answer: the caller treats all alike.
        }
        // Turns that were taken twice would be missing, and messages wait for them meanwhile.
        if (request.do === 'count' || performance.now() + retryPauseMs >= deadline) return undefined;
        await pause(retryPauseMs);
      }
    },
  };
}

/** The subscription of a host's faults on NATS. */
export interface ServedFaults {
  /** Fetches from the other hosts what this one does not know; needed after joining and after an absence. */
  catchUp(): Promise<void>;
  stop(): void;
}

/**
 * Answers requests for a host's faults, and synchronizes them with those of the other hosts. `names` returns the live
 * hosts.
 *
 * A refused request may name a host that has just joined. It is answered again after `refresh` has updated the hosts.
 * With node groups, whose machines come and go, every command waits for that.
 */
export function serveFaults(
  nats: NatsConnection,
  cluster: string,
  faults: HostFaults,
  names: () => Promise<readonly string[]>,
  refresh: () => Promise<unknown>,
  hasNodeGroups = false,
): ServedFaults {
  const hosts = natsFaultClient(nats, cluster, names);
  const subscription = serveJson(nats, faultsSubject(cluster, faults.host), async (text) => {
    const request = tryParseJson(text);
    if (hasNodeGroups && Object(request).do === 'fault')
      await Promise.race([refresh().catch(() => {}), pause(refreshMaxMs)]);
    const answer = faults.answer(request);
    if (answer.did !== 'refused') return answer;
    // Where the refresh fails, the first answer is sent.
    return refresh().then(
      () => faults.answer(request),
      () => answer,
    );
  });
  let turn = 0;
  const others: FaultClient = {
    ...hosts,
    hostNames: async () => (await hosts.hostNames()).filter((name) => name !== faults.host),
  };
  const nextHost: FaultClient = {
    ...others,
    hostNames: async () => {
      const all = await others.hostNames();
      return all.length === 0 ? [] : [all[turn++ % all.length] as string];
    },
  };
  const timer = setInterval(() => void adoptFrom(nextHost, faults), catchUpEveryMs);
  timer.unref();
  return {
    catchUp: () => adoptFrom(others, faults),
    stop: () => {
      clearInterval(timer);
      subscription.unsubscribe();
    },
  };
}

async function adoptFrom(hosts: FaultClient, faults: HostFaults): Promise<void> {
  const request: FaultRequest = { do: 'faults' };
  // The live hosts are unknown while NATS is away; the next round tries again.
  const hostAnswers = await askAllHosts(hosts, request).catch(() => undefined);
  for (const answer of hostAnswers?.answers ?? [])
    if (answer.did === 'faults') faults.adoptFrom(answer.faults, answer.past);
}
