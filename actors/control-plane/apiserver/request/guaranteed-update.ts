/**
 * The guarded update (apiserver's `GuaranteedUpdate`).
 *
 * It changes the known object and writes it if no other client has written meanwhile, and otherwise tries again. It
 * starts from the watch cache, so that a write takes one round trip. Before it refuses, it reads the object from etcd.
 */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { AdditionalWrites } from '../../../../protocol/kubernetes/storage/additional-writes.ts';
import { atVersion, toStored } from '../../../../protocol/kubernetes/storage/stored-object.ts';
import type { KeyValue, KvCommitted, TxnBody } from '../../../../protocol/messages/etcd.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { toRequestedVersion, toStorageVersion } from '../custom-resources/versions.ts';
import type { DecisionContext } from '../state.ts';
import { cacheOf, objectOfKey, writtenObject } from '../watch/watch-cache.ts';
import { type InFlightRequest, type RequestEnd, refuseWith } from './in-flight-request.ts';
import { isRefusal } from './refusal.ts';
import type { AnyStep, Stage, StepTo } from './stages.ts';
import { isDryRun, putOp, transaction } from './write.ts';

/** What an update does to the object. */
export type UpdateVerdict =
  /** `object` has the version it was made from. */
  | {
      readonly do: 'put';
      readonly object: KubernetesObject;
      readonly with?: AdditionalWrites | undefined;
      /** For a Service: the keys of the addresses and ports that this server has picked for it. */
      readonly picked?: readonly string[] | undefined;
      /** For a deletion: the object is removed right after this write. */
      readonly thenRemove?: boolean;
    }
  | {
      readonly do: 'remove';
      readonly with?: AdditionalWrites | undefined;
      /** The object as the update would have stored it. A deletion has none. */
      readonly prepared?: KubernetesObject;
    }
  /** Nothing needs to be written. */
  | { readonly do: 'keep' };

/** The decision on an update. */
export type UpdateDecision = UpdateVerdict | { readonly do: 'refuse'; readonly status: Status };

/** The change of a large object, which is decided on after a pause, at the stage `at`. */
export interface UndecidedChange<Pause extends string = 'deciding'> {
  readonly do: 'decide';
  readonly at: Pause;
  readonly object: KubernetesObject;
}

/** The known object, from which an attempt starts. */
interface KnownObject {
  readonly existing: KubernetesObject;
  readonly revision: number;
}

/** One attempt to write. */
export interface UpdateAttempt extends KnownObject {
  readonly verdict: UpdateVerdict;
}

/** The data of the stages of a guarded update. `Own` is what its verb keeps meanwhile. */
export interface UpdateStages<Own> {
  /** `attempt`: the cached object, if it needs no change. */
  reading: Own & { readonly attempt: UpdateAttempt | undefined };
  committing: Own & { readonly attempt: UpdateAttempt };
}

/** The changed object that waits for a decision. `isCached`: the existing one is from the watch cache. */
interface UndecidedObject extends KnownObject {
  readonly object: KubernetesObject;
  readonly isCached: boolean;
}

/** The data of a stage that decides on a change after a pause. */
export type AfterPause<Own> = Own & { readonly undecided: UndecidedObject };

/** A successful write: the object after a put, or the last object (at the version of the deletion) after a removal. */
export interface WriteResult {
  readonly verdict: UpdateVerdict;
  readonly object: KubernetesObject;
}

/** What an update that goes on after its write keeps. An update with pauses does not go on. */
type Again<Own, Pause extends string> = [Pause] extends [never] ? { readonly again: Own } : never;

/**
 * The parts of a verb within a guarded update. `Pause`: its stages that follow a pause. `Exit`: the steps that it takes
 * if there is no object.
 */
export interface UpdateHandler<Own, Pause extends string = never, Exit extends AnyStep = never> {
  /** Decides on a change of the existing object, which has the requested version. */
  change(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    existing: KubernetesObject,
  ): UpdateDecision | UndecidedChange<Pause>;
  /** Handles a missing object. `last` is the one that was there before. By default the refusal is NotFound. */
  changeMissing?(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    last: KubernetesObject | undefined,
  ): RequestEnd | Exit;
  /** Ends the request after a successful write, or goes on with another update of the written object. */
  finish(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    result: WriteResult,
  ): RequestEnd | Again<Own, Pause>;
  /** Handles a failed guard of an additional write. `found` is what the guarded keys hold. By default, tries again. */
  retryBlocked?(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    verdict: UpdateVerdict,
    found: readonly KeyValue[],
  ): Own | Status;
  /** Returns the refusal for the client, if it is not that of `change`. */
  explainRefusal?(context: DecisionContext, request: InFlightRequest, own: Own, refusal: Status): Status;
}

