/** The condition `ready`: objects are there, and do what they are for. */

import { slicesResource } from '../play/cluster-view.ts';
import { whyNotReallyReady } from '../play/outdated-readiness.ts';
import { checkedResources, evaluateReadiness } from '../play/readiness.ts';
import { textListSchema } from '../schema/schema-builders.ts';
import { findObjectName, type ObjectName } from '../value-formats.ts';
import { describeNames } from './counts.ts';
import { type ConditionDefinition, writesTo } from './definition.ts';

/** The workloads that are ready if they want no pod. */
const scalableKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicationController'];

export const ready: ConditionDefinition<string | readonly string[]> = {
  schema: textListSchema(
    '`all` that was applied, or a list of objects: a workload has all replicas ready, a Job has completed, a Service has an address, a node, pod or custom resource is Ready.',
    'all',
    'rc/frontend',
    'node/node-1',
  ),
  check(validator, path, names) {
    for (const text of [names].flat()) if (text !== 'all') validator.expectReference(path, text);
  },
  describe: (names) => describeNames([names].flat(), 'everything applied is ready', 'is ready', 'are ready'),
  evaluate: (context, names) => evaluateReadiness(context, names),
  whyOutdated: whyNotReallyReady,
  whyUnchecked({ kinds, warnings }, names) {
    const hasNeverHadPods = ({ kind: { kind }, namespace, name }: ObjectName) =>
      scalableKinds.includes(kind) &&
      !warnings.workloads.all.some((one) => one.title === `${kind}/${name}` && one.namespace === namespace);
    const idle = [names].flat().find((text) => {
      const named = text === 'all' ? undefined : findObjectName(kinds, text);
      return named !== undefined && hasNeverHadPods(named);
    });
    return idle && `${idle} never had a pod`;
  },
  ask: ({ kinds }, names) =>
    [names].flat().map((text) => {
      const named = text === 'all' ? undefined : findObjectName(kinds, text);
      return {
        about: 'objects',
        ...(named && { kind: named.kind.kind, namespace: named.namespace, name: named.name }),
      };
    }),

  dependencies(names, { kinds }) {
    const { concerns, everyMs } = writesTo(...checkedResources, slicesResource);
    const named = [names].flat().filter((text) => text !== 'all');
    const isNamed = (resource: string) =>
      named.some((text) => findObjectName(kinds, text)?.kind.resource === resource.split('.', 1)[0]);
    return { concerns: (resource) => concerns(resource) || isNamed(resource), everyMs };
  },
};
