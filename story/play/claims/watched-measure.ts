/** One measure during a run: the maximum, minimum or last value of its expression, or how long it is true. */

import { dependenciesOf, expressionInputs, expressionOf } from '../../conditions/cel.ts';
import { type Aggregation, aggregations, type Measure } from '../../format/condition.ts';
import type { CheckCode } from '../../invariants/custom/check-code.ts';
import { evaluateBoolean, evaluateNumber } from '../../invariants/custom/evaluate.ts';
import type { Expression } from '../../invariants/custom/expression.ts';
import type { Measurement } from '../../invariants/custom/measurement.ts';
import type { CustomMeasure } from '../../outcome.ts';
import { parseMs } from '../../value-formats.ts';
import type { ConditionContext } from '../run-context.ts';
import { ConditionWatcher } from './condition-watcher.ts';

/** Follows one measure. */
export class WatchedMeasure {
  readonly watcher: ConditionWatcher;
  private readonly context: ConditionContext;
  private readonly measure: Measure;
  private readonly aggregation: Aggregation;
  private readonly expression: Expression | CheckCode;
  private amount: Measurement | undefined;
  private isTrue = false;
  private lastMs: number;

  constructor(context: ConditionContext, measure: Measure) {
    this.context = context;
    this.measure = measure;
    this.aggregation = aggregations.find((one) => measure[one] !== undefined) ?? 'last';
    this.expression = expressionOf(
      context,
      measure[this.aggregation] ?? '',
      this.aggregation === 'time' ? 'truth' : 'number',
    );
    this.watcher = new ConditionWatcher(context, dependenciesOf(this.expression), measure.during, () =>
      this.evaluate(),
    );
    this.lastMs = context.engine.now();
  }

  /** Adds the time that has passed if the expression is true. */
  addElapsedTime(): void {
    const now = this.context.engine.now();
    if (this.aggregation === 'time' && this.watcher.counts) {
      const passedMs = this.isTrue ? now - this.lastMs : 0;
      this.amount = { value: (this.amount?.value ?? 0) + passedMs, unit: 'duration' };
    }
    this.lastMs = now;
  }

  /** The value until now; undefined where there was never anything to measure. */
  get result(): CustomMeasure | undefined {
    const amount = this.amount;
    const aggregation = this.aggregation;
    const measure = this.measure;
    return amount && { name: measure.say, ...amount, worst: aggregation === 'least' ? 'least' : 'most' };
  }

  /** Evaluates the expression now. */
  evaluate(countsOverdue = false): void {
    const outlook = this.context;
    const expression = this.expression;
    const aggregation = this.aggregation;
    const measure = this.measure;
    const fromMs = measure.over === undefined ? 0 : outlook.engine.now() - parseMs(measure.over);
    const activation = expressionInputs(outlook, { fromMs, countsOverdue });
    if (aggregation === 'time') this.isTrue = evaluateBoolean(expression, activation).holds;
    else if (this.watcher.counts) this.#aggregate(evaluateNumber(expression, activation));
  }

  #aggregate(now: Measurement | undefined): void {
    const amount = this.amount;
    const aggregation = this.aggregation;
    if (now === undefined) return;
    const isTaken =
      amount === undefined ||
      aggregation === 'last' ||
      (aggregation === 'most' ? now.value > amount.value : now.value < amount.value);
    if (isTaken) this.amount = now;
  }
}