/** The step after a decision on an object that etcd has just returned. */
type WriteStep<Own, Pause extends string> =
  StepTo<UpdateStages<Own>, 'committing'> | StepTo<Record<Pause, AfterPause<Own>>> | RequestEnd;
/** The step after a decision on a cached object, which may have to be read first. */
export type FirstStep<Own, Pause extends string> = StepTo<UpdateStages<Own>, 'reading'> | WriteStep<Own, Pause>;

/** The guarded update of a verb: its stages, and the steps between them. */
export class GuaranteedUpdate<Own, Pause extends string = never, Exit extends AnyStep = never> {
  /** Reads the object from etcd. */
  readonly reading: Stage<
    UpdateStages<Own>['reading'],
    'range',
    'committing' | Pause | Exit['to'],
    WriteStep<Own, Pause> | Exit
  >;
  /** Writes the change, if the object has not changed. */
  readonly committing: Stage<
    UpdateStages<Own>['committing'],
    'txn',
    'committing' | Pause | Exit['to'],
    WriteStep<Own, Pause> | Exit
  >;
  readonly #handler: UpdateHandler<Own, Pause, Exit>;

  /** `more` names the other stages of the verb that can follow. */
  constructor(handler: UpdateHandler<Own, Pause, Exit>, ...more: readonly (Pause | Exit['to'])[]) {
    this.#handler = handler;
    const next = ['committing', ...more] as const;
    this.reading = {
      for: 'range',
      next,
      ask: (_context, { key }) => ({ key }),
      after: (context, request, data, { kvs: [found] }) => this.#handleRead(context, request, data, found),
    };
    this.committing = {
      for: 'txn',
      next,
      ask: (_context, request, { attempt }) => guardedTransaction(request, attempt),
      after: (context, request, data, reply) =>
        reply.succeeded
          ? this.#finish(context, request, data, resultOf(context, request, data.attempt, reply))
          : this.#handleConflict(context, request, data, reply),
    };
  }

  /** Starts from the cached object and returns the first step. */
  begin(context: DecisionContext, request: InFlightRequest, own: Own): FirstStep<Own, Pause> {
    const entry = cacheOf(context.state, request.resource).entries.get(request.key);
    if (entry === undefined) return { to: 'reading', data: copyWith(own, { attempt: undefined }) };
    // The same text, but the one that etcd has: its log then keeps no copy, and its maps need not compare the two.
    request.key = entry.key;
    const change = this.#handler.change(context, request, own, toRequestedVersion(request, entry.object));
    return this.#followCached(context, request, own, { existing: entry.object, revision: entry.revision }, change);
  }

  /** Starts with an object that etcd has just returned. */
  changeCurrent(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    existing: KubernetesObject,
    revision = Number(existing.metadata.resourceVersion),
  ): WriteStep<Own, Pause> {
    const change = this.#handler.change(context, request, own, toRequestedVersion(request, existing));
    return this.#followCurrent(context, request, own, { existing, revision }, change);
  }

  /** Continues with the decision on a change that has waited for a pause. */
  decide<Next extends Pause = never>(
    context: DecisionContext,
    request: InFlightRequest,
    data: AfterPause<Own>,
    change: UpdateDecision | UndecidedChange<Next>,
  ): FirstStep<Own, Next> {
    const { undecided } = data;
    const own: Own = { ...data, undecided: undefined };
    return undecided.isCached
      ? this.#followCached(context, request, own, undecided, change)
      : this.#followCurrent(context, request, own, undecided, change);
  }

