/** Which actors are processes of users' code, and what the search has to know of each. */

import type { Engine } from '../../../engine/engine.ts';
import { hasRealImage, unchangedProgramOf } from '../../../protocol/container-program.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { nodeOf, podOf, unescapeToken } from '../../../protocol/subjects.ts';
import type { AddonComponent } from '../../../runtimes/modules/addon-module.ts';
import type { UserProcess } from './user-process.ts';

/** Returns what a container of a pod is; undefined for any other actor. */
export function containerAt(
  engine: Engine,
  address: string,
): Pick<UserProcess, 'target' | 'workload' | 'node' | 'pod' | 'runs' | 'claims' | 'lacksPings'> | undefined {
  const worker = podOf(address);
  const [, , , , , kind, token = '', ...below] = address.split('.');
  if (worker === undefined || kind !== 'container' || below.length > 0) return undefined;
  // A container outlives its kubelet, whose worker has the pod.
  if (engine.summarizeActor(worker) === undefined) return undefined;
  const { pod } = engine.selfOf(worker).state as { pod: Pod };
  const { name, namespace = 'default', labels = {} } = pod.metadata;
  const container = unescapeToken(token);
  const spec = pod.spec.containers.find((one) => one.name === container);
  if (spec === undefined) return undefined;
  const { workload = {} } = engine.inputOf(address) as ContainerInput;
  const { clients, program } = workload;
  return {
    target: { pod: namespace === 'default' ? name : `${namespace}/pod/${name}`, container },
    workload: `${namespace}/${ownerOf(pod)}`,
    node: nodeOf(address),
    pod: { labels, isRestarted: pod.spec.restartPolicy !== 'Never', hasReadinessProbe: 'readinessProbe' in spec },
    claims: ownClaimsOf(pod),
    ...(hasRealImage(workload) && { lacksPings: true, hasRealImage: true }),
    runs: clients
      ? 'clients'
      : unchangedProgramOf(workload)
        ? 'unchanged'
        : program === undefined
          ? undefined
          : 'typescript',
  };
}

/** Returns what a replica of an add-on is; undefined for any other actor. */
export function replicaAt(
  components: readonly AddonComponent[],
  address: string,
): Pick<UserProcess, 'target' | 'workload' | 'node'> | undefined {
  const [, place, third, fourth, ...below] = address.split('.');
  if (below.length > 0) return undefined;
  const [on, token] = place === 'node' ? ['nodes', fourth] : place === 'master' ? ['control-plane', third] : [];
  const component = components.find((one) => one.on === on && one.token === token)?.name;
  const node = nodeOf(address);
  if (component === undefined) return undefined;
  return { target: { component, ...(node ? { node } : { replica: Number(fourth) }) }, workload: component, node };
}

/** The name of a claim that a StatefulSet has made for a pod ends with that of the pod. */
function ownClaimsOf(pod: Pod): string[] {
  const { name, namespace = 'default' } = pod.metadata;
  const volumes = controllerOf(pod)?.kind === 'StatefulSet' ? (pod.spec.volumes ?? []) : [];
  const own = volumes.filter((one) => one.persistentVolumeClaim?.claimName === `${one.name}-${name}`);
  return own.map((one) => `${namespace}/persistentvolumeclaim/${one.name}-${name}`);
}

/** Returns `KIND/NAME` of a pod's controller. The ReplicaSet of a Deployment has the hash of its template in its name. */
function ownerOf(pod: Pod): string {
  const { kind, name } = controllerOf(pod) ?? { kind: 'Pod', name: pod.metadata.name };
  const hash = pod.metadata.labels?.['pod-template-hash'];
  const isOfDeployment = kind === 'ReplicaSet' && hash !== undefined && name.endsWith(`-${hash}`);
  return isOfDeployment ? `deployment/${name.slice(0, -hash.length - 1)}` : `${kind.toLowerCase()}/${name}`;
}
