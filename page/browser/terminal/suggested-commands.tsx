/** Commands to try, where nothing has been typed yet. They fit the cluster on the stage. */

import { playedStory } from '../share/played-story.ts';
import { playhead, snapshotVersion } from '../viewer.ts';

/** Draws the commands. A click runs one. */
export function SuggestedCommands({ run }: { run(command: string): void }) {
  snapshotVersion.value;
  return (
    <ul class="suggested" aria-label="Commands to try">
      {suggestedCommands().map(([command, about]) => (
        <li key={command}>
          <button type="button" onClick={() => run(command)}>
            <code>{command}</code> <small>{about}</small>
          </button>
        </li>
      ))}
    </ul>
  );
}

/** Finds an image that the registry of a story does not have. */
const missingImage = /image: (\S+)\s+failure: not-found/;

/** Returns commands with what each shows or does: looking first, then changing. */
function suggestedCommands(): (readonly [command: string, about: string])[] {
  const { nodes, pods } = playhead.snapshot;
  const all = [...pods.values()];
  const pod = all.find(({ health }) => health !== 'ready' && health !== 'completed') ?? all[0];
  const [, missing] = missingImage.exec(playedStory.value?.text ?? '') ?? [];
  const node = [...nodes.values()].findLast(({ status }) => status === 'Ready');
  return [
    ['kubectl get nodes', 'all machines'],
    ['kubectl get pods -o wide', 'where everything runs'],
    ...(pod === undefined ? [] : [[`kubectl describe pod ${pod.name}`, 'what happened to it'] as const]),
    ['kubectl create deployment web --image=nginx --replicas=3', 'three new pods'],
    ...(missing === undefined
      ? []
      : [[`kubectl create deployment oops --image=${missing}`, 'a missing image'] as const]),
    ...(node === undefined ? [] : [[`kubectl drain ${node.name} --ignore-daemonsets`, 'its pods move'] as const]),
    ['kubectl get events --watch', 'until Ctrl-C'],
  ];
}
