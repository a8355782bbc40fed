/**
 * The default permissions that the scheduler and the controllers have lost.
 *
 * Components are trusted by their address, which costs nothing. Only one that lacks a default permission has its
 * requests authorized.
 */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import { attributesOf, type ResourceAttributes } from '../../../../protocol/kubernetes/authorization/attributes.ts';
import {
  clusterRoleBindings,
  clusterRoles,
} from '../../../../protocol/kubernetes/authorization/policy/cluster-roles.ts';
import {
  controllerRoleBindings,
  controllerRoles,
} from '../../../../protocol/kubernetes/authorization/policy/controller-roles.ts';
import { type PolicyRule, rbacGroup } from '../../../../protocol/kubernetes/authorization/roles.ts';
import { uncoveredRules } from '../../../../protocol/kubernetes/authorization/rule-cover.ts';
import { ruleAllows } from '../../../../protocol/kubernetes/authorization/rule-match.ts';
import { subjectOf } from '../../../../protocol/kubernetes/authorization/subjects.ts';
import { authenticated } from '../../../../protocol/kubernetes/authorization/users.ts';
import type { Message } from '../../../../protocol/message.ts';
import type { RequestTarget, UserInfo } from '../../../../protocol/messages/api.ts';
import { componentUser, systemAccount } from '../admission/dynamic/requesting-user.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import type { CacheEvent } from '../watch/event-ring.ts';
import type { WatchCache } from '../watch/watch-cache.ts';
import { rulesFor } from './authorize.ts';

/** It acts as its node here, so it is never refused. */
const kubeProxy = 'system:kube-proxy';

const users: readonly UserInfo[] = [
  ...['system:kube-scheduler', 'system:kube-controller-manager', kubeProxy].map((name) => ({
    name,
    groups: [authenticated],
  })),
  ...controllerRoleBindings.flatMap(({ subjects = [] }) => subjects.map(({ name }) => systemAccount(name))),
];

/** By user: the rules of the ClusterRoles that are bound to it by name. */
const defaultRules = new Map(users.map(({ name }) => [name, defaultRulesOf(name)]));

function defaultRulesOf(name: string): readonly PolicyRule[] {
  const bindings = [...clusterRoleBindings, ...controllerRoleBindings].filter((one) => subjectOf({ name }, one));
  return [...clusterRoles, ...controllerRoles]
    .filter(({ metadata }) => bindings.some(({ roleRef }) => roleRef.name === metadata.name))
    .flatMap(({ rules = [] }) => rules);
}

/** Returns whether a change can take permissions from a component, or give it back some. */
export function affectsComponents(state: ApiServerState, { kind }: WatchCache, change: CacheEvent): boolean {
  if (kind.group !== rbacGroup || kind.namespaced) return false;
  return change.deleted || change.old !== undefined || state.restrictedUsers !== undefined;
}

/** Finds the components that lack a default permission, and says how far that is simulated. */
export function updateRestrictedUsers(self: ApiServerSelf): void {
  const { state } = self;
  const names = users.filter((user) => lacksDefaultRule(state, user)).map(({ name }) => name);
  for (const subject of names) {
    if (state.restrictedUsers?.has(subject)) continue;
    const effect =
      subject === kubeProxy
        ? 'but keeps working'
        : 'and is refused where it uses them; the real one makes other requests too, and may fail in more ways';
    reportOmission(self, { name: 'roles', subject, text: `${subject} has lost default permissions, ${effect}` });
  }
  if (names.length > 0) state.restrictedUsers = new Set(names);
  else if (state.restrictedUsers !== undefined) state.restrictedUsers = undefined;
}

function lacksDefaultRule(state: ApiServerState, user: UserInfo): boolean {
  const { rules } = rulesFor(state, user, '');
  const changed = (defaultRules.get(user.name) ?? []).filter((rule) => !rules.includes(rule));
  return uncoveredRules(rules, changed).length > 0;
}

/**
 * Returns the default permission that a request of a restricted component needs; undefined for any other request.
 *
 * Some controllers patch here where the real ones update, or the other way round. They need the verb of the real one.
 */
export function findNeededPermission(
  restricted: ReadonlySet<string>,
  { from, type, body }: Pick<Message, 'from' | 'type' | 'body'>,
): ResourceAttributes | undefined {
  const user = componentUser(from);
  if (!restricted.has(user.name)) return undefined;
  const asked = attributesOf(user, type === 'aggregated.get' ? 'object.list' : type, body as RequestTarget);
  const isChange = asked.verb === 'patch' || asked.verb === 'update';
  const verbs = isChange ? [asked.verb, 'update', 'patch'] : [asked.verb];
  const rules = defaultRules.get(user.name) ?? [];
  return verbs.map((verb) => ({ ...asked, verb })).find((one) => rules.some((rule) => ruleAllows(rule, one)));
}
