/**
 * Provides the values for the names in an expression at one moment of a run. Each is converted when it is first used.
 */

import type { ObservedActors } from '../../../cluster/addons/observed-actors.ts';
import type { CelField } from '../../../protocol/kubernetes/cel/cel-type.ts';
import { CelMap, Duration, List, Timestamp, type Value } from '../../../protocol/kubernetes/cel/value.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';
import { apiValue } from './api-value.ts';
import type { CelEnvironment, NamedKind } from './environment.ts';
import type { Expression } from './expression.ts';

/** Results of the requests of a flow. Latencies are in ms, and NaN where no request succeeded. */
export interface FlowFigures {
  readonly requests: number;
  readonly failed: number;
  latencyMs(share: number): number;
}

/** The values by their names in an expression. */
export type Variables = Readonly<Record<string, Value>>;

/** The source of all values. */
export interface Activation {
  readonly objects: StoredObjects;
  /** Returns ms since the Unix epoch, independent of the machines' clocks. */
  now(): number;
  flow(name: string): FlowFigures;
  /** Returns what the machines of node groups have cost. */
  cost(): number;
  /** Absent where no actor can be seen. */
  readonly actors?: Pick<ObservedActors, 'of' | 'whyUnseen' | 'takeUncopiedRead'>;
  /** Called once for a function that has read a part of a context which could not be copied. */
  onUncopiedRead?(name: string, why: string): void;
}

/** Returns the variables that an expression uses. */
export function variablesOf({ program, vocabulary }: Expression, activation: Activation): Variables {
  const { objects } = activation;
  return Object.fromEntries(
    [...program.usedVariables].map((name) => {
      const kind = vocabulary.kinds.get(name);
      if (kind !== undefined) return [name, objectList(kind, objects)];
      if (name === 'cost') return [name, activation.cost()];
      return [name, name === 'now' ? timestampOf(activation.now()) : trafficOf(activation, vocabulary)];
    }),
  );
}

function objectList({ resource, schema }: NamedKind, objects: StoredObjects): List {
  const all = [...objects.of(resource).values()];
  return new List(all.length, (place) => apiValue(all[place], schema));
}

/** Converts ms into a timestamp, rounded to µs as the engine counts. */
function timestampOf(ms: number): Timestamp {
  return new Timestamp(BigInt(Math.round(ms * 1000)) * 1000n);
}

function trafficOf({ flow }: Activation, { types }: CelEnvironment): CelMap {
  const type = types.get('traffic');
  const flows = type?.kind === 'object' ? type.fields : new Map<string, CelField>();
  const find = (word: Value) => {
    const name = flows.get(String(word))?.name;
    return name === undefined ? undefined : flowValue(flow(name));
  };
  return new CelMap(flows.size, () => [...flows.keys()], find, true);
}

function flowValue({ requests, failed, latencyMs }: FlowFigures): CelMap {
  const duration = (share: number) => new Duration(BigInt(Math.round((latencyMs(share) || 0) * 1e6)));
  const values: Readonly<Record<string, () => Value>> = {
    requests: () => BigInt(requests),
    failed: () => BigInt(failed),
    success: () => (requests === 0 ? 1 : 1 - failed / requests),
    p50: () => duration(0.5),
    p90: () => duration(0.9),
    p99: () => duration(0.99),
  };
  const names = Object.keys(values);
  return new CelMap(
    names.length,
    () => names,
    (name) => values[String(name)]?.(),
    true,
  );
}
