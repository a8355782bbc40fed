/** What the start page offers to do to its cluster. Each is one click, and then the page shows what comes of it. */

import { showEpisode } from '../diagram/diagram-state.ts';
import { narrowPage } from '../element-size.ts';
import { busiestNode } from '../first-minute/first-steps.ts';
import { togglePart } from '../page-parts.tsx';
import { nowMs, playhead, request, select, snapshotVersion, track } from '../viewer.ts';
import { leaveStart } from './start-state.ts';

/** Something to do to the cluster of `experiments/shop.yaml`. */
export interface StartAction {
  readonly title: string;
  /** What the viewer can find out by it. */
  readonly question: string;
  readonly act: () => Promise<unknown>;
}

/** All of them. */
export const startActions: readonly StartAction[] = [
  {
    title: 'Cut a machine’s power',
    question: 'It is serving clients. How long until the cluster notices?',
    act: () => {
      const name = busiestNode(playhead.snapshot, nowMs.value) ?? 'node-1';
      // On a phone the node's panel would hide what becomes of the cluster.
      if (!narrowPage.matches) select({ is: 'node', name });
      return inject({ kind: 'crash', whom: name });
    },
  },
  {
    title: 'Stop two of three etcd members',
    question: 'Now the cluster cannot write anything. Can clients still buy?',
    act: () => Promise.all(['0', '1'].map((member) => inject({ kind: 'pause', whom: `master.etcd.${member}` }))),
  },
  {
    title: 'Roll out a version that crashes',
    question: 'Does it take the whole shop down?',
    act: async () => {
      const { enter } = await import('../terminal/terminal-session.ts');
      togglePart('Terminal', true);
      enter('kubectl set image deployment/shop shop=registry.example/shop:3');
    },
  },
  {
    title: 'What happens when you delete a pod?',
    question: 'See who does what, step by step.',
    act: deletePod,
  },
];

async function deletePod(): Promise<void> {
  const { enter } = await import('../terminal/terminal-session.ts');
  const pod = [...playhead.snapshot.pods.values()].find(({ name }) => name.startsWith('shop-'));
  if (pod === undefined) return;
  const command = `kubectl delete pod/${pod.name}`;
  enter(`${command} --wait=false`);
  // The episode can be found once the cluster has got the command.
  const stop = snapshotVersion.subscribe(() => {
    if (playhead.snapshot.pods.get(pod.id)?.health === pod.health) return;
    stop();
    showEpisode(track.endMs, command);
  });
}

/**
 * Does it, and shows the whole page. Faults show their effects within a minute, which ten times as fast is short. The time
 * bar says how fast it is.
 */
export async function perform({ act }: StartAction): Promise<void> {
  leaveStart();
  await act();
  await request({ do: 'speed', speed: 10 });
}

/** Breaks something until the viewer ends it. */
function inject(fault: object): Promise<unknown> {
  return request({ do: 'fault', command: { fault, by: 'the page', isForever: true } });
}
