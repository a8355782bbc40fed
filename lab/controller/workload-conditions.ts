/** Evaluates the conditions of a workload on the objects in etcd: what its steps wait for, and what it claims. */

import type { Engine } from '../../engine/engine.ts';
import { keyOf } from '../../protocol/kubernetes/meta.ts';
import { describeCondition, evaluateCondition, whyUnchecked } from '../../story/conditions/conditions.ts';
import { contextOver } from '../../story/conditions/object-source.ts';
import type { Claim, Condition } from '../../story/format/condition.ts';
import { livenessProperties } from '../../story/invariants/cluster/built-in.ts';
import type { EtcdView } from '../../story/invariants/cluster/etcd-view.ts';
import type { ObjectWrite } from '../../story/invariants/cluster/stored-objects.ts';
import type { ConditionResult } from '../../story/invariants/condition-result.ts';
import { celEnvironmentOf } from '../../story/invariants/custom/environment.ts';
import { type AppliedObjects, forgetApplied, noteApplied } from '../../story/play/applied-objects.ts';
import { ObjectCensus } from '../../story/play/object-census.ts';
import type { ConditionContext, RunContext } from '../../story/play/run-context.ts';
import { describeUnchecked } from '../../story/play/warnings/run-warnings.ts';
import { kindsOf } from '../../story/story-kinds.ts';
import type { BrokenClaim } from './recorded-run.ts';
import type { UserWrite, Workload } from './workload.ts';

/** The conditions of one run. */
export class WorkloadConditions {
  private readonly applied: AppliedObjects = new Map();
  readonly #context: Partial<RunContext>;
  readonly #etcd: EtcdView;
  readonly #workload: Workload;
  /** The claims for all times that have held, with what was seen when they no longer did. */
  private readonly held = new Map<Claim, string | undefined>();
  /** Those of them that have seen what they are about. */
  private readonly checked = new Set<Claim>();
  private readonly census = new ObjectCensus();

  constructor(engine: Engine, etcd: EtcdView, workload: Workload) {
    this.#etcd = etcd;
    const { first } = workload;
    this.#workload = workload;
    const objects = first.flatMap((write) => (write.verb === 'apply' ? [write.object] : []));
    const environment = celEnvironmentOf([], objects);
    for (const resource of etcd.objects.resources)
      for (const object of etcd.objects.of(resource).values()) this.census.add(resource, object);
    this.#context = {
      engine,
      etcd,
      applied: this.applied,
      census: this.census,
      names: new Map(),
      kinds: kindsOf(objects),
      vocabulary: () => environment,
    };
  }

  /** Notes what was applied and deleted, for `ready: all`. */
  noteWrite({ verb, kind, namespace, name }: UserWrite): void {
    if (verb === 'apply') noteApplied(this.applied, { kind, namespace, name });
    if (verb === 'delete') forgetApplied(this.applied, { kind, namespace, name });
  }

  evaluate(condition: Condition): ConditionResult {
    return evaluateCondition(this.#contextNow(), condition, 0);
  }

  /** Looks whether the claims for all times hold after a write. Each begins to count when it first holds. */
  handleWrite(write: ObjectWrite): void {
    this.census.handleWrite(write);
    for (const claim of this.#workload.always) {
      if (this.held.get(claim) !== undefined) continue;
      const { holds, seen } = this.evaluate(claim);
      if (holds) this.held.set(claim, undefined);
      else if (this.held.has(claim)) this.held.set(claim, seen);
      if (holds && !this.checked.has(claim) && this.#whyUnchecked(claim) === undefined) this.checked.add(claim);
    }
  }

  /** Returns all claims that do not hold at the end, and what every healed cluster reaches and this one has not. */
  brokenClaims(): BrokenClaim[] {
    const { always, expect } = this.#workload;
    const { objects } = this.#etcd;
    return [
      ...always.flatMap((claim) => {
        const seen = this.held.has(claim) ? this.held.get(claim) : 'it never held';
        return seen === undefined ? [] : [{ claim: nameOf(claim), seen }];
      }),
      ...expect.flatMap((claim) => {
        const { holds, seen } = this.evaluate(claim);
        return holds ? [] : [{ claim: nameOf(claim), seen }];
      }),
      ...livenessProperties.flatMap(({ name, missing }) => {
        const seen = missing(objects);
        return seen === undefined ? [] : [{ claim: name, seen }];
      }),
    ];
  }

  /** Describes the claims that hold at the end, and have checked nothing. */
  uncheckedClaims(): string[] {
    const { always, expect } = this.#workload;
    return [...always.filter((claim) => !this.checked.has(claim)), ...expect].flatMap((claim) => {
      const why = this.evaluate(claim).holds ? this.#whyUnchecked(claim) : undefined;
      return why === undefined ? [] : [describeUnchecked(nameOf(claim), why)];
    });
  }

  /** `ready` would need the histories of workloads, which only a story keeps. */
  #whyUnchecked({ ready, ...condition }: Condition): string | undefined {
    return whyUnchecked(this.#contextNow(), condition);
  }

  /** A workload is checked to use no condition that needs more. */
  #contextNow(): ConditionContext {
    const { objects } = this.#etcd;
    return contextOver(this.#context as RunContext, {
      all: (resource) => [...objects.of(resource).values()],
      find: (resource, namespace, name) => objects.of(resource).get(keyOf(namespace, name)),
    });
  }
}

function nameOf({ say, ...condition }: Claim): string {
  return say ?? describeCondition(condition);
}
