/** Finds all that the objects of a cluster ask for and Troupe does not simulate. */

import { apiServerScope } from '../../actors/control-plane/apiserver/scope.ts';
import { controllerManagerScope } from '../../actors/control-plane/controller-manager/scope.ts';
import { volumeScope } from '../../actors/control-plane/controller-manager/volume/scope.ts';
import { dnsScope } from '../../actors/control-plane/dns/scope.ts';
import { schedulerScope } from '../../actors/control-plane/scheduler/scope.ts';
import { kubeProxyScope } from '../../actors/node/kube-proxy/scope.ts';
import { nodeScope } from '../../actors/node/scope.ts';
import { istioScope } from '../../actors/programs/ingress/istio/scope.ts';
import { ingressScope } from '../../actors/programs/ingress/scope.ts';
import { componentsOf } from '../../cluster/components.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import { findResource } from '../../protocol/kubernetes/resources.ts';
import type { DeclareScope } from '../../protocol/model-scope.ts';
import { scopeWithAddons } from './addon-scopes.ts';
import { findGuesses } from './guessed-programs.ts';
import type { Inventory } from './inventory.ts';
import { findUndescribedCalls } from './service-calls.ts';
import { ServiceIndex } from './service-index.ts';
import { type ClusterScope, findUndeclared } from './undeclared.ts';

/** The models that are not add-ons. */
const coreScopes: readonly DeclareScope[] = [
  apiServerScope,
  controllerManagerScope,
  schedulerScope,
  nodeScope,
  volumeScope,
  ingressScope,
  istioScope,
  kubeProxyScope,
  dnsScope,
];

/** Returns the scopes of the core, and of the built-in add-ons that a cluster with these modules runs. */
export function modelScopesOf(modules: Inventory['addons']): DeclareScope[] {
  return [...coreScopes, ...componentsOf(modules).addons.flatMap(({ scope }) => scope ?? [])];
}

/** What is known of a cluster besides its objects. */
export interface OutsideUse {
  /** The hosts to which traffic is sent, and those that programs have called. */
  readonly visited?: readonly string[];
  /** The resources that a real controller watches. */
  readonly watched?: ReadonlySet<string>;
}

/** Returns what is not simulated of an inventory. */
export function findOmissions(
  inventory: Inventory,
  { visited = [], watched = new Set() }: OutsideUse = {},
): Omission[] {
  const { modelsOf, omissions } = scopeOf(inventory);
  const services = new ServiceIndex(inventory);
  const programs = new Set(
    inventory.containers.flatMap(({ container: { image = '' }, program }) =>
      program.program === undefined ? [] : (withoutVersion(image).split('/').at(-1) ?? []),
    ),
  );
  const isWatched = watched.has('ingresses.networking.k8s.io');
  return [
    ...findUndeclared(inventory.entries, modelsOf, watched).filter((one) => !isKeyOfOperator(one, watched, programs)),
    ...omissions.filter(({ subject, owner = subject }) => !(isWatched && owner.startsWith('Ingress/'))),
    ...findUndescribedCalls(inventory, services, visited),
    ...findGuesses(inventory, services),
  ];
}

/**
 * Returns whether an omission is a label or annotation for the user's own code: its domain is that of a custom resource
 * that is watched, or has the name of the image of one of the `programs`.
 */
function isKeyOfOperator(
  { name, subject }: Omission,
  watched: ReadonlySet<string>,
  programs: ReadonlySet<string>,
): boolean {
  if (name !== 'labels' && name !== 'annotations') return false;
  const [domain = ''] = subject.split('/', 1);
  if (
    !/(kubernetes|k8s)\.io$/.test(domain) &&
    domain
      .split('.')
      .slice(0, -1)
      .some((part) => programs.has(part))
  )
    return true;
  return [...watched].some(
    (resource) => !findResource(resource) && `.${subject}`.includes(`${resource.slice(resource.indexOf('.'))}/`),
  );
}

function scopeOf(inventory: Inventory): ClusterScope {
  const scopes = modelScopesOf(inventory.addons);
  if (inventory.addons.length > 0) return scopeWithAddons(inventory, scopes);
  const models = scopes.map((declare) => declare(inventory));
  return { modelsOf: () => models, omissions: models.flatMap(({ omissions = [] }) => omissions) };
}
