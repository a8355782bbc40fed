/** The edits in a story's file of changes. They enter a run early and in batches, as the plans of a simulated user. */

import type { RecordedInput } from '../../../engine/core/engine-input.ts';
import { findResource } from '../../../protocol/kubernetes/resources.ts';
import type { ChangesPlan, PlannedChange } from '../../../protocol/messages/user.ts';
import type { OutsideEvent } from '../facts/outside-events.ts';

/** A change, and the input that has planned it. */
export interface PlannedEdit {
  readonly change: PlannedChange;
  readonly input: RecordedInput;
}

function changesOf({ deed }: RecordedInput): readonly PlannedChange[] {
  return 'say' in deed && deed.args[1] === 'changes.plan' ? (deed.args[2] as ChangesPlan['body']).changes : [];
}

/** Returns a function that finds the plan behind a write. */
export function plannedEditFinder(inputs: readonly RecordedInput[], epochMs: number) {
  const byObject = Map.groupBy(
    inputs.flatMap((input) => changesOf(input).map((change): PlannedEdit => ({ change, input }))),
    ({ change: { target } }) => `${findResource(target.resource)?.kind ?? ''} ${target.namespace ?? ''}/${target.name}`,
  );
  return ({ write, input, atMs }: OutsideEvent): PlannedEdit | undefined => {
    if (write === undefined || input !== undefined) return undefined;
    const edits = byObject.get(`${write.kind} ${write.namespace ?? ''}/${write.name}`);
    return edits?.findLast(({ change }) => change.at - epochMs <= atMs + 1);
  };
}

/** Returns an input without some of the changes that it plans. */
export function withoutEdits(input: RecordedInput, edits: readonly PlannedEdit[]): RecordedInput {
  const { deed } = input;
  const left = new Set(edits.filter((edit) => edit.input === input).map(({ change }) => change));
  if (left.size === 0 || !('say' in deed)) return input;
  const changes = changesOf(input).filter((change) => !left.has(change));
  const args: readonly unknown[] = deed.args;
  return { ...input, deed: { ...deed, args: args.with(2, { changes }) } as unknown as typeof deed };
}
