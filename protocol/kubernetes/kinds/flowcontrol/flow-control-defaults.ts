/**
 * The FlowSchemas and PriorityLevelConfigurations that every cluster has (apiserver's `flowcontrol/bootstrap`): the
 * mandatory ones, whose specs are fixed, and the suggested ones.
 */

import type * as flowcontrol from '../../../api-types/flowcontrol-v1.ts';
import type { StoredObject } from '../../../objects.ts';

/** A FlowSchema, which assigns requests to a priority level. */
export type FlowSchema = StoredObject<flowcontrol.FlowSchema>;
/** A PriorityLevelConfiguration, which limits how many requests are served at once. */
export type PriorityLevel = StoredObject<flowcontrol.PriorityLevelConfiguration>;
type Subject = flowcontrol.Subject;
type Rules = flowcontrol.PolicyRulesWithSubjects;

const apiVersion = 'flowcontrol.apiserver.k8s.io/v1';
const annotations = { 'apf.kubernetes.io/autoupdate-spec': 'true' };

function priorityLevel(name: string, spec: flowcontrol.PriorityLevelConfigurationSpec): PriorityLevel {
  return { apiVersion, kind: 'PriorityLevelConfiguration', metadata: { name, annotations }, spec };
}

function queuingLevel(name: string, shares: number, lendablePercent: number, queues: number, handSize: number) {
  const queuing = { queues, handSize, queueLengthLimit: 50 };
  const limited = {
    nominalConcurrencyShares: shares,
    lendablePercent,
    limitResponse: { type: 'Queue', queuing },
  };
  return priorityLevel(name, { type: 'Limited', limited });
}

/** The default priority levels. */
export const defaultPriorityLevels: readonly PriorityLevel[] = [
  priorityLevel('exempt', { type: 'Exempt', exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } }),
  priorityLevel('catch-all', {
    type: 'Limited',
    limited: { nominalConcurrencyShares: 5, lendablePercent: 0, limitResponse: { type: 'Reject' } },
  }),
  queuingLevel('system', 30, 33, 64, 6),
  queuingLevel('node-high', 40, 25, 64, 6),
  queuingLevel('leader-election', 10, 0, 16, 4),
  queuingLevel('workload-high', 40, 50, 128, 6),
  queuingLevel('workload-low', 100, 90, 128, 6),
  queuingLevel('global-default', 20, 50, 128, 6),
];

const groups = (...names: string[]): Subject[] => names.map((name) => ({ kind: 'Group', group: { name } }));
const users = (...names: string[]): Subject[] => names.map((name) => ({ kind: 'User', user: { name } }));
const systemAccounts: Subject[] = [{ kind: 'ServiceAccount', serviceAccount: { name: '*', namespace: 'kube-system' } }];

const everybody = groups('system:unauthenticated', 'system:authenticated');
const controllerManager = users('system:kube-controller-manager');
const scheduler = users('system:kube-scheduler');

/** Makes the rules for all requests of somebody. */
function everything(subjects: Subject[]): Rules {
  const all = ['*'];
  return {
    subjects,
    resourceRules: [{ verbs: all, apiGroups: all, resources: all, clusterScope: true, namespaces: all }],
    nonResourceRules: [{ verbs: all, nonResourceURLs: all }],
  };
}

function resources(verbs: string[], group: string, names: string[], clusterScope = false) {
  const rule = { verbs, apiGroups: [group], resources: names, namespaces: ['*'] };
  return clusterScope ? { ...rule, clusterScope } : rule;
}

function flowSchema(name: string, level: string, precedence: number, method: string, rules: Rules): FlowSchema {
  return {
    apiVersion,
    kind: 'FlowSchema',
    metadata: { name, annotations },
    spec: {
      priorityLevelConfiguration: { name: level },
      matchingPrecedence: precedence,
      ...(method !== '' && { distinguisherMethod: { type: method } }),
      rules: [rules],
    },
  };
}

/** The default FlowSchemas, in the order in which they are matched. */
export const defaultFlowSchemas: readonly FlowSchema[] = [
  flowSchema('exempt', 'exempt', 1, '', everything(groups('system:masters'))),
  flowSchema('probes', 'exempt', 2, '', {
    subjects: everybody,
    nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz', '/readyz', '/livez'] }],
  }),
  flowSchema('system-leader-election', 'leader-election', 100, 'ByUser', {
    subjects: [...controllerManager, ...scheduler, ...systemAccounts],
    resourceRules: [resources(['get', 'create', 'update'], 'coordination.k8s.io', ['leases'])],
  }),
  flowSchema('system-node-high', 'node-high', 400, 'ByUser', {
    subjects: groups('system:nodes'),
    resourceRules: [
      resources(['*'], '', ['nodes', 'nodes/status'], true),
      resources(['*'], 'coordination.k8s.io', ['leases']),
    ],
  }),
  flowSchema('system-nodes', 'system', 500, 'ByUser', everything(groups('system:nodes'))),
  flowSchema('kube-controller-manager', 'workload-high', 800, 'ByNamespace', everything(controllerManager)),
  flowSchema('kube-scheduler', 'workload-high', 800, 'ByNamespace', everything(scheduler)),
  flowSchema('kube-system-service-accounts', 'workload-high', 900, 'ByNamespace', everything(systemAccounts)),
  flowSchema('service-accounts', 'workload-low', 9000, 'ByUser', everything(groups('system:serviceaccounts'))),
  flowSchema('global-default', 'global-default', 9900, 'ByUser', everything(everybody)),
  flowSchema('catch-all', 'catch-all', 10_000, 'ByUser', everything(everybody)),
];

/** The names of the objects whose specs are fixed. Both kinds have one of each name. */
export const mandatoryNames: readonly string[] = ['exempt', 'catch-all'];
