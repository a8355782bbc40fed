/** The condition `traffic`: the results of the requests that a story sends from outside. */

import { formatPercent } from '../../protocol/text/counts.ts';
import type { CountComparison } from '../format/basic-values.ts';
import { phases, type TrafficCondition } from '../format/condition-fields.ts';
import type { ConditionResult } from '../invariants/condition-result.ts';
import { finishFaultPhases } from '../play/fault-phases.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { latencyOf, successOf } from '../play/traffic-meter.ts';
import {
  count,
  enumSchema,
  type FieldSchemas,
  latency,
  objectSchema,
  percentageComparison,
  textSchema,
} from '../schema/schema-builders.ts';
import { describeComparison, parseComparison, satisfies } from '../value-formats.ts';
import { type ConditionDefinition, type EvaluationStart, timePassing } from './definition.ts';

const phaseText = {
  before: ' before the fault',
  fault: ' during the fault',
  after: ' after healing',
  change: ' during changes',
};

export const traffic: ConditionDefinition<TrafficCondition> = {
  schema: objectSchema('The results of the requests.', {
    of: textSchema('Which traffic; all by default.', 'visitors'),
    during: enumSchema(
      'The phase: before the first fault, from then until the cluster has healed, after that, or while a change such as a rollout or a drain is in progress; all by default.',
      ...phases,
    ),
    success: percentageComparison('The share of successful requests.'),
    failed: count('How many requests failed.'),
    p50: latency('The median latency of successful requests.'),
    p99: latency('The latency that 99 % of successful requests did not exceed.'),
  } satisfies FieldSchemas<TrafficCondition>),

  check(validator, path, condition) {
    const names = (validator.story.traffic ?? []).map(({ name }) => name);
    if (condition.of !== undefined) validator.expectKnown([...path, 'of'], condition.of, 'traffic', names);
    else if (names.length === 0) validator.refuse(path, 'the story has no traffic', 'add "traffic: ..."', 'key');
    if (['success', 'failed', 'p50', 'p99'].every((part) => !(part in condition)))
      validator.refuse(path, 'has no condition', 'add success, failed, p50 or p99');
  },

  describe({ of = 'traffic', during, success, failed, p50, p99 }) {
    const limits = [
      success && `success ${success}`,
      failed !== undefined && `failed requests: ${describeComparison(failed)}`,
      p50 && `p50 ${p50}`,
      p99 && `p99 ${p99}`,
    ].filter((limit) => typeof limit === 'string');
    return `${of}${during === undefined ? '' : phaseText[during]}: ${limits.join(', ')}`;
  },

  evaluate(context, { of, during, success, failed, p50, p99 }, { requests }) {
    const measured = context.meter.measured(of, during, context, requests);
    const sum = measured.ok + measured.failed;
    if (sum === 0) return { holds: false, seen: 'no request was sent in that time' };
    const parts: ConditionResult[] = [];
    const add = (comparison: CountComparison | undefined, value: number, seen: string) => {
      if (comparison !== undefined) parts.push({ holds: satisfies(parseComparison(comparison), value), seen });
    };
    const median = latencyOf(measured, 0.5);
    const latest = latencyOf(measured, 0.99);
    add(success, successOf(measured), `${formatPercent(successOf(measured))} of ${sum} requests answered`);
    add(failed, measured.failed, `${measured.failed} of ${sum} requests failed`);
    add(p50, median, `p50 ${median.toFixed(1)}ms`);
    add(p99, latest, `p99 ${latest.toFixed(1)}ms`);
    return { holds: parts.every(({ holds }) => holds), seen: parts.map(({ seen }) => seen).join(', ') };
  },

  // It does not hold without a request.
  whyUnchecked: () => undefined,

  ask(context, { success, failed, p50, p99, ...which }, since) {
    const { period, measured } = countedBy(context, which, since);
    if (measured.ok + measured.failed === 0) return [{ about: 'objects' }];
    const fails = (limits: object) => !traffic.evaluate(context, { ...which, ...limits }, since).holds;
    const isLossy = measured.failed > 0 && (measured.ok === 0 || fails({ success, failed }));
    return [
      ...(isLossy ? [{ about: 'failures', ...period } as const] : []),
      ...(fails({ p50, p99 }) ? [{ about: 'latency', ...period } as const] : []),
    ];
  },

  dependencies: () => timePassing(1000),

  fetch(context, reader) {
    if (reader === 'expectation') finishFaultPhases(context);
    if (reader !== 'claim') context.meter.read();
  },
};

/** Returns the requests that a condition counts now, and when they were sent. */
export function countedBy(context: ConditionContext, { of, during }: TrafficCondition, { requests }: EvaluationStart) {
  const { meter, engine, startMs } = context;
  const measured = meter.measured(of, during, context, requests);
  const { from = startMs, to = engine.now() } = measured.span ?? {};
  const flows = of === undefined ? [...meter.names] : [of];
  return { measured, period: { flows, fromMs: from - startMs, toMs: to + 1000 - startMs } };
}
