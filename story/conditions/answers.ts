/** The condition `answers`: a request from outside gets an answer over the real data path. */

import { admits, rulesOfPolicy } from '../../actors/node/network/policy/policy-rules.ts';
import { parseTarget, sourceAddress } from '../../actors/outside/traffic/target.ts';
import { matchesLabels, selectorFromLabels } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { NetworkPolicy, Pod, Service } from '../../protocol/objects.ts';
import { combineResults } from '../invariants/condition-result.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { textListSchema } from '../schema/schema-builders.ts';
import { describeNames } from './counts.ts';
import { type ConditionDefinition, type EvaluationStart, timePassing } from './definition.ts';

const noService = 'there is no Service to call';

export const answers: ConditionDefinition<string | readonly string[]> = {
  schema: textListSchema(
    'What must answer a request sent from outside through the data path: `all` Services, or a list of targets.',
    'all',
    'http://frontend',
  ),

  check(validator, path, targets) {
    for (const text of [targets].flat()) if (text !== 'all') validator.expectRequestTarget(path, text);
  },

  describe: (targets) => describeNames([targets].flat(), 'every Service answers', 'answers', 'answer'),

  evaluate(context, requestedTargets, since) {
    const isAll = [requestedTargets].flat().includes('all');
    if (isAll && context.applied.size === 0) return { holds: false, seen: 'nothing has been applied yet' };
    const services = isAll ? serviceTargets(context) : { targets: [], absent: [] };
    if (services.absent.length > 0)
      return combineResults(services.absent.map((name) => ({ holds: false, seen: `svc/${name} does not exist` })));
    const targets = [requestedTargets].flat().flatMap((target) => (target === 'all' ? services.targets : [target]));
    // A Job or a worker answers nobody.
    if (targets.length === 0) return { holds: true, seen: noService };
    const parts = targets.map((target) => evaluateTarget(context, target, since, services.targets.includes(target)));
    const failed = parts.filter(({ holds }) => !holds);
    if (failed.length > 0) return combineResults(failed.map(({ holds, seen = '' }) => ({ holds, seen })));
    const answering = parts.flatMap(({ name }) => name ?? []);
    const closed = parts.flatMap((part) => part.closed ?? []);
    return { holds: true, seen: [...describeAnswering(answering), ...closed].join('; ') };
  },

  whyUnchecked: (context, targets) =>
    [targets].flat().includes('all') && serviceTargets(context).targets.length === 0 ? noService : undefined,

  ask: () => [{ about: 'objects' }],

  dependencies: () => timePassing(1000),

  // A probe needs time for its first answer.
  patienceMs: 5_000,
};

/** The result for one target. */
interface TargetResult {
  readonly holds: boolean;
  /** Its name, unless it is meant to be closed. */
  readonly name?: string;
  readonly seen?: string;
  /** Why nobody outside is to get an answer. */
  readonly closed?: string;
}

