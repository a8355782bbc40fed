/**
 * Finds the containers that really compute for so long that their liveness probe would restart them. Real CPU time does
 * not repeat, so only a run from the start may ask for this, and it is in no trace.
 */

import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import type { Evidence } from '../../protocol/evidence.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { Container, Pod } from '../../protocol/objects.ts';
import type { Computation, ComputingMeter } from '../../runtimes/process/computations.ts';

export class LongComputations implements Recorder {
  readonly #engine: Engine;
  readonly #pods: () => readonly Pod[];
  /** The addresses of the containers that run Linux or Node.js programs. */
  readonly #containers = new Set<string>();
  /** By the names of containers. */
  readonly #longest = new Map<string, Computation & { readonly allowedMs: number }>();

  #isStopped = false;

  constructor(engine: Engine, pods: () => readonly Pod[]) {
    this.#engine = engine;
    this.#pods = pods;
  }

  get omissions(): Omission[] {
    const seconds = (ms: number) => `${Number((ms / 1000).toFixed(1))} s`;
    return [...this.#longest].map(([subject, { executable, ms, allowedMs }]) => ({
      name: 'computing',
      subject,
      text: `${executable} in the container ${subject} has really computed for ${seconds(ms)} without waiting, in no virtual time, and its liveness probe gives up after ${seconds(allowedMs)}`,
    }));
  }

  /** Ends the measuring, before the run goes back to a checkpoint. */
  stop(): void {
    this.#isStopped = true;
    this.#longest.clear();
  }

  reported(address: string, evidence: Evidence): void {
    const name = evidence.type === 'omission.found' && evidence.omission.name;
    if (name === 'linux' || name === 'node') this.#containers.add(address);
  }

  ended({ address }: { address: string }): void {
    this.#containers.delete(address);
  }

  stepped(address: string): void {
    if (this.#isStopped || !this.#containers.has(address)) return;
    const { programs = {} } = this.#engine.selfOf(address).state as AppContainerState;
    for (const state of Object.values(programs)) {
      const computation = (state as { computing?: ComputingMeter } | undefined)?.computing?.takeLongest();
      if (computation !== undefined) this.#judge(this.#engine.inputOf(address) as ContainerInput, computation);
    }
  }

  #judge({ namespace, pod: podName, config: { name } }: ContainerInput, computation: Computation): void {
    // No probe is shorter.
    if (computation.ms < 1000 || computation.ms <= (this.#longest.get(name)?.ms ?? 0)) return;
    const pod = this.#pods().find(({ metadata }) => metadata.name === podName && metadata.namespace === namespace);
    const statuses = [...(pod?.status?.initContainerStatuses ?? []), ...(pod?.status?.containerStatuses ?? [])];
    const containers = [...(pod?.spec.initContainers ?? []), ...(pod?.spec.containers ?? [])];
    if (!statuses.some((status) => status.name === name && status.ready)) return;
    const allowedMs = allowedSilenceMs(containers.find((container) => container.name === name)?.livenessProbe);
    if (computation.ms >= allowedMs) this.#longest.set(name, { ...computation, allowedMs });
  }
}

/** Returns the shortest time without an answer that can end in a restart. Linux itself accepts a probe's connection. */
export function allowedSilenceMs(probe: Container['livenessProbe']): number {
  if (probe === undefined || probe.tcpSocket !== undefined) return Number.POSITIVE_INFINITY;
  const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe;
  return 1000 * ((failureThreshold - 1) * Math.max(periodSeconds, timeoutSeconds) + timeoutSeconds);
}
