/** Tests of the index of routes: after any changes it has what a proxy would read from scratch. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { backendRefsOf, type Gateway, gatewayGroup, gatewayResources, referencedResources } from './gateway-api.ts';
import { attachmentsOf, checkListener } from './gateway-listeners.ts';
import { findBackendProblem } from './gateway-references.ts';
import { type IngressState, makeIngressState, objectsOf, resources } from './ingress-state.ts';
import { knownControllers } from './known-controllers.ts';
import { countAttached, routesOfHost, storeChanges, takeStale } from './route-index.ts';

const { traefik } = knownControllers;
const name = fc.constantFrom('a', 'b');
const hosts = ['', 'a.test', 'b.test'];
const host = fc.constantFrom(...hosts);

const namespace = fc.constantFrom('a', 'b');
const reference = fc.record({ name, namespace, port: fc.constant(80) });
const selecting = { namespaces: { from: 'Selector', selector: { matchLabels: { team: 'a' } } } };
const kinds: Readonly<Record<string, string>> = {
  [gatewayResources.gateways]: 'Gateway',
  [gatewayResources.routes]: 'HTTPRoute',
};

/** The specs of the objects, by resource. */
const specs: Readonly<Record<string, fc.Arbitrary<object>>> = {
  [resources.services]: fc.record({ ports: fc.constantFrom([{ port: 80 }], []) }),
  [referencedResources.secrets]: fc.constant({}),
  [referencedResources.namespaces]: fc.record({ team: name }),
  [referencedResources.grants]: fc.record({
    from: fc.array(
      fc.record({ group: fc.constant(gatewayGroup), kind: fc.constantFrom('Gateway', 'HTTPRoute'), namespace }),
    ),
    to: fc.constant([{ kind: 'Service' }, { kind: 'Secret' }]),
  }),
  [resources.classes]: fc.record({ controller: fc.constantFrom(traefik.controller, 'other') }),
  [resources.ingresses]: fc.tuple(name, host, name).map(([ingressClassName, host, name]) => ({
    ingressClassName,
    rules: [{ host, http: { paths: [{ path: '/', backend: { service: { name } } }] } }],
  })),
  [gatewayResources.classes]: fc.record({ controllerName: fc.constantFrom(traefik.gatewayController, 'other') }),
  [gatewayResources.gateways]: fc.record({
    gatewayClassName: fc.constant('a'),
    listeners: fc.array(
      fc.record({
        name,
        hostname: host,
        tls: fc.record({ certificateRefs: fc.array(reference, { maxLength: 1 }) }),
        allowedRoutes: fc.constantFrom({}, selecting),
      }),
      { maxLength: 2 },
    ),
  }),
  [gatewayResources.routes]: fc.tuple(name, namespace, reference).map(([name, namespace, backend]) => ({
    parentRefs: [{ name, namespace }],
    rules: [{ backendRefs: [backend] }],
  })),
};

const change = fc.oneof(
  ...Object.entries(specs).map(([resource, spec]) => ({
    weight: resource.includes('classes') ? 1 : 4,
    arbitrary: fc
      .tuple(fc.constantFrom('MODIFIED', 'MODIFIED', 'DELETED'), name, namespace, spec)
      .map(([type, name, namespace, spec]) => {
        const metadata =
          resource === referencedResources.namespaces
            ? { name, labels: spec }
            : { name, ...(!resource.includes('classes') && { namespace }) };
        const data = { 'tls.crt': 'YQ==', 'tls.key': 'YQ==' };
        return {
          resource,
          delta: {
            type,
            object: { apiVersion: '', kind: kinds[resource] ?? '', metadata, spec, data },
          } as unknown as ObjectDelta,
        };
      }),
  })),
);

/** What the status of an object depends on. */
function factsOf(ingress: IngressState, resource: string, object: KubernetesObject): string {
  const attached =
    resource === gatewayResources.gateways && ['a', 'b'].map((one) => countAttached(ingress, object, one));
  const backends = backendRefsOf(object).map((one) => findBackendProblem(ingress, object, one));
  const listeners = (object as Gateway).spec?.listeners?.map((one) => checkListener(ingress, object, one));
  const parents = attachmentsOf(ingress, object).map(({ refusal }) => refusal?.reason);
  return JSON.stringify([object, attached, backends, listeners, parents]);
}

test('has the routes of a new index, and names each object whose status may have changed', async () => {
  const property = fc.property(fc.array(change, { minLength: 120, maxLength: 160 }), (changes) => {
    const ingress = makeIngressState(traefik);
    const shown = new Map<KubernetesObject, string>();
    for (const { resource, delta } of changes) {
      storeChanges(ingress, resource, [delta]);
      const fresh = { ...ingress, index: undefined };
      for (const one of hosts) expect(routesOfHost(ingress, one)).toEqual(routesOfHost(fresh, one));
      const staleOf = takeStale(ingress, '[]');
      for (const one of [resources.ingresses, gatewayResources.gateways, gatewayResources.routes]) {
        for (const object of staleOf(one)) shown.set(object, factsOf(ingress, one, object));
        for (const object of objectsOf(ingress, one).values())
          expect(shown.get(object)).toBe(factsOf(fresh, one, object));
      }
    }
  });
  await fc.assert(property, { numRuns: 30 });
});