/** Evaluates one target. Where it belongs to `all`, nobody asked for this very Service: it may be closed on purpose. */
function evaluateTarget(
  context: ConditionContext,
  target: string,
  { answersMs }: EvaluationStart,
  isOfAll: boolean,
): TargetResult {
  const name = target.replace(/^http:\/\//, '');
  const answer = context.probes.resultOf(target, answersMs);
  if (answer === undefined) return { holds: false, name, seen: `${name} has not answered yet` };
  // A server that has no page at `/` still answers: an ingress controller without routes does so with 404.
  if (isOfAll && Math.floor((answer.status ?? 0) / 100) === 4) return { holds: true, name };
  const policies = answer.ok ? [] : policiesAround(context, target).map((policy) => `NetworkPolicy ${policy}`);
  if (policies.length > 0 && isOfAll)
    return { holds: true, closed: `${name} is closed to clients by ${policies.join(' and ')}` };
  const why = policies.length === 0 ? answer.why : `${policies.join(' and ')} blocks clients`;
  return { holds: answer.ok, name, seen: `${name} does not answer (${why})` };
}

function describeAnswering(names: readonly string[]): string[] {
  if (names.length === 0) return [];
  if (names.length > 5) return [`${names.length} targets answer`];
  return [`${names.join(', ')} ${names.length > 1 ? 'answer' : 'answers'}`];
}

/** Returns the policies that close a target to visitors, if it is a port of a Service. */
function policiesAround(context: ConditionContext, target: string): string[] {
  const { host = '', port = 80 } = parseTarget(target) ?? {};
  const [name = '', namespace = 'default'] = host.split('.');
  const service = context.view.find<Service>('services', namespace, name);
  return service === undefined ? [] : policiesThatClose(context, service, port);
}

/**
 * Returns the URL of every TCP port of every applied Service, and the names of those that are not there. Dumps of a
 * cluster contain the API server's own Service, which no program of a user is behind.
 */
function serviceTargets({ view, applied }: ConditionContext): { targets: string[]; absent: string[] } {
  const targets: string[] = [];
  const absent: string[] = [];
  for (const { kind, namespace, name } of applied.values()) {
    if (kind.resource !== 'services' || (namespace === 'default' && name === 'kubernetes')) continue;
    const service = view.find<Service>('services', namespace, name);
    if (service === undefined) absent.push(name);
    for (const { port, protocol = 'TCP' } of service?.spec.ports ?? []) {
      if (protocol === 'TCP') targets.push(`http://${name}.${namespace}:${port}`);
    }
  }
  return { targets, absent };
}

/** Any address outside the cluster: those of all visitors are alike to a policy. */
const visitor = { ip: sourceAddress('visitor', 0), pod: undefined, namespaceLabels: undefined };

/** Returns the names of the applied policies that close all pods behind a port of a Service to visitors; none if one is open. */
function policiesThatClose({ view, applied }: ConditionContext, service: Service, port: number): string[] {
  const { namespace } = service.metadata;
  const { selector, ports = [] } = service.spec;
  const servicePort = ports.find((one) => one.port === port);
  if (selector === undefined || servicePort === undefined) return [];
  const policies = [...applied.values()]
    .filter((one) => one.kind.resource === 'networkpolicies' && one.namespace === namespace)
    .flatMap(({ name }) => view.find<NetworkPolicy>('networkpolicies.networking.k8s.io', namespace ?? '', name) ?? []);
  const isBehind = ({ metadata }: Pod) =>
    metadata.namespace === namespace &&
    metadata.deletionTimestamp === undefined &&
    matchesLabels(selectorFromLabels(selector), metadata.labels);
  const closing = view.pods
    .filter(isBehind)
    .map((pod) => isolatingPolicies(policies, pod, targetPortOf(pod, servicePort.targetPort ?? port)));
  return closing.some((names) => names.length === 0) ? [] : [...new Set(closing.flat())].sort();
}

/** Returns the policies that isolate a pod from visitors; none where one of them admits a visitor. */
function isolatingPolicies(policies: readonly NetworkPolicy[], pod: Pod, port: number): string[] {
  const { namespace = '', labels = {} } = pod.metadata;
  const isolating = policies.filter((policy) => {
    const { pods, ingress } = rulesOfPolicy(policy);
    return ingress !== undefined && matchesLabels(pods, labels);
  });
  const isOpen = isolating.some((policy) =>
    rulesOfPolicy(policy).ingress?.some((rule) => admits(rule, namespace, visitor, { port, protocol: 'TCP', pod })),
  );
  return isOpen ? [] : isolating.map(({ metadata }) => metadata.name);
}

/** Returns the number of a port that a Service may name. */
function targetPortOf({ spec }: Pod, port: number | string): number {
  if (typeof port === 'number') return port;
  const named = spec.containers.flatMap(({ ports = [] }) => ports).find(({ name }) => name === port);
  return named?.containerPort ?? 0;
}
