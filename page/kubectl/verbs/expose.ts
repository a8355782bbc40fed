/** `kubectl expose`: makes a Service for the pods of an object. */

import { booleanFlag, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import { createAndPrint, pairsOf } from '../create/creation.ts';
import type { Invocation } from '../invocation.ts';
import { fileFlags } from '../resources/resource-flags.ts';
import { type SelectedObject, selectObjects } from '../resources/select-objects.ts';
import { writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const flags = {
  ...writeFlags,
  ...fileFlags,
  'cluster-ip': textFlag(),
  'external-ip': textFlag(),
  labels: textFlag('l'),
  'load-balancer-ip': textFlag(),
  name: textFlag(),
  port: textFlag(),
  protocol: textFlag(),
  'save-config': booleanFlag(),
  selector: textFlag(),
  'session-affinity': textFlag(),
  'target-port': textFlag(),
  type: textFlag(undefined, '', { choices: ['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'] }),
};

type ExposeCall = Invocation<typeof flags>;

const exposable = ['Deployment', 'Pod', 'ReplicaSet', 'ReplicationController', 'Service'];

export const expose = defineVerb({
  name: 'expose',
  summary: 'Take a replication controller, service, deployment or pod and expose it as a new Kubernetes service.',
  usage: '(-f FILENAME | TYPE NAME) [--port=port] [--target-port=number-or-name] [--name=name] [--type=type]',
  examples: ['kubectl expose deployment web --port=80 --target-port=8080'],
  flags,
  async run(call) {
    const { objects, errors } = await selectObjects(call);
    await call.forEach(objects, (one) => exposeOne(call, one), errors);
  },
});

async function exposeOne(call: ExposeCall, one: SelectedObject): Promise<void> {
  const { kind, group } = one.mapping;
  if (!exposable.includes(kind)) throw new CommandError(`cannot expose a ${group === '' ? kind : `${kind}.${group}`}`);
  const selector = selectorOf(call, one);
  const { labels = {} } = one.object.metadata;
  const explain = (text: string) => new CommandError(`unexpected label spec: ${text}`);
  const written = call.flags.labels === '' ? labels : pairsOf(call.flags.labels.split(','), explain);
  const { name, type, 'cluster-ip': clusterIP, 'external-ip': externalIP } = call.flags;
  const { 'load-balancer-ip': loadBalancerIP, 'session-affinity': sessionAffinity } = call.flags;
  const ports = portsOf(call, one.object);
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      creationTimestamp: null,
      ...(Object.keys(written).length > 0 && { labels: written }),
      name: name || one.name.slice(0, 63),
    },
    spec: {
      ...(clusterIP !== '' && { clusterIP }),
      ...(externalIP !== '' && { externalIPs: [externalIP] }),
      ...(loadBalancerIP !== '' && type === 'LoadBalancer' && { loadBalancerIP }),
      ...(ports.length > 0 && { ports }),
      selector,
      ...(sessionAffinity !== '' && { sessionAffinity }),
      ...(type !== '' && { type }),
    },
    status: { loadBalancer: {} },
  };
  await createAndPrint(call, service, { done: 'exposed', manager: 'kubectl-expose' });
}

function selectorOf(call: ExposeCall, { object, mapping }: SelectedObject): Record<string, string> {
  const explain = (text: string) => new CommandError(`unexpected label spec: ${text}`);
  if (call.flags.selector !== '') return pairsOf(call.flags.selector.split(','), explain);
  const { spec, metadata } = object;
  const isPlain = mapping.kind === 'Service' || mapping.kind === 'ReplicationController';
  const found = mapping.kind === 'Pod' ? metadata.labels : isPlain ? spec.selector : spec.selector?.matchLabels;
  const problem = "couldn't retrieve selectors via --selector flag or introspection: ";
  if (spec.selector?.matchExpressions?.length > 0)
    throw new CommandError(
      `${problem}couldn't convert expressions - "${apiVersionOf(mapping)}" to map-based selector format`,
    );
  if (found === undefined || Object.keys(found).length === 0)
    throw new CommandError(
      problem +
        (mapping.kind === 'Pod'
          ? 'the pod has no labels and cannot be exposed'
          : 'the service has no pod selector set'),
    );
  return found;
}

/** Returns the ports of the Service: those of the flags, or else those of the containers. */
function portsOf({ flags }: ExposeCall, object: JsonFields): JsonFields[] {
  const { containers = [] } = object.kind === 'Pod' ? object.spec : (object.spec.template?.spec ?? {});
  const declared: JsonFields[] =
    object.kind === 'Service'
      ? object.spec.ports
      : containers.flatMap(({ ports = [] }: JsonFields) =>
          ports.map(({ containerPort, protocol }: JsonFields) => ({ port: containerPort, protocol })),
        );
  const numbers = flags.port === '' ? declared.map(({ port }) => port) : flags.port.split(',').map(Number);
  if (numbers.length === 0 && flags['cluster-ip'] !== 'None')
    throw new CommandError("couldn't find port via --port flag or introspection");
  const target = flags['target-port'];
  return numbers.map((port: number, i: number) => ({
    ...(numbers.length > 1 && { name: `port-${i + 1}` }),
    port,
    protocol: flags.protocol || declared.find((one) => one.port === port)?.protocol || 'TCP',
    targetPort: target === '' ? port : /^\d+$/.test(target) ? Number(target) : target,
  }));
}
