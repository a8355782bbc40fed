/**
 * The FlowSchemas and priority levels that are in force, prepared for matching. They are those of the cluster, or the
 * default ones while nobody has asked for objects of these kinds.
 */

import type * as flowcontrol from '../../../../protocol/api-types/flowcontrol-v1.ts';
import {
  defaultFlowSchemas,
  defaultPriorityLevels,
  type FlowSchema,
  type PriorityLevel,
} from '../../../../protocol/kubernetes/kinds/flowcontrol/flow-control-defaults.ts';
import type { ApiServerState } from '../state.ts';
import { type CacheEvent, newestEvent } from '../watch/event-ring.ts';
import { cacheOf, type WatchCache } from '../watch/watch-cache.ts';
import type { FlowSettings, Level } from './flow.ts';

/** The settings, valid until one of the objects behind them changes. */
interface CachedSettings extends FlowSettings {
  readonly newestSchema: CacheEvent | undefined;
  readonly newestLevel: CacheEvent | undefined;
  readonly total: number;
}

/** The settings by the cache of FlowSchemas that they come from. */
const settingsOfCaches = new WeakMap<WatchCache, CachedSettings>();

/** Returns the settings in force. */
export function flowSettings(state: Pick<ApiServerState, 'caches' | 'config'>): FlowSettings {
  const schemas = cacheOf(state, 'flowschemas.flowcontrol.apiserver.k8s.io');
  const levels = cacheOf(state, 'prioritylevelconfigurations.flowcontrol.apiserver.k8s.io');
  const newestSchema = newestEvent(schemas.ring);
  const newestLevel = newestEvent(levels.ring);
  const total = state.config['max-requests-inflight'] + state.config['max-mutating-requests-inflight'];
  const known = settingsOfCaches.get(schemas);
  const isValid =
    known !== undefined &&
    known.newestSchema === newestSchema &&
    known.newestLevel === newestLevel &&
    known.total === total;
  if (isValid) return known;
  const byName = prepareLevels(objectsOf(levels, defaultPriorityLevels), total);
  const settings = {
    levels: byName,
    schemas: prepareSchemas(objectsOf(schemas, defaultFlowSchemas), byName),
    alwaysFree: Math.min(...[...byName.values()].map(({ guaranteed }) => guaranteed)),
    flows: new Map(),
    newestSchema,
    newestLevel,
    total,
  };
  settingsOfCaches.set(schemas, settings);
  return settings;
}

/** Returns the cached objects, with the default ones that are missing. */
function objectsOf<T extends FlowSchema | PriorityLevel>(
  { entries }: WatchCache,
  defaults: readonly T[],
): readonly T[] {
  const stored = [...entries.values()].map(({ object }) => object as T);
  const names = new Set(stored.map(({ metadata }) => metadata.name));
  return [...stored, ...defaults.filter(({ metadata }) => !names.has(metadata.name))];
}

/** Sorts the schemas by precedence, and leaves out those whose level does not exist. */
function prepareSchemas(schemas: readonly FlowSchema[], levels: ReadonlyMap<string, Level>): readonly FlowSchema[] {
  const precedence = ({ spec }: FlowSchema) => spec?.matchingPrecedence ?? 0;
  return schemas
    .filter(({ spec }) => levels.has(spec?.priorityLevelConfiguration.name ?? ''))
    .sort((a, b) => precedence(a) - precedence(b) || (a.metadata.name < b.metadata.name ? -1 : 1));
}

/** Divides the server's limit among the levels by their shares. */
function prepareLevels(levels: readonly PriorityLevel[], total: number): ReadonlyMap<string, Level> {
  const sharesOf = ({ spec }: PriorityLevel) =>
    spec?.limited?.nominalConcurrencyShares ?? spec?.exempt?.nominalConcurrencyShares ?? 0;
  const allShares = levels.reduce((sum, level) => sum + sharesOf(level), 0);
  return new Map(
    levels.map((level) => {
      const { name } = level.metadata;
      const seats = total === 0 ? Number.POSITIVE_INFINITY : Math.ceil((total * sharesOf(level)) / allShares);
      return [name, prepareLevel(name, level.spec?.limited, seats)];
    }),
  );
}

function prepareLevel(
  name: string,
  limited: flowcontrol.LimitedPriorityLevelConfiguration | undefined,
  seats: number,
): Level {
  if (limited === undefined || seats === Number.POSITIVE_INFINITY) return unlimited(name);
  const { lendablePercent = 0, borrowingLimitPercent, limitResponse } = limited;
  const isQueuing = limitResponse?.type === 'Queue';
  return {
    name,
    seats,
    guaranteed: seats - Math.round((seats * lendablePercent) / 100),
    borrowable:
      borrowingLimitPercent === undefined
        ? Number.POSITIVE_INFINITY
        : Math.round((seats * borrowingLimitPercent) / 100),
    queuing: isQueuing ? { queues: 64, handSize: 8, queueLengthLimit: 50, ...limitResponse.queuing } : undefined,
  };
}

function unlimited(name: string): Level {
  const seats = Number.POSITIVE_INFINITY;
  return { name, seats, guaranteed: seats, borrowable: 0, queuing: undefined };
}
