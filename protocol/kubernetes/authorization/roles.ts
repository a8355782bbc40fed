/** The RBAC kinds, and their subjects and rules. */

import type * as rbac from '../../api-types/rbac-v1.ts';
import type { StoredObject } from '../../objects.ts';

/** Rules for one namespace. */
export type Role = StoredObject<Omit<rbac.Role, 'rules'>> & { rules?: readonly PolicyRule[] };
/** Rules for the whole cluster, or for the namespaces in which it is bound. */
export type ClusterRole = StoredObject<Omit<rbac.ClusterRole, 'rules'>> & { rules?: readonly PolicyRule[] };
/** Grants a Role or ClusterRole in one namespace. */
export type RoleBinding = StoredObject<rbac.RoleBinding>;
/** Grants a ClusterRole in the whole cluster. */
export type ClusterRoleBinding = StoredObject<rbac.ClusterRoleBinding>;
/** A user, group or ServiceAccount in a binding. */
export type Subject = rbac.Subject;
/** The role of a binding. */
export type RoleRef = rbac.RoleRef;

/** A rule. It is immutable, as everything in API objects. */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly resourceNames?: readonly string[];
  readonly nonResourceURLs?: readonly string[];
}

/** The API group of RBAC. */
export const rbacGroup = 'rbac.authorization.k8s.io';

/** The names of the RBAC resources in messages. */
export const rbacResources = {
  roles: `roles.${rbacGroup}`,
  clusterRoles: `clusterroles.${rbacGroup}`,
  roleBindings: `rolebindings.${rbacGroup}`,
  clusterRoleBindings: `clusterrolebindings.${rbacGroup}`,
} as const;
