/** The condition `ready`: objects are there, and do what they are for. */

import { builtInKinds, findBuiltInKind } from '../../../protocol/kubernetes/kinds/registry.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import { type ConditionResult, combineResults } from '../../invariants/condition-result.ts';
import { slicesResource } from '../play/cluster-view.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { textListSchema } from '../schema/schema-builders.ts';
import { shortKind } from '../timeline/events.ts';
import { type ObjectName, parseObjectName } from '../value-formats.ts';
import { describeNames } from './counts.ts';
import { type ConditionDefinition, writesTo } from './definition.ts';

export const ready: ConditionDefinition<string | readonly string[]> = {
  schema: textListSchema(
    '`all` that was applied, or a list of objects: a workload has all replicas ready, a Job has completed, a Service has an address, a node or pod is Ready.',
    'all',
    'rc/frontend',
    'node/node-1',
  ),
  check(validator, path, names) {
    for (const text of [names].flat()) if (text !== 'all') validator.expectReference(path, text);
  },
  describe: (names) => describeNames([names].flat(), 'everything applied is ready', 'is ready', 'are ready'),
  evaluate: (context, names) => evaluateReadiness(context, names),
  dependencies: () => writesTo(...checkedResources, slicesResource),
};

/** The resources whose objects are not ready as soon as they exist. */
const checkedResources = builtInKinds
  .filter(({ checkReadiness }) => checkReadiness !== undefined)
  .map(({ names }) => groupResource(names));

type ReadinessContext = Pick<ConditionContext, 'view' | 'applied' | 'addresses' | 'isServed'>;

/** The result of a condition about objects while no API server serves. */
export const unservedResult: ConditionResult = { holds: false, seen: 'the API server is not responding' };

/** Evaluates the readiness of the named objects; `all` means everything that was applied. */
export function evaluateReadiness(context: ReadinessContext, names: string | readonly string[]): ConditionResult {
  const references = [names].flat().flatMap((text) => {
    if (text === 'all') return [...context.applied.values()];
    const reference = parseObjectName(text);
    return reference === undefined ? [] : [reference];
  });
  if (references.length === 0) return { holds: false, seen: 'nothing has been applied yet' };
  if (!context.isServed()) return unservedResult;
  const parts = references.map((reference) => evaluateObject(context, reference));
  return combineResults(
    parts.some(({ holds }) => !holds)
      ? parts
      : [
          {
            holds: true,
            seen: references.length === 1 ? '1 object is ready' : `${references.length} objects are ready`,
          },
        ],
  );
}

/** Evaluates the readiness of one object. */
export function evaluateObject(
  { view, addresses }: ReadinessContext,
  { kind, namespace, name }: ObjectName,
): ConditionResult {
  const resource = groupResource(kind);
  const title = `${shortKind(kind.kind)}/${name}`;
  const { checkReadiness } = findBuiltInKind(resource) ?? {};
  if (checkReadiness === undefined) return { holds: true, seen: `${title} exists` };
  const object = view.find(resource, namespace, name) ?? view.findExpired?.(resource, namespace, name);
  if (object === undefined) return { holds: false, seen: `${title} does not exist` };
  const { holds, seen } = checkReadiness(object, (service) =>
    addresses.countOf(service.metadata.namespace ?? '', service.metadata.name),
  );
  return { holds, seen: `${title} ${seen}` };
}
