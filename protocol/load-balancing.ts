/** How the load balancers of clouds behave: the known kinds, and settings of one's own. */

import { ownField } from './copy-object.ts';
import { tryParseJson } from './json-object.ts';
import type { Service } from './objects.ts';

/** How a load balancer chooses targets, checks them, and treats the connections to them. */
export interface BalancerBehaviour {
  /** Whether it chooses a target for each connection, or as a proxy for each request. */
  readonly balances: 'connections' | 'requests';
  /** How often it checks each target, and how long it waits for the result. */
  readonly checkPeriodMs: number;
  readonly checkTimeoutMs: number;
  /** After so many good or bad results in a row, a target is healthy or is not. A new one needs one good result. */
  readonly healthyAfter: number;
  readonly unhealthyAfter: number;
  /** Whether all targets get traffic if none is healthy. Otherwise none does. */
  readonly failsOpen: boolean;
  /** How long the cloud needs until it follows a change of the targets. */
  readonly delayMs: number;
  /** How long after a target was taken out the connections to it end; null: never. */
  readonly drainMs: number | null;
  /** Whether the connections to a target end as soon as it is unhealthy. */
  readonly endsUnhealthy: boolean;
  /** How long it knows a connection without traffic; null: for ever. */
  readonly idleMs: number | null;
  /** Whether it repeats a failed GET once. */
  readonly repeatsReads: boolean;
}

const common = { endsUnhealthy: false, repeatsReads: false, delayMs: 0, drainMs: null, idleMs: null } as const;

/**
 * The known kinds. The checks are those that the controllers of each cloud set up for Kubernetes, which differ from the
 * defaults of the clouds: cloud-provider-gcp and ingress-gce, aws-load-balancer-controller, cloud-provider-azure. The
 * delays are what users have reported.
 */
export const balancerKinds = {
  'google-nlb': {
    ...common,
    balances: 'connections',
    checkPeriodMs: 8000,
    checkTimeoutMs: 1000,
    healthyAfter: 1,
    unhealthyAfter: 3,
    failsOpen: true,
    drainMs: 30_000,
  },
  'google-alb': {
    ...common,
    balances: 'requests',
    checkPeriodMs: 15_000,
    checkTimeoutMs: 15_000,
    healthyAfter: 1,
    unhealthyAfter: 2,
    failsOpen: false,
    delayMs: 10_000,
    idleMs: 600_000,
    repeatsReads: true,
  },
  'aws-nlb': {
    ...common,
    balances: 'connections',
    checkPeriodMs: 10_000,
    checkTimeoutMs: 10_000,
    healthyAfter: 3,
    unhealthyAfter: 3,
    failsOpen: true,
    delayMs: 120_000,
    endsUnhealthy: true,
    idleMs: 350_000,
  },
  'aws-alb': {
    ...common,
    balances: 'requests',
    checkPeriodMs: 15_000,
    checkTimeoutMs: 5000,
    healthyAfter: 2,
    unhealthyAfter: 2,
    failsOpen: true,
    delayMs: 10_000,
    drainMs: 300_000,
    idleMs: 60_000,
  },
  azure: {
    ...common,
    balances: 'connections',
    checkPeriodMs: 5000,
    checkTimeoutMs: 5000,
    healthyAfter: 2,
    unhealthyAfter: 2,
    failsOpen: false,
    idleMs: 240_000,
  },
} as const satisfies Readonly<Record<string, BalancerBehaviour>>;

export type BalancerKind = keyof typeof balancerKinds;

/** What a `loadBalancerClass` of a cloud stands for. */
export interface BalancerClass {
  readonly kind: BalancerKind;
  /** The targets of a Service that names none. */
  readonly targetType?: 'ip';
  /** How the checks differ with `externalTrafficPolicy: Local`. */
  readonly localChecks?: Partial<BalancerBehaviour>;
}

/** As the L4 health checks of ingress-gce: gceLocalHcCheckIntervalSeconds and gceLocalHcUnhealthyThreshold. */
const googleL4: BalancerClass = { kind: 'google-nlb', localChecks: { checkPeriodMs: 3000, unhealthyAfter: 2 } };

/** The classes of the clouds. Azure has none: its controller serves only Services without a class. */
export const balancerClasses: Readonly<Record<string, BalancerClass>> = {
  // aws-load-balancer-controller --load-balancer-class.
  'service.k8s.aws/nlb': { kind: 'aws-nlb' },
  // EKS Auto Mode, whose default is IP mode (the EKS user guide on its networking).
  'eks.amazonaws.com/nlb': { kind: 'aws-nlb', targetType: 'ip' },
  'networking.gke.io/l4-regional-external': googleL4,
  'networking.gke.io/l4-regional-internal': googleL4,
  // cloud-provider-gcp.
  'networking.gke.io/l4-regional-external-legacy': { kind: 'google-nlb' },
  'networking.gke.io/l4-regional-internal-legacy': { kind: 'google-nlb' },
};

