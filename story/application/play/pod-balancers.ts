/** The cloud balancers that send clients straight to pods. They follow the endpoints much later than a proxy does. */

import { type BalancerKind, balancerAnnotations, balancerKinds } from '../../../protocol/load-balancing.ts';
import type { Service } from '../../../protocol/objects.ts';
import type { Application, Entry, PodBalancer } from '../application.ts';
import type { DeployedWorkload } from './workloads.ts';

/** The model of each. There is none of Azure's gateway, which is a proxy as AWS's is. */
const models: Record<PodBalancer, { like: BalancerKind; annotations: Record<string, string> }> = {
  'aws-alb': { like: 'aws-alb', annotations: { [balancerAnnotations.albTargetType]: 'ip' } },
  'azure-gateway': { like: 'aws-alb', annotations: { [balancerAnnotations.albTargetType]: 'ip' } },
  'aws-nlb': { like: 'aws-nlb', annotations: { [balancerAnnotations.nlbTargetType]: 'ip' } },
  'google-alb': { like: 'google-alb', annotations: { [balancerAnnotations.endpointGroups]: '{"ingress": true}' } },
};

/** The harsh guess is at least this, in ms: teams have found a wait of 15 s too short, and one of 20 s enough. */
const harshLagMs = 18_000;

const lagMsOf = (balancer: PodBalancer) => Math.max(harshLagMs, balancerKinds[models[balancer].like].delayMs);

/** Returns the harsh guess of how long a cloud balancer sends requests to a removed pod, in ms; 0 without one. */
export function balancerLagMs({ name }: Pick<DeployedWorkload, 'name'>, { entries, services }: Application): number {
  const isOwn = ({ service }: Entry) => services.some((one) => one.name === service && one.workloads.includes(name));
  return Math.max(0, ...entries.filter(isOwn).map(({ balancer }) => (balancer ? lagMsOf(balancer) : 0)));
}

/** Returns the address of an entry's balancer. The cloud gives out the lower ones. */
export function balancerAddressOf(entry: Entry, { entries }: Application): string {
  const balanced = entries.filter(({ balancer }) => balancer !== undefined);
  return `203.0.113.${254 - balanced.findIndex(({ service }) => service === entry.service)}`;
}

/** Returns a Service whose load balancer plays that of an entry. `own` is the entry's Service. */
export function balancerServiceOf(entry: Entry, own: Service, application: Application): Service | undefined {
  if (entry.balancer === undefined) return undefined;
  const { like, annotations } = models[entry.balancer];
  const settings = JSON.stringify({ like, delayMs: lagMsOf(entry.balancer) });
  const { name, namespace } = own.metadata;
  const targetPort = own.spec.ports?.find(({ port }) => port === entry.port)?.targetPort || entry.port;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: `lb-${name.slice(-60)}`,
      ...(namespace && { namespace }),
      annotations: { ...annotations, [balancerAnnotations.own]: settings },
    },
    spec: {
      type: 'LoadBalancer',
      loadBalancerIP: balancerAddressOf(entry, application),
      selector: own.spec.selector ?? {},
      ports: [{ port: 80, targetPort }],
    },
  } as Service;
}
