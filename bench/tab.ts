/** The cluster of a browser tab: the worker of `troupe generate site`, played in this process. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtFolder } from '../page/server/page-files.ts';
import { shippedExperiments } from '../page/site/shipped-list.ts';
import type { FromTabWorker, ToTabWorker } from '../page/tab/tab-messages.ts';
import type { Figures } from './shared/measure.ts';

/** What the worker finds in a browser. */
interface Surroundings {
  postMessage(message: FromTabWorker): void;
  onmessage: (event: { readonly data: ToTabWorker }) => void;
}

/** Plays the guestbook as fast as it goes. Returns the processor time until its first pod, with the start of the worker. */
export async function measureTab(): Promise<Figures> {
  const scope = globalThis as unknown as Surroundings;
  const { stories, files } = shippedExperiments();
  const { name, text } = stories.find((one) => one.name === 'guestbook') as (typeof stories)[number];
  const startUs = cpuUs();
  let firstPodUs = 0;
  const ended = new Promise<number>((resolve) => {
    scope.postMessage = (message) => {
      const hasPod = message.is === 'changes' && message.changes.some(({ pods = [] }) => pods.length > 0);
      if (hasPod && firstPodUs === 0) firstPodUs = cpuUs() - startUs;
      if (message.is === 'outcome') resolve(message.outcome.virtualMs / 1000);
    };
  });
  const program = readFileSync(join(builtFolder, '..', 'site', 'cluster.js'));
  await import(`data:text/javascript;base64,${program.toString('base64')}`);
  scope.onmessage({ data: { do: 'play', story: { name: `${name}.yaml`, text, files }, speed: 'max' } });
  const speed = (await ended) / ((cpuUs() - startUs) / 1e6);
  // The cluster would live on, and this process with it.
  scope.onmessage({ data: { do: 'request', id: 1, request: { do: 'pause' } } });
  return { firstPodSeconds: firstPodUs / 1e6, speed };
}

function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