/** A kind, and what is different from it. */
export interface BalancerSettings extends Partial<BalancerBehaviour> {
  readonly like?: BalancerKind;
}

const kindNames = Object.keys(balancerKinds) as readonly BalancerKind[];

/** The form of each field, and whether a value has it. */
const fields: Readonly<Record<keyof BalancerSettings, readonly [form: string, isValid: (value: unknown) => boolean]>> =
  {
    like: oneOf(kindNames),
    balances: oneOf(['connections', 'requests']),
    checkPeriodMs: ['a number from 1000', (value) => isNumber(value, 1000)],
    checkTimeoutMs: ['a number from 1', (value) => isNumber(value, 1)],
    healthyAfter: ['a whole number from 1', (value) => isNumber(value, 1) && Number.isInteger(value)],
    unhealthyAfter: ['a whole number from 1', (value) => isNumber(value, 1) && Number.isInteger(value)],
    failsOpen: oneOf([true, false]),
    delayMs: ['a number from 0', (value) => isNumber(value, 0)],
    drainMs: ['a number from 0, or null for never', (value) => value === null || isNumber(value, 0)],
    endsUnhealthy: oneOf([true, false]),
    idleMs: ['a number from 1000, or null for never', (value) => value === null || isNumber(value, 1000)],
    repeatsReads: oneOf([true, false]),
  };

function oneOf(values: readonly unknown[]): readonly [string, (value: unknown) => boolean] {
  return [values.join(' or '), (value) => values.includes(value)];
}

function isNumber(value: unknown, least: number): boolean {
  return typeof value === 'number' && Number.isFinite(value) && value >= least;
}

/** Reads settings: the name of a kind, or an object, which may be written as JSON. Returns what is wrong as a text. */
export function readBalancerSettings(given: unknown): BalancerSettings | string {
  if (typeof given === 'string' && Object.hasOwn(balancerKinds, given)) return { like: given as BalancerKind };
  const value = typeof given === 'string' ? tryParseJson(given) : given;
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return `is neither a kind (${kindNames.join(', ')}) nor an object such as {"like": "aws-nlb", "drainMs": 60000}`;
  for (const [name, setting] of Object.entries(value)) {
    if (!Object.hasOwn(fields, name))
      return `has an unknown field "${name}"; fields: ${Object.keys(fields).join(', ')}`;
    const [form, isValid] = fields[name as keyof BalancerSettings];
    if (!isValid(setting)) return `has a wrong ${name}: ${JSON.stringify(setting)}; write ${form}`;
  }
  return value;
}

/** The annotations of a Service that load balancers read. */
export const balancerAnnotations = {
  /** Settings that change those of the cluster. */
  own: 'troupe/load-balancer',
  awsType: 'service.beta.kubernetes.io/aws-load-balancer-type',
  nlbTargetType: 'service.beta.kubernetes.io/aws-load-balancer-nlb-target-type',
  albTargetType: 'alb.ingress.kubernetes.io/target-type',
  endpointGroups: 'cloud.google.com/neg',
} as const;

/** Returns what the class of a Service stands for. */
export function balancerClassOf({ spec }: Service): BalancerClass | undefined {
  return ownField(balancerClasses, spec.loadBalancerClass ?? '');
}

/** Returns whether the controller of a cloud would take the pods of a Service as targets, and not the nodes. */
export function usesPods(service: Service, kind: BalancerKind): boolean {
  const { annotations = {} } = service.metadata;
  if (kind === 'aws-nlb') {
    const type = annotations[balancerAnnotations.nlbTargetType] ?? balancerClassOf(service)?.targetType;
    return type === 'ip' || annotations[balancerAnnotations.awsType] === 'nlb-ip';
  }
  if (kind === 'aws-alb') return annotations[balancerAnnotations.albTargetType] === 'ip';
  return kind === 'google-alb' && hasEndpointGroup(annotations[balancerAnnotations.endpointGroups]);
}

/** Reads the annotation for network endpoint groups: `{"ingress": true}`, or `{"exposed_ports": {"80": {}}}`. */
function hasEndpointGroup(text = '{}'): boolean {
  try {
    const groups = JSON.parse(text);
    return groups?.ingress === true || Object.keys(groups?.exposed_ports ?? {}).length > 0;
  } catch {
    return false;
  }
}