  /** Follows a decision on a cached object. It may be stale, so only a write needs no further look at etcd. */
  #followCached<Next extends Pause>(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    known: KnownObject,
    change: UpdateDecision | UndecidedChange<Next>,
  ): FirstStep<Own, Next> {
    if (change.do === 'decide') return pause(own, known, change, true);
    if (change.do === 'refuse') return { to: 'reading', data: copyWith(own, { attempt: undefined }) };
    const attempt = attemptOf(request, known, change);
    return attempt.verdict.do === 'keep'
      ? { to: 'reading', data: copyWith(own, { attempt }) }
      : this.#write(context, request, own, attempt);
  }

  #followCurrent<Next extends Pause>(
    context: DecisionContext,
    request: InFlightRequest,
    own: Own,
    known: KnownObject,
    change: UpdateDecision | UndecidedChange<Next>,
  ): WriteStep<Own, Next> {
    if (change.do === 'decide') return pause(own, known, change, false);
    if (change.do === 'refuse')
      return refuseWith(this.#handler.explainRefusal?.(context, request, own, change.status) ?? change.status);
    const attempt = attemptOf(request, known, change);
    const { verdict, existing } = attempt;
    return verdict.do === 'keep'
      ? this.#finish(context, request, own, { verdict, object: existing })
      : this.#write(context, request, own, attempt);
  }

  #write(context: DecisionContext, request: InFlightRequest, own: Own, attempt: UpdateAttempt): WriteStep<Own, never> {
    if (!isDryRun(request)) return { to: 'committing', data: copyWith(own, { attempt }) };
    const { verdict, existing } = attempt;
    return this.#finish(context, request, own, { verdict, object: verdict.do === 'put' ? verdict.object : existing });
  }

  #finish(context: DecisionContext, request: InFlightRequest, own: Own, result: WriteResult): WriteStep<Own, never> {
    const end: RequestEnd | { readonly again: Own } = this.#handler.finish(context, request, own, result);
    if ('do' in end) return end;
    return this.changeCurrent(context, request, end.again, result.object) as WriteStep<Own, never>;
  }

  #handleRead(
    context: DecisionContext,
    request: InFlightRequest,
    data: UpdateStages<Own>['reading'],
    found: KeyValue | undefined,
  ): WriteStep<Own, Pause> | Exit {
    const { attempt } = data;
    // The cached object is the current one, so there is still nothing to write.
    return attempt !== undefined && found?.modRevision === attempt.revision
      ? this.#finish(context, request, data, { verdict: attempt.verdict, object: attempt.existing })
      : this.#changeFound(context, request, data, found);
  }

  /** Tries again after the object, or what is written with it, has changed meanwhile. */
  #handleConflict(
    context: DecisionContext,
    request: InFlightRequest,
    data: UpdateStages<Own>['committing'],
    { results }: KvCommitted['body'],
  ): WriteStep<Own, Pause> | Exit {
    const { verdict, existing, revision } = data.attempt;
    const [current, ...others] = results.map((result) => (result.op === 'range' ? result.kvs[0] : undefined));
    if (current?.modRevision !== revision) return this.#changeFound(context, request, data, current);
    const blocking = others.filter((kv) => kv !== undefined);
    const own = this.#handler.retryBlocked?.(context, request, data, verdict, blocking) ?? data;
    return isRefusal(own) ? refuseWith(own) : this.changeCurrent(context, request, own, existing, revision);
  }

  /** Changes the object that etcd has returned, if there is one. */
  #changeFound(
    context: DecisionContext,
    request: InFlightRequest,
    data: UpdateStages<Own>['reading'],
    found: KeyValue | undefined,
  ): WriteStep<Own, Pause> | Exit {
    const { resource, name } = request;
    if (found !== undefined) {
      const existing = objectOfKey(context.state, resource, found);
      return this.changeCurrent(context, request, data, existing, found.modRevision);
    }
    const last = data.attempt?.existing;
    return this.#handler.changeMissing?.(context, request, data, last) ?? refuseWith(failure.notFound(resource, name));
  }
}

function pause<Own, Pause extends string>(
  own: Own,
  { existing, revision }: KnownObject,
  { at, object }: UndecidedChange<Pause>,
  isCached: boolean,
) {
  const data = copyWith(own, { undecided: { existing, revision, isCached, object } });
  return { to: at, data } as StepTo<Record<Pause, AfterPause<Own>>>;
}

/** Returns the attempt to do what was decided. A change that leaves the object as it is is none. */
function attemptOf(
  request: InFlightRequest,
  { existing, revision }: KnownObject,
  decided: UpdateVerdict,
): UpdateAttempt {
  if (decided.do !== 'put') return { existing, revision, verdict: decided };
  // A custom object is stored in its storage version, whatever version the client sent.
  const object = toStorageVersion(request, decided.object);
  const verdict = object === decided.object ? decided : { ...decided, object };
  return { existing, revision, verdict: deepEqual(object, existing) ? { do: 'keep' } : verdict };
}

function resultOf(
  { state }: DecisionContext,
  { resource }: InFlightRequest,
  { existing, verdict }: UpdateAttempt,
  { results: [result], revision }: KvCommitted['body'],
): WriteResult {
  const object = result?.op === 'put' ? writtenObject(state, resource, result.kv) : atVersion(existing, revision);
  return { verdict, object };
}

function guardedTransaction({ key, lease }: InFlightRequest, { verdict, revision }: UpdateAttempt): TxnBody {
  const own =
    verdict.do === 'put' ? putOp(key, toStored(verdict.object), lease ?? 0) : ({ op: 'delete', key } as const);
  const companions = verdict.do === 'keep' ? undefined : verdict.with;
  return transaction({ key, target: 'mod', op: '=', value: revision }, own, companions);
}
