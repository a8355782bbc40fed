/** `kubectl create role`, `rolebinding` and their like, `serviceaccount` and `token`. */

import {
  durationFlag,
  listFlag,
  repeatedFlag,
  required,
  textFlag,
} from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, failedTo } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { type JsonFields, pathOf } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { defineVerb, type Verb } from '../verb.ts';
import { creationVerb, nameOf } from './creation.ts';

const rbac = 'rbac.authorization.k8s.io';

const ruleFlags = { resource: listFlag(), 'resource-name': repeatedFlag(), verb: listFlag() };

/** Makes the rules of a role: one for each group of the API. @throws CommandError */
async function makeRules(call: Invocation<typeof ruleFlags>): Promise<JsonFields[]> {
  const { resource, 'resource-name': resourceNames, verb } = call.flags;
  const verbs = verb.includes('*') ? ['*'] : [...new Set(verb)];
  const groups = new Map<string, string[]>();
  for (const text of new Set(resource)) {
    const [written = '', subresource] = text.split('/');
    if (written === '') throw new CommandError('resource must be specified if apiGroup/subresource specified');
    const found = written === '*' ? { group: '*', resource: '*' } : await call.discovery.find(call.client, written);
    const name = subresource === undefined ? found.resource : `${found.resource}/${subresource}`;
    groups.set(found.group, [...(groups.get(found.group) ?? []), name]);
  }
  return [...groups].sort().map(([group, resources]) => ({
    apiGroups: [group],
    ...(resourceNames.length > 0 && { resourceNames: [...new Set(resourceNames)] }),
    resources,
    verbs,
  }));
}

const roleVerb = creationVerb({
  name: 'role',
  summary: 'Create a role with single rule.',
  usage: 'NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename]',
  flags: ruleFlags,
  async make(call) {
    if (call.flags.verb.length === 0) throw new CommandError('at least one verb must be specified');
    if (call.flags.resource.length === 0) throw new CommandError('at least one resource must be specified');
    return { apiVersion: `${rbac}/v1`, kind: 'Role', metadata: {}, rules: await makeRules(call) };
  },
});

const clusterRole = creationVerb({
  name: 'clusterrole',
  summary: 'Create a cluster role.',
  usage: 'NAME --verb=verb --resource=resource.group [--resource-name=resourcename]',
  flags: { ...ruleFlags, 'aggregation-rule': listFlag(), 'non-resource-url': listFlag() },
  async make(call) {
    const { 'aggregation-rule': aggregation, 'non-resource-url': nonResourceURLs, resource, verb } = call.flags;
    const base = { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: {} };
    if (aggregation.length > 0) {
      const matchLabels = Object.fromEntries(aggregation.map((pair) => pair.split('=')));
      return { ...base, aggregationRule: { clusterRoleSelectors: [{ matchLabels }] }, rules: null };
    }
    if (verb.length === 0) throw new CommandError('at least one verb must be specified');
    if (resource.length + nonResourceURLs.length === 0)
      throw new CommandError('one of resource or nonResourceURL must be specified');
    const paths = nonResourceURLs.length === 0 ? [] : [{ nonResourceURLs, verbs: verb }];
    return { ...base, rules: [...(await makeRules(call)), ...paths] };
  },
});

const bindingFlags = {
  clusterrole: textFlag(),
  group: repeatedFlag(),
  serviceaccount: repeatedFlag(),
  user: repeatedFlag(),
};

function makeSubjects({ flags }: Invocation<typeof bindingFlags>): { readonly subjects?: readonly JsonFields[] } {
  const accounts = flags.serviceaccount.map((text) => {
    const [namespace, name, ...more] = text.split(':');
    if (!namespace || !name || more.length > 0) throw new CommandError('serviceaccount must be <namespace>:<name>');
    return { kind: 'ServiceAccount', name, namespace };
  });
  const subjects = [
    ...flags.user.map((name) => ({ apiGroup: rbac, kind: 'User', name })),
    ...flags.group.map((name) => ({ apiGroup: rbac, kind: 'Group', name })),
    ...accounts,
  ];
  return subjects.length > 0 ? { subjects } : {};
}

const roleBinding = creationVerb({
  name: 'rolebinding',
  summary: 'Create a role binding for a particular role or cluster role.',
  usage: 'NAME --clusterrole=NAME|--role=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:name]',
  flags: { ...bindingFlags, role: textFlag() },
  failure: 'failed to create rolebinding: ',
  make(call) {
    const { clusterrole, role } = call.flags;
    if ((clusterrole === '') === (role === ''))
      throw new CommandError('exactly one of clusterrole or role must be specified');
    const kind = role === '' ? 'ClusterRole' : 'Role';
    const roleRef = { apiGroup: rbac, kind, name: role || clusterrole };
    return { apiVersion: `${rbac}/v1`, kind: 'RoleBinding', metadata: {}, roleRef, ...makeSubjects(call) };
  },
});

const clusterRoleBinding = creationVerb({
  name: 'clusterrolebinding',
  summary: 'Create a cluster role binding for a particular cluster role.',
  usage: 'NAME --clusterrole=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:name]',
  flags: { ...bindingFlags, clusterrole: required(bindingFlags.clusterrole) },
  failure: 'failed to create clusterrolebinding: ',
  make(call) {
    const { clusterrole } = call.flags;
    const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: clusterrole };
    return { apiVersion: `${rbac}/v1`, kind: 'ClusterRoleBinding', metadata: {}, roleRef, ...makeSubjects(call) };
  },
});

const serviceAccount = creationVerb({
  name: 'serviceaccount',
  aliases: ['sa'],
  summary: 'Create a service account with the specified name.',
  usage: 'NAME',
  flags: {},
  failure: 'failed to create serviceaccount: ',
  make: () => ({ apiVersion: 'v1', kind: 'ServiceAccount', metadata: {} }),
});

const token: Verb = defineVerb({
  name: 'token',
  summary: 'Request a service account token.',
  usage: 'SERVICE_ACCOUNT_NAME',
  flags: { audience: repeatedFlag(), duration: durationFlag() },
  async run(call) {
    const name = nameOf(call);
    const { audience, duration } = call.flags;
    const mapping = await call.discovery.find(call.client, 'serviceaccounts');
    const spec = {
      ...(audience.length > 0 && { audiences: audience }),
      ...(duration > 0 && { expirationSeconds: duration / 1000 }),
    };
    const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec };
    try {
      const { status } = await call.client.request('POST', pathOf(mapping, call.namespace, name, 'token'), { body });
      call.print(status.token);
    } catch (error) {
      throw failedTo('failed to create token: ', error);
    }
  },
});

export const accessCreations = [roleVerb, clusterRole, roleBinding, clusterRoleBinding, serviceAccount, token];
