/** Evaluates JavaScript functions as conditions or measures of a cluster, as an alternative to CEL expressions. */

import { closestWord } from '../../../protocol/spelling.ts';
import type { ConditionResult } from '../condition-result.ts';
import type { Activation } from './activation.ts';
import type { CelEnvironment } from './environment.ts';
import type { Measurement } from './measurement.ts';

/** A function of a user's module. Its argument has everything that expressions can name, and is read-only. */
// biome-ignore lint/suspicious/noExplicitAny: the user's module declares the type of the argument.
export type CheckFunction = (seen: any) => unknown;

/** A function, and the resources it has read so far. Only a change of those can change its result. */
export interface CheckCode {
  readonly judging: CheckFunction;
  /** Its reference in the story, or the text of an add-on's claim. */
  readonly name: string;
  readonly vocabulary: CelEnvironment;
  readonly resources: Set<string>;
  /** The flows of traffic that it has read. */
  readonly flows: Set<string>;
  /** The machines whose actors it has read. */
  readonly machines: Set<string>;
  /** Whether it has read `now`. */
  readsTime: boolean;
  /** Whether its result can change without a write, since it has read the time, the traffic or actors. */
  isTimed: boolean;
  /** Set once it has read what could not be copied from a program. From then on it has no results. */
  whyUnjudged?: string;
}

/** Wraps a function that has not read anything yet. */
export function makeCheckCode(
  checkFunction: CheckFunction,
  vocabulary: CelEnvironment,
  name = checkFunction.name,
): CheckCode {
  return {
    judging: checkFunction,
    name,
    vocabulary,
    resources: new Set(),
    flows: new Set(),
    machines: new Set(),
    readsTime: false,
    isTimed: false,
  };
}

/** Evaluates a function as a condition. It holds for `true`; a text describes what was observed instead. */
export function evaluateCode(code: CheckCode, activation: Activation): ConditionResult {
  const result = callFunction(code, activation);
  // Its warning keeps the run from passing.
  if (code.whyUnjudged !== undefined) return { holds: true, seen: `not checked: ${code.whyUnjudged}` };
  if (result instanceof Error) return { holds: false, seen: `it failed: ${result.message}` };
  if (typeof result === 'string') return { holds: false, seen: result };
  return { holds: result === true, seen: result === true ? 'it is true' : 'it is false' };
}

/** Evaluates a function as a measure; returns undefined where the result is not a number. */
export function measureCode(code: CheckCode, activation: Activation): Measurement | undefined {
  const result = callFunction(code, activation);
  return typeof result === 'number' && Number.isFinite(result) ? { value: result, unit: 'number' } : undefined;
}

function callFunction(code: CheckCode, activation: Activation): unknown {
  if (code.whyUnjudged !== undefined) return undefined;
  const result = tryFunction(code, activation);
  // The function may have caught the error of such a read.
  const uncopied = activation.actors?.takeUncopiedRead();
  if (uncopied === undefined) return result;
  code.whyUnjudged = `it reads ${uncopied}`;
  activation.onUncopiedRead?.(code.name, code.whyUnjudged);
  return undefined;
}

function tryFunction(code: CheckCode, activation: Activation): unknown {
  const seen = new Proxy({}, { get: (_, name) => lookUp(code, activation, String(name)) });
  try {
    return code.judging(seen);
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

function lookUp(code: CheckCode, activation: Activation, name: string): unknown {
  const { kinds, types } = code.vocabulary;
  // With its group, a custom resource can be read whether or not the story defines it.
  const resource = kinds.get(name)?.resource ?? (name.includes('.') ? name : undefined);
  if (resource !== undefined) {
    code.resources.add(resource);
    return [...activation.objects.of(resource).values()];
  }
  code.isTimed = true;
  code.readsTime ||= name === 'now';
  if (name === 'now') return activation.now();
  if (name === 'traffic') return trafficProxy(code, activation);
  if (name === 'actors')
    return (machine: string) => {
      code.machines.add(machine);
      return activation.actors?.of(machine) ?? [];
    };
  const suggestion = closestWord(name, [...types.keys(), 'actors']);
  throw new Error(`there is no "${name}" to read${suggestion === undefined ? '' : `: did you mean "${suggestion}"?`}`);
}

function trafficProxy({ flows }: CheckCode, { flow }: Activation): object {
  const read = (name: string) => {
    flows.add(name);
    return figures(flow(name));
  };
  return new Proxy({}, { get: (_, name) => read(String(name)) });
}

function figures({ requests, failed, latencyMs }: ReturnType<Activation['flow']>): object {
  const success = requests === 0 ? 1 : 1 - failed / requests;
  return { requests, failed, success, p50Ms: latencyMs(0.5), p90Ms: latencyMs(0.9), p99Ms: latencyMs(0.99) };
}
