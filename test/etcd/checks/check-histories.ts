/** Runs all checkers over the recorded histories of a run. */

import { checkLinearizability } from '../../../protocol/linearizability.ts';
import type { RecordedCall, WatchHistory } from '../clients/history.ts';
import { describeViolation } from './describe-etcd-history.ts';
import { etcdModel, modelCalls } from './etcd-model.ts';
import { uniteHistory } from './revision-history.ts';
import { checkSnapshotReads } from './snapshot-reads.ts';
import { checkWatch } from './watch-guarantees.ts';

/** The histories that clients have recorded. */
export interface ClientHistories {
  readonly calls: readonly RecordedCall[];
  readonly watches: readonly WatchHistory[];
  /** Start of the run in ms since the Unix epoch. Times in messages are relative to it. */
  readonly epochMs: number;
  /** Every watch must have received everything up to this revision. Without it, the end of watches is not checked. */
  readonly toldUntil?: number;
  /** How much too fast a clock may have run: 0.05 for 5 %. */
  readonly fastest?: number;
}

/** Returns all violations as text. */
export function checkHistories(records: ClientHistories): string[] {
  const { calls, watches, epochMs, toldUntil, fastest } = records;
  const history = uniteHistory(calls, watches);
  const violations = [...history.contradictions];
  const options = { epochMs, ...(toldUntil !== undefined && { toldUntil }) };
  for (const watch of watches) violations.push(...checkWatch(watch, history, options).map(({ words }) => words));
  const result = checkLinearizability(modelCalls(calls, fastest), etcdModel(history));
  if (result.verdict !== 'linearizable') violations.push(describeViolation(result, epochMs, history));
  else violations.push(...checkSnapshotReads(calls, result.order, epochMs));
  return violations;
}
