/** Joins two commits of an application, so that the same clients can call both in one cluster. */

import { withField } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Service } from '../../protocol/objects.ts';
import type { Application } from '../../story/application/application.ts';
import { type Flow, isNeeded, isOptional } from '../../story/application/play/flows.ts';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import { formerNamesOf } from '../report/base.ts';
import { findObject } from '../report/object-changes.ts';
import { nodeGroupsFor } from '../setup/nodes.ts';
import type { CheckedApplication } from '../setup/test-bed.ts';

/** Both sides of an update. A flow of the head has the name and the path of the one that it continues. */
export interface Transition {
  readonly base: CheckedApplication;
  readonly head: CheckedApplication;
  /** The flows of the base that clients keep sending. */
  readonly flows: readonly Flow[];
  /** By the name of an entry that moves: a Service for each side that stands for the clients' route. */
  readonly routes: ReadonlyMap<string, Readonly<Record<'base' | 'head', Manifest>>>;
}

/** Returns the Service at the end of a flow. */
export function serviceAt({ service }: Flow, { application, manifests }: CheckedApplication): Manifest | undefined {
  const name = application.services.find((one) => one.name === service)?.object;
  return name && findObject(manifests, name, ({ object }) => object);
}

const portOf = ({ call, entry }: Flow) => (call ?? entry).port;

/** Returns the transition from the working part of a base to a head. The workloads named `leftOut` do not start. */
export function transitionOf(
  base: CheckedApplication,
  head: CheckedApplication,
  leftOut: readonly string[],
): Transition {
  const { flows, continued, routes } = matchFlows(base, head, leftOut);
  const nodes = nodeGroupsFor(
    base.cluster,
    [base, head].flatMap(({ application, manifests }) => findWorkloads(application, manifests)),
  );
  // The labels that hide bystanders could differ between the sides.
  const plain = ({ workloads, services, ...rest }: Application) => ({
    ...rest,
    workloads: workloads.filter(({ name }) => !leftOut.includes(name)),
    services: services.map(({ bystanders, ...service }) => service),
  });
  return {
    base: { ...base, nodes, flows, application: plain(base.application) },
    head: {
      ...head,
      application: plain(head.application),
      flows: [...continued].map(([{ name, path }, next]) => ({ ...next, name, path })),
    },
    flows,
    routes,
  };
}

/** Finds the flows of the base that go on during the update, and the flow of the head that continues each. */
function matchFlows(base: CheckedApplication, head: CheckedApplication, leftOut: readonly string[]) {
  const formerNames = formerNamesOf(head.application, base.application);
  const continued = new Map<Flow, Flow>();
  const flows: Flow[] = [];
  const routes = new Map<string, Record<'base' | 'head', Manifest>>();
  for (const flow of base.flows) {
    const { parent, service, workloads } = flow;
    if (isOptional(flow) || (parent && !flows.includes(parent)) || workloads.some((name) => leftOut.includes(name)))
      continue;
    const siblings = head.flows.filter((one) =>
      parent ? one.parent && one.parent === continued.get(parent) : !one.parent,
    );
    const next =
      siblings.find((one) => one.service === service) ??
      siblings.find((one) => one.workloads.some((name) => workloads.includes(formerNames.get(name) ?? name)));
    const from = serviceAt(flow, base);
    const to = next && serviceAt(next, head);
    const isBeside = from?.object.metadata.namespace === to?.object.metadata.namespace;
    const stays = isBeside && next?.service === service && portOf(next) === portOf(flow);
    // Old pods go on making a call that the head has dropped, but only if it is a real one.
    if (parent ? !stays && !isNeeded(flow) : !isBeside) continue;
    if (!parent && !stays && from && to && next)
      routes.set(service, { base: routeTo(from, flow, routes.size), head: routeTo(to, next, routes.size) });
    if (next) continued.set(flow, next);
    flows.push(flow);
  }
  return { flows, continued, routes };
}

function routeTo(service: Manifest, flow: Flow, index: number): Manifest {
  const { metadata, spec } = service.object as Service;
  const targetPort = spec.ports?.find(({ port }) => port === portOf(flow))?.targetPort || portOf(flow);
  const object = {
    ...service.object,
    metadata: { name: `route-${index + 1}`, namespace: metadata.namespace ?? 'default' },
  };
  return {
    ...service,
    object: withField(object, ['spec'], { selector: spec.selector, ports: [{ port: 80, targetPort }] }),
  };
}
