/** Gives a host the images of a story: its registry serves them, and its nodes pull them anew, as in a new cluster. */

import type { HollowState } from '../../../actors/node/hollow/state.ts';
import type { ImagesRemove } from '../../../actors/node/runtime/image-list.ts';
import type { RuntimeState } from '../../../actors/node/runtime/state.ts';
import type { RegistryInput } from '../../../actors/outside/registry/actor.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { externalMachine } from '../../../cluster/cluster-part.ts';
import type { RegistryImage } from '../../../protocol/container-program.ts';
import { deepEqual } from '../../../protocol/deep-equal.ts';
import { isHollow } from '../../../protocol/hollow-nodes.ts';
import { nodeAddress } from '../../../protocol/subjects.ts';
import type { HostDescription } from '../story-protocol.ts';

/** Returns the images of each running container runtime, and those of them that its containers use. */
function imagesByRuntime({ engine, spec, nodes }: Cluster) {
  const runtimes = nodes.map(({ name }) => nodeAddress(spec.name, name, 'runtime'));
  return runtimes
    .filter((address) => engine.summarizeActor(address)?.kind === 'container-runtime')
    .map((address) => {
      const { images, containers, input } = engine.selfOf(address).state as RuntimeState;
      const running = [...containers.values()].filter(({ record }) => record.status.state !== 'exited');
      const ids = new Set(running.map(({ record }) => record.status.imageId));
      const all = [...images.values()].filter(({ image }) => image !== input.config['pod-sandbox-image']);
      return {
        address,
        used: all.filter(({ imageId }) => ids.has(imageId)),
        unused: all.filter(({ imageId }) => !ids.has(imageId)),
      };
    });
}

/** Returns the images that containers on this host use. */
export function imagesInUse(cluster: Cluster): HostDescription['images'] {
  return imagesByRuntime(cluster).flatMap(({ used }) => used.map(({ image, workload }) => ({ image, workload })));
}

/** Makes the registry serve these images, and removes unused ones from the nodes. Returns a function that ends it. */
export function useImages(cluster: Cluster, images: readonly RegistryImage[]): () => void {
  const { engine } = cluster;
  const registry = cluster.hostActorAddress('registry');
  const before = engine.inputOf(registry) as RegistryInput;
  const serve = (input: RegistryInput) => {
    if (deepEqual(input, engine.inputOf(registry))) return;
    engine.stop(registry);
    engine.spawn(registry, 'registry', input, { machine: externalMachine });
  };
  serve({ ...before, images });
  for (const { address, unused } of imagesByRuntime(cluster)) {
    const ids = unused.map(({ imageId }) => imageId);
    if (ids.length > 0) engine.inject<ImagesRemove>(address, 'images.remove', { ids });
  }
  removeHollowImages(cluster);
  return () => serve(before);
}

function removeHollowImages({ engine, spec, nodes }: Cluster): void {
  for (const { name } of nodes.filter(isHollow)) {
    const address = nodeAddress(spec.name, name, 'kubelet');
    const images = engine.processOf(address) === '' ? undefined : (engine.selfOf(address).state as HollowState).images;
    const ids = [...(images?.values() ?? [])].flatMap(({ pulled }) => pulled?.imageId ?? []);
    if (ids.length > 0) engine.inject<ImagesRemove>(address, 'images.remove', { ids });
  }
}
