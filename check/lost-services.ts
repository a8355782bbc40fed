/** Finds the Services that a change has cut off. Without pods they are in no call, so no run would miss them. */

import { fieldAt } from '../cluster/manifests/field-values.ts';
import { fieldsOf, textsOf } from '../protocol/kubernetes/tables/fields.ts';
import type { AppService } from '../story/application/application.ts';
import { flowsOf, isOptional } from '../story/application/play/flows.ts';
import { findWorkloads } from '../story/application/play/workloads.ts';
import type { CheckInput } from './check-application.ts';
import type { Obstacle } from './report/check-report.ts';
import { findObject } from './report/object-changes.ts';
import { idOf, needsOf } from './update/release.ts';

type Side = Pick<CheckInput, 'manifests' | 'application'>;

/** Returns an obstacle for each Service that clients needed at the base, and that is not removed on purpose. */
export function findLostServices(head: Side, base: Side): Obstacle[] {
  const flows = flowsOf(base.application).filter((flow) => !isOptional(flow));
  const needed = new Set(flows.map(({ service }) => service));
  return base.application.services
    .filter(({ name }) => needed.has(name))
    .flatMap((service) => whyLost(service, head, base) ?? []);
}

function whyLost({ name, object, workloads }: AppService, head: Side, base: Side): Obstacle | undefined {
  if (head.application.services.some((one) => one.object.name === object.name)) return undefined;
  const manifest = findObject(head.manifests, object, (one) => one.object);
  // A Service without a selector leads to something outside the cluster.
  if (manifest !== undefined && fieldAt(manifest.object, ['spec', 'selector']) === undefined) return undefined;
  const remains = head.application.workloads.some((one) => workloads.includes(one.name));
  const caller = base.application.calls.find(
    ({ from, to, isAssumed }) => to === name && !isAssumed && stillNames(head, from, object.name),
  );
  if (manifest !== undefined && (remains || caller !== undefined)) {
    const fix = "correct its selector, or the labels of the workload's pods";
    return { what: `the Service ${name} no longer selects any pod`, fix, position: manifest.position };
  }
  const isServed = head.application.services.some((one) => one.workloads.some((served) => workloads.includes(served)));
  if (remains && !isServed && base.application.entries.some(({ service }) => service === name))
    return { what: `the Service ${name} is gone, and clients have no other way to its pods`, fix: 'restore it' };
  if (caller === undefined) return undefined;
  return {
    what: `the Service ${name} is gone, but ${caller.from} still has its address`,
    fix: 'restore it, or change the address',
  };
}

/** Returns whether the variables, arguments or ConfigMaps of a workload have a host. */
function stillNames({ application, manifests }: Side, workload: string, host: string): boolean {
  const { manifest, pod } = findWorkloads(application, manifests).find(({ name }) => name === workload) ?? {};
  if (manifest === undefined || pod === undefined) return false;
  const needs = needsOf(manifest).map(idOf);
  const configMaps = manifests.filter((one) => one.object.kind === 'ConfigMap' && needs.includes(idOf(one)));
  const settings = [
    ...pod.spec.containers.flatMap(({ env = [], args = [], command = [] }) => [
      ...env.map(({ value }) => value),
      ...args,
      ...command,
    ]),
    ...configMaps.flatMap(({ object }) => Object.values(fieldsOf(fieldAt(object, ['data'])))),
  ];
  return textsOf(settings).some((text) => text.split(/[^\w-]/).includes(host));
}
