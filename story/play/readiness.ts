/** Whether objects are there, and do what they are for. */

import { builtInKinds, findBuiltInKind } from '../../protocol/kubernetes/kinds/registry.ts';
import { keyOf } from '../../protocol/kubernetes/meta.ts';
import { findResource, groupResource } from '../../protocol/kubernetes/resources.ts';
import { type ConditionResult, combineResults } from '../invariants/condition-result.ts';
import { shortKind } from '../timeline/events.ts';
import { describeUnknownKind, findObjectName, kindWordOf, type ObjectName } from '../value-formats.ts';
import type { KnownObjects, RunState } from './run-state.ts';

/** The resources whose objects are not ready as soon as they exist. */
export const checkedResources = builtInKinds
  .filter(({ checkReadiness }) => checkReadiness !== undefined)
  .map(({ names }) => groupResource(names));

type ReadinessContext = Pick<RunState, 'applied' | 'addresses' | 'isServed' | 'kinds' | 'etcd'> & {
  readonly view: KnownObjects;
};

/** The result of a condition about objects while no API server serves. */
export const unservedResult: ConditionResult = { holds: false, seen: 'the API server is not responding' };

/** Evaluates the readiness of the named objects; `all` means everything that was applied. */
export function evaluateReadiness(context: ReadinessContext, names: string | readonly string[]): ConditionResult {
  const references = [names]
    .flat()
    .flatMap<ObjectName | string>((text) => (text === 'all' ? [...context.applied.values()] : text));
  if (references.length === 0) return { holds: false, seen: 'nothing has been applied yet' };
  if (!context.isServed()) return unservedResult;
  const parts = references.map((one) =>
    typeof one === 'string' ? evaluateNamed(context, one) : evaluateObject(context, one),
  );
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

/** Evaluates an object that a condition names. A custom resource needs the condition `Ready`, as for `kubectl wait`. */
function evaluateNamed(context: ReadinessContext, text: string): ConditionResult {
  const reference = findObjectName(context.kinds, text);
  if (reference === undefined) return { holds: false, seen: describeUnknownKind(kindWordOf(text)) };
  const { kind, namespace, name } = reference;
  const resource = groupResource(kind);
  if (checkedResources.includes(resource)) return evaluateObject(context, reference);
  const title = `${shortKind(kind.kind)}/${name}`;
  const isBuiltIn = findResource(resource) !== undefined;
  const object = isBuiltIn
    ? context.etcd.objects.of(resource).get(keyOf(namespace, name))
    : context.view.find(resource, namespace, name);
  if (object === undefined) return { holds: false, seen: `${title} does not exist` };
  if (isBuiltIn) return { holds: true, seen: `${title} exists` };
  const { conditions } = (object as { status?: { conditions?: unknown } }).status ?? {};
  const ready = Array.isArray(conditions) ? conditions.find((one) => one?.type === 'Ready') : undefined;
  if (ready === undefined) return { holds: false, seen: `${title} has no condition Ready` };
  const isStale = (ready.observedGeneration ?? Number.POSITIVE_INFINITY) < (object.metadata.generation ?? 0);
  const seen = `${title} has Ready=${ready.status}${isStale ? ' for an earlier generation' : ''}`;
  return { holds: ready.status === 'True' && !isStale, seen };
}

/** Evaluates the readiness of one object that was applied. */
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
