/** The keys that find a binding by its subjects. */

import type { UserInfo } from '../../messages/api.ts';
import type { KubernetesObject } from '../../objects.ts';
import { type RoleBinding, rbacResources, type Subject } from './roles.ts';
import { serviceAccountUser } from './users.ts';

const noKeys: readonly string[] = [];

/** Returns the keys of a binding's subjects. An object that is not a binding has none. */
export function subjectKeys(resource: string, object: KubernetesObject): readonly string[] {
  if (resource !== rbacResources.roleBindings && resource !== rbacResources.clusterRoleBindings) return noKeys;
  const { subjects = [], metadata } = object as RoleBinding;
  const namespace = metadata.namespace ?? '';
  const keys = new Set<string>();
  for (const subject of subjects) {
    const key = keyOfSubject(subject, namespace);
    if (key !== undefined) keys.add(inNamespace(namespace, key));
  }
  return [...keys];
}

/** Returns the keys of a user and the user's groups, for the bindings of one namespace or (empty) of the cluster. */
export function userKeys({ name, groups = [] }: UserInfo, namespace: string): string[] {
  return [inNamespace(namespace, `User ${name}`), ...groups.map((group) => inNamespace(namespace, `Group ${group}`))];
}

/** Returns the first subject of a binding that is the user or one of the user's groups. */
export function subjectOf({ name, groups = [] }: UserInfo, binding: RoleBinding): Subject | undefined {
  const namespace = binding.metadata.namespace ?? '';
  const userSubjects = new Set([`User ${name}`, ...groups.map((group) => `Group ${group}`)]);
  return binding.subjects?.find((subject) => userSubjects.has(keyOfSubject(subject, namespace) ?? ''));
}

/** A ServiceAccount without a namespace is in the namespace of the binding. */
function keyOfSubject({ kind, name, namespace }: Subject, bindingNamespace: string): string | undefined {
  if (kind === 'User' || kind === 'Group') return `${kind} ${name}`;
  const accountNamespace = namespace || bindingNamespace;
  return kind === 'ServiceAccount' && accountNamespace !== ''
    ? `User ${serviceAccountUser(accountNamespace, name)}`
    : undefined;
}

function inNamespace(namespace: string, key: string): string {
  return `${namespace} ${key}`;
}

/** Returns a user in the form of the API. */
export function userFields({ name, uid, groups, extra }: UserInfo): object {
  return {
    username: name,
    ...(uid && { uid }),
    ...(groups && groups.length > 0 && { groups }),
    ...(extra && Object.keys(extra).length > 0 && { extra }),
  };
}
