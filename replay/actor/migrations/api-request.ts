/**
 * Requests in states that an earlier release has saved, whose stages had other names and kept their data elsewhere. A
 * recorded run can go on from such a state.
 */

import { bodyOf, type InFlightRequest } from '../../../actors/control-plane/apiserver/request/in-flight-request.ts';
import type { Verb } from '../../../actors/control-plane/apiserver/request/route.ts';
import type { ObjectPatch } from '../../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';

/** A request as it was saved. Only such a request has the field `attempt`. */
type EarlierRequest = Omit<InFlightRequest, 'verb' | 'work'> & {
  verb: Verb;
  work: EarlierWork | undefined;
  attempt?: EarlierAttempt | undefined;
};

/** The data of all stages of a verb together. */
interface EarlierWork {
  readonly creationTimestamp?: string;
  readonly waitingSinceMs?: number;
  readonly prepared?: KubernetesObject;
  readonly picked?: readonly string[];
  readonly applyStage?: 'merge' | 'decode';
  readonly thenRemove?: boolean;
  readonly isMarked?: boolean;
}

interface EarlierAttempt {
  readonly existing: KubernetesObject;
  readonly revision: number;
  readonly verdict: { readonly do: string };
  readonly undecided?: { readonly object: KubernetesObject; readonly isCached: boolean };
}

/** Gives a request of an earlier release the stage and the data that it has today. */
export function migrateRequest(request: InFlightRequest): void {
  if (!('attempt' in request)) return;
  const earlier = request as unknown as EarlierRequest;
  const { attempt, work, verb } = earlier;
  if (verb === 'patch' && bodyOf<ObjectPatch>(request).patchType === 'apply') earlier.verb = 'apply';
  earlier.stage = stageOf(earlier);
  if (work?.creationTimestamp === undefined) request.work = updateData(work, attempt);
  delete earlier.attempt;
}

function stageOf({ stage, work = {} }: EarlierRequest): string {
  if (work.creationTimestamp !== undefined) {
    if (stage === 'committing') return 'creating';
    return stage === 'account' && work.waitingSinceMs !== undefined ? 'late account' : stage;
  }
  if (stage !== 'deciding' || work.applyStage === undefined) return stage;
  return work.applyStage === 'merge' ? 'merging' : 'decoding';
}

/** Returns the data of an update. Some verbs kept none. */
function updateData(work: EarlierWork | undefined, attempt: EarlierAttempt | undefined): object {
  if (attempt === undefined) return { ...work, attempt };
  const { existing, revision, verdict, undecided } = attempt;
  if (undecided !== undefined) return { ...work, undecided: { existing, revision, ...undecided } };
  const { prepared, picked, thenRemove = false, isMarked = false } = work ?? {};
  const more = { prepared, picked, thenRemove: thenRemove && !isMarked };
  return { ...work, attempt: { existing, revision, verdict: { ...verdict, ...more } } };
}
