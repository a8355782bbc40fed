/** How the load balancer of a Service behaves: by its class and annotations, and by the setting of the cluster. */

import type { Flag } from '../../../../protocol/flags.ts';
import {
  type BalancerBehaviour,
  type BalancerKind,
  type BalancerSettings,
  balancerAnnotations,
  balancerClassOf,
  balancerKinds,
  readBalancerSettings,
  usesPods,
} from '../../../../protocol/load-balancing.ts';
import type { LoadBalancer } from '../../../../protocol/messages/balancers.ts';
import type { Service } from '../../../../protocol/objects.ts';
import { awsCheckOf } from './aws-checks.ts';
import { azureCheckOf } from './azure-checks.ts';
import { BalancerError, type RequestedCheck } from './checks.ts';

/** The part of a load balancer that its cloud decides. */
export type ServiceBehaviour = Pick<LoadBalancer, 'isLocal' | 'behaviour' | 'usesPods' | 'probe'>;

/** The setting that chooses the cloud. */
export const balancerFlag: Flag<BalancerSettings> = {
  fallback: {},
  usage:
    "How load balancers behave: a cloud preset and overrides; by default from each Service's annotations. (Not a Kubernetes flag.)",
  read: (given) => {
    const settings = readBalancerSettings(given);
    return typeof settings === 'string' ? undefined : settings;
  },
  form: `one of ${Object.keys(balancerKinds).join(', ')}, or an object such as {"like": "aws-nlb", "drainMs": 60000}`,
  write: (settings) => JSON.stringify(settings),
};

/** Returns how the load balancer of a Service behaves, or why its annotations are rejected. */
export function behaviourOf(service: Service, ofCluster: BalancerSettings = {}): ServiceBehaviour | BalancerError {
  const own = ownSettingsOf(service);
  if (typeof own === 'string') return new BalancerError(`annotation ${balancerAnnotations.own} ${own}`);
  const kind = kindOf(service, ofCluster);
  const toPods = usesPods(service, kind);
  const isLocal = service.spec.externalTrafficPolicy === 'Local';
  const defaults = { ...balancerKinds[kind], ...(isLocal && !toPods && localChecksOf(service, kind)) };
  // What the cluster changes of one kind does not count for another one.
  const shared = (ofCluster.like ?? (own.like === undefined ? kind : undefined)) === kind ? ofCluster : {};
  try {
    const { timing, ...check } = requestedCheckOf(service, kind, defaults, toPods);
    const { like: _kind, ...behaviour } = { ...defaults, ...shared, ...timing, ...own };
    return { isLocal, behaviour, ...(toPods && { usesPods: true }), ...check };
  } catch (error) {
    if (error instanceof BalancerError) return error;
    throw error;
  }
}

function ownSettingsOf({ metadata }: Service): BalancerSettings | string {
  const text = metadata.annotations?.[balancerAnnotations.own];
  return text === undefined ? {} : readBalancerSettings(text);
}

/** Returns the kind of a Service's load balancer. */
export function kindOf(service: Service, ofCluster: BalancerSettings = {}): BalancerKind {
  const own = ownSettingsOf(service);
  const chosen = (typeof own === 'string' ? undefined : own.like) ?? balancerClassOf(service)?.kind ?? ofCluster.like;
  if (chosen !== undefined) return chosen;
  const has = (prefix: string) =>
    Object.keys(service.metadata.annotations ?? {}).some((name) => name.startsWith(prefix));
  if (has('service.beta.kubernetes.io/aws-load-balancer-')) return 'aws-nlb';
  return has('service.beta.kubernetes.io/azure-') || has('service.beta.kubernetes.io/port_') ? 'azure' : 'google-nlb';
}

/** Returns how the checks of nodes differ with `externalTrafficPolicy: Local`. */
function localChecksOf(service: Service, kind: BalancerKind): Partial<BalancerBehaviour> {
  // aws-load-balancer-controller, pkg/service/model_builder.go.
  if (kind === 'aws-nlb') return { checkTimeoutMs: 6000, healthyAfter: 2, unhealthyAfter: 2 };
  const named = balancerClassOf(service);
  return (named?.kind === kind && named.localChecks) || {};
}

/** Google has no annotations for health checks. @throws BalancerError */
function requestedCheckOf(
  service: Service,
  kind: BalancerKind,
  defaults: BalancerBehaviour,
  toPods: boolean,
): RequestedCheck {
  if (kind === 'aws-nlb' || kind === 'aws-alb') return awsCheckOf(service, kind, defaults, toPods);
  return kind === 'azure' ? azureCheckOf(service) : {};
}
