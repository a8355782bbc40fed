/** Logs what a live cluster does not simulate, while users put objects into it. */

import type { LiveCluster } from '../../deploy/live/live-cluster.ts';
import { nextTurn } from '../../gateway/json/next-turn.ts';
import { kwokGroup } from '../../protocol/kubernetes/kwok.ts';
import { LiveAssumptions } from '../../story/assumptions/live-assumptions.ts';
import type { StartUpOutput } from './start-up.ts';

/** The ms between two looks at the cluster, and the share of the time that they may take in a large one. */
const intervalMs = 3000;
const shareMax = 0.005;

/** Prints and logs each new assumption. Returns a function that ends this. */
export function logAssumptions({ engine, cluster }: LiveCluster, { print, warn }: StartUpOutput): () => void {
  const assumptions = new LiveAssumptions(engine, cluster.spec);
  let isEnded = false;
  const look = async () => {
    let busyMs = 0;
    let startMs = performance.now();
    try {
      const parts = [];
      for (const part of assumptions.readObjects()) {
        parts.push(part);
        busyMs += performance.now() - startMs;
        await nextTurn();
        if (isEnded) return;
        startMs = performance.now();
      }
      for (const { name, text } of assumptions.takeNew(parts.flat())) {
        // Scripts for KWOK start a cluster with --json or --quiet, which print only warnings.
        const say = text.includes(kwokGroup) ? warn : print;
        say(`not simulated: ${text} (${name})`);
      }
    } catch (error) {
      warn(`Troupe can no longer report what it does not simulate: ${(error as Error).message}`);
      return;
    }
    timer = setTimeout(look, Math.max(intervalMs, (busyMs + performance.now() - startMs) / shareMax));
  };
  let timer = setTimeout(look, intervalMs);
  return () => {
    isEnded = true;
    clearTimeout(timer);
  };
}
