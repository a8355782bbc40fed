/** The status of GatewayClasses, Gateways and routes: whether their controller has taken them, and why not. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import {
  allRouteResources,
  backendRefsOf,
  type Gateway,
  type GatewayClass,
  type GatewayProblem,
  type GatewayRoute,
  gatewayGroup,
  gatewayResources,
  type ParentRef,
} from './gateway-api.ts';
import { attachmentsOf, checkListener, supportedKindsOf } from './gateway-listeners.ts';
import { findBackendProblem } from './gateway-references.ts';
import { type IngressState, isOwnClass, isOwnGateway } from './ingress-state.ts';
import type { ProxyProcess } from './proxy-process.ts';
import { countAttached, writtenKeyOf } from './route-index.ts';
import { updateStatus } from './status-updates.ts';

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration: number;
  readonly lastTransitionTime: string;
}

interface Conditioned {
  readonly conditions?: readonly Condition[];
}

interface RouteParent extends Conditioned {
  readonly parentRef: ParentRef;
  readonly controllerName: string;
}

/** Writes the status of the objects of the Gateway API that belong to the controller, where it has changed. */
export function writeGatewayStatuses(
  process: ProxyProcess,
  ingress: IngressState,
  staleOf: (resource: string) => readonly KubernetesObject[],
  addresses: readonly { ip?: string; hostname?: string }[],
): void {
  const { classes, gateways } = gatewayResources;
  for (const object of staleOf(classes) as readonly GatewayClass[]) {
    if (!isOwnClass(ingress, object)) continue;
    const { conditions } = (object.status ?? {}) as Conditioned;
    writeStatus(process, ingress, classes, object, {
      conditions: makeConditions(process, object, conditions, { Accepted: undefined }),
    });
  }
  const own = staleOf(gateways).filter((gateway) => isOwnGateway(ingress, gateway));
  const shown = addresses.map(({ ip, hostname }) =>
    ip === undefined ? { type: 'Hostname', value: hostname } : { type: 'IPAddress', value: ip },
  );
  for (const gateway of own)
    writeStatus(process, ingress, gateways, gateway, gatewayStatus(process, ingress, gateway, shown));
  for (const resource of allRouteResources) {
    for (const route of staleOf(resource)) {
      const status = routeStatus(process, ingress, route);
      if (status !== undefined) writeStatus(process, ingress, resource, route, status);
    }
  }
}

function gatewayStatus(process: ProxyProcess, ingress: IngressState, gateway: Gateway, addresses: object[]) {
  const old = (gateway.status ?? {}) as Conditioned & { listeners?: readonly (Conditioned & { name: string })[] };
  const invalid: string[] = [];
  const listeners = (gateway.spec?.listeners ?? []).map((listener) => {
    const { name } = listener;
    const { unaccepted, unresolved, isProgrammed } = checkListener(ingress, gateway, listener);
    if (!isProgrammed) invalid.push(name);
    const unprogrammed = isProgrammed
      ? undefined
      : { reason: 'Invalid', message: (unaccepted ?? unresolved)?.message ?? '' };
    const known = old.listeners?.find((one) => one.name === name)?.conditions;
    const problems = { Accepted: unaccepted, Programmed: unprogrammed, ResolvedRefs: unresolved };
    return {
      name,
      attachedRoutes: countAttached(ingress, gateway, name),
      supportedKinds: supportedKindsOf(listener).map((kind) => ({ group: gatewayGroup, kind })),
      conditions: makeConditions(process, gateway, known, problems),
    };
  });
  const message = `invalid listeners: ${invalid.join(', ')}`;
  const notValid = invalid.length === 0 ? undefined : { reason: 'ListenersNotValid', message };
  // A Gateway works as long as one of its listeners does.
  const isWorking = notValid === undefined || invalid.length < listeners.length;
  const problems = {
    Accepted: isWorking ? undefined : notValid,
    Programmed: isWorking ? undefined : { reason: 'Invalid', message },
  };
  const [accepted, programmed] = makeConditions(process, gateway, old.conditions, problems);
  return { addresses, conditions: [{ ...accepted, ...notValid }, programmed], listeners };
}

/** Returns the status of a route, with the entries of other controllers; undefined if it names none of the Gateways. */
function routeStatus(
  process: ProxyProcess,
  ingress: IngressState,
  route: GatewayRoute,
): { parents: RouteParent[] } | undefined {
  const controllerName = ingress.known.gatewayController ?? '';
  const { parents = [] } = (route.status ?? {}) as { parents?: readonly RouteParent[] };
  const others = parents.filter((parent) => parent.controllerName !== controllerName);
  const unresolved = backendRefsOf(route)
    .map((backend) => findBackendProblem(ingress, route, backend))
    .find(Boolean);
  const own = attachmentsOf(ingress, route).map(({ parent, refusal }): RouteParent => {
    const old = parents.find((one) => one.controllerName === controllerName && deepEqual(one.parentRef, parent));
    const conditions = makeConditions(process, route, old?.conditions, { Accepted: refusal, ResolvedRefs: unresolved });
    return { parentRef: parent, controllerName, conditions };
  });
  if (own.length === 0 && others.length === parents.length) return undefined;
  // In one order, so that two controllers do not keep moving their own entries to the end.
  const byController = (a: RouteParent, b: RouteParent) =>
    Number(a.controllerName > b.controllerName) - Number(a.controllerName < b.controllerName);
  return { parents: [...others, ...own].sort(byController) };
}

/** Makes a condition of each type. It is true, with its type as the reason, unless there is a problem. */
function makeConditions(
  process: ProxyProcess,
  { metadata }: KubernetesObject,
  known: readonly Condition[] | undefined,
  problems: Readonly<Record<string, GatewayProblem | undefined>>,
): Condition[] {
  return Object.entries(problems).map(([type, problem]) => {
    const status = problem === undefined ? 'True' : 'False';
    const { reason = type, message = '' } = problem ?? {};
    const old = known?.find((one) => one.type === type);
    const lastTransitionTime = old?.status === status ? old.lastTransitionTime : toRfc3339(process.now());
    return { type, status, reason, message, observedGeneration: metadata.generation ?? 1, lastTransitionTime };
  });
}

/** Writes a status, unless the object has it or gets it already. */
function writeStatus(
  process: ProxyProcess,
  { written }: IngressState,
  resource: string,
  object: KubernetesObject & { status?: unknown },
  status: object,
): void {
  const key = writtenKeyOf(resource, object);
  const text = comparable(status);
  const old = (object.status ?? {}) as Readonly<Record<string, unknown>>;
  const shown = comparable(Object.fromEntries(Object.keys(status).map((field) => [field, old[field]])));
  if (shown === text) written.delete(key);
  if (shown === text || written.get(key) === text) return;
  written.set(key, text);
  updateStatus(process, resource, object, status);
}

/** Returns a text that is equal for what says the same, whenever it was written. */
function comparable(value: unknown): string {
  return JSON.stringify(value, (field, inner) => (field === 'lastTransitionTime' ? undefined : inner));
}
