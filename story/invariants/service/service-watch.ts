/** Follows how the clients of a story are served over time, and which of their servers run. */

import {
  type CallCompletion,
  type CallInvocation,
  type ClientsProgram,
  clientLogs,
  targetOf,
  withDefaults,
} from '../../../protocol/client-history.ts';
import type { Story } from '../../format/story.ts';
import type { CallRates, WriteGap } from '../../outcome.ts';
import type { FaultInjection } from '../../play/fault-record.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';
import { phasesOf, sizeOf, type TimedFault, withDowntime } from './healthy-core.ts';
import { gapOf, judgeService, noticedMs, type ServiceRecord, type ServiceVerdict } from './outages.ts';
import { PodLives } from './pod-lives.ts';
import { longer, WriteGaps } from './write-gaps.ts';

/** Returns the longest time without a write when these pods are killed in turn; undefined if that cannot be measured. */
export type KillMeter = (pods: readonly string[]) => number | undefined;

export interface ServiceResults {
  readonly longestGap: WriteGap | undefined;
  /** How long the clients have waited for a write after the end of the last fault. */
  readonly recoveryMs: number;
  judge(measureKills?: KillMeter): ServiceVerdict[];
}

/** The rates of a long run have wider steps. */
const stepsMax = 300;

export class ServiceWatch {
  readonly pods = new PodLives();
  private readonly settings: readonly ClientsProgram[];
  /** By the address of their container. */
  private readonly clients = new Map<string, { readonly settings: ClientsProgram; readonly gaps: WriteGaps }>();

  constructor(story: Story | undefined) {
    this.settings = (story?.cluster?.images ?? []).flatMap(({ workload }) => workload?.clients ?? []);
  }

  get hasClients(): boolean {
    return this.settings.length > 0;
  }

  get hasPromise(): boolean {
    return this.settings.some(({ tolerates }) => tolerates !== undefined);
  }

  handleLog(address: string, message: string, fields: Readonly<Record<string, unknown>>, nowMs: number): void {
    if (message === clientLogs.started) {
      const settings = this.settings.find((one) => targetOf(one) === fields.target);
      if (settings !== undefined) this.clients.set(address, { settings, gaps: new WriteGaps() });
    } else if (message === clientLogs.invoked) {
      const call = fields as unknown as CallInvocation;
      if (call.name === 'replaceMember') this.pods.handleReplacing(call.key, nowMs);
      this.clients.get(address)?.gaps.handleStart(call, nowMs);
    } else if (message === clientLogs.completed) {
      const { settings, gaps } = this.clients.get(address) ?? {};
      const end = fields as unknown as CallCompletion;
      const call = gaps?.callOf(end.client);
      if (call?.name === 'replaceMember' && end.error === undefined) this.pods.handleReplaced(call.key, nowMs);
      const server = gaps?.handleEnd(end, nowMs);
      if (server !== undefined) this.pods.handleServed(settings?.adapter ?? server, nowMs);
    }
  }

  findResults(injections: readonly FaultInjection[], objects: StoredObjects, endMs: number): ServiceResults {
    const faults = injections.flatMap(timedFaultsOf);
    const all = [...this.clients].map(([address, { settings, gaps }]) => {
      const { servers, adapter } = withDefaults(settings);
      const system = this.pods.findSystem([...servers, adapter], address, objects);
      const phases = phasesOf(system, faults, endMs);
      const record: ServiceRecord = {
        ...settings,
        waits: gaps.findWaits(),
        phases,
        faults: faults.map((fault) => withDowntime(fault, system)),
        size: sizeOf(system),
      };
      const longest = gaps.findLongest(endMs);
      const firstPods = system.members.slice(0, record.size).map(({ name }) => name);
      return { record, firstPods, gap: longest && gapOf(record, longest) };
    });
    const healedMs = faults.reduce((latest, { untilMs }) => Math.max(latest, untilMs), 0);
    const waits = all.flatMap(({ record }) => record.waits).filter(({ fromMs }) => fromMs < healedMs + noticedMs);
    return {
      recoveryMs: waits.reduce((most, { untilMs }) => Math.max(most, untilMs - healedMs), 0),
      longestGap: all.flatMap(({ gap }) => gap ?? []).reduce<WriteGap | undefined>(longer, undefined),
      judge: (measure) => all.map(({ record, firstPods }) => judgeService(record, () => measure?.(firstPods.sort()))),
    };
  }

  findRates(endMs: number): CallRates {
    const stepSeconds = Math.max(1, Math.ceil(endMs / 1000 / stepsMax));
    const ratesOf = (field: 'succeeded' | 'written') => {
      const sums = Array.from({ length: Math.floor(endMs / 1000 / stepSeconds) + 1 }, () => 0);
      for (const { gaps } of this.clients.values())
        for (const [second, count] of gaps[field].entries()) {
          const step = Math.floor(second / stepSeconds);
          sums[step] = (sums[step] ?? 0) + count;
        }
      return sums;
    };
    return { stepMs: stepSeconds * 1000, succeeded: ratesOf('succeeded'), written: ratesOf('written') };
  }
}

function timedFaultsOf({ what, atMs, effects }: FaultInjection): TimedFault[] {
  return effects.map(({ reach, untilMs = Number.POSITIVE_INFINITY }) => ({ what, reach, fromMs: atMs, untilMs }));
}
