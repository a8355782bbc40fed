/** Says which objects of a cluster are not Ready, and why: the first things to look at with `kubectl describe`. */

import type { RestClient } from '../../gateway/live/rest-client.ts';

interface ObjectMeta {
  name: string;
  namespace: string;
}

interface ContainerStatus {
  name: string;
  ready: boolean;
  state: {
    waiting?: { reason: string; message?: string };
    running?: object;
    terminated?: { reason: string; exitCode: number };
  };
}

interface Pod {
  metadata: ObjectMeta;
  status: {
    phase: string;
    conditions?: { type: string; status: string; message?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

interface Service {
  metadata: ObjectMeta;
  spec: { type: string };
  status: { loadBalancer?: { ingress?: unknown[] } };
}

interface Event {
  lastTimestamp?: string | null;
  type: string;
  reason: string;
  message: string;
  involvedObject: { kind: string; name: string };
}

/** How many objects are named. */
const namedMax = 4;

/** Returns a sentence for each object of a namespace that is not Ready, and its last warning. */
export async function findUnready(client: RestClient, namespace: string): Promise<string[]> {
  const list = async <Item>(kind: string) =>
    (await client.get<{ items: Item[] }>(`/api/v1/namespaces/${namespace}/${kind}`)).items;
  const pods = (await list<Pod>('pods')).filter(({ status }) => status.phase !== 'Succeeded');
  const services = (await list<Service>('services')).filter(
    ({ spec, status }) => spec.type === 'LoadBalancer' && !status.loadBalancer?.ingress?.length,
  );
  const [last] = (await list<Event>('events'))
    .filter(({ type }) => type === 'Warning')
    .sort((a, b) => Date.parse(b.lastTimestamp ?? '') - Date.parse(a.lastTimestamp ?? ''));
  return [
    ...pods.flatMap(describePod).slice(0, namedMax),
    ...services.map(({ metadata }) => `the Service ${metadata.name} has no load balancer`),
    ...(last ? [`${last.involvedObject.kind} ${last.involvedObject.name}: ${last.reason}: ${last.message}`] : []),
  ];
}

/** Returns why a pod is not Ready; nothing if it is. */
function describePod({ metadata, status }: Pod): string[] {
  if (status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')) return [];
  const containers = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  const unready = containers.find(({ ready, state }) => !ready && state.waiting?.reason !== 'PodInitializing');
  if (unready !== undefined) return [`${metadata.name}: ${unready.name} ${describeState(unready.state)}`];
  const reason = status.conditions?.find(({ message }) => message !== undefined)?.message;
  return [`${metadata.name} is ${status.phase}${reason === undefined ? '' : `: ${reason}`}`];
}

function describeState({ waiting, terminated }: ContainerStatus['state']): string {
  if (waiting) return `waits: ${waiting.reason} ${waiting.message ?? ''}`.trim();
  if (terminated) return `has ended: ${terminated.reason} (${terminated.exitCode})`;
  return 'runs, and is not Ready';
}
