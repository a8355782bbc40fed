/** All clients of adapters in a run: those that its story has, and those that have started. */

import type { CallTarget, ClientEvent } from '../../../protocol/client-events.ts';
import { type ClientsProgram, promiseOf, targetOf } from '../../../protocol/client-history.ts';
import { checkRetriesMs, settleMsDefault } from '../../../protocol/client-rules.ts';
import type { Story } from '../../format/story.ts';
import type { ClientEvidence, RunWarning } from '../../outcome.ts';
import type { FaultInjection } from '../../play/fault-record.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';
import type { FinalContext } from '../service/final-calls.ts';
import { LatePackets } from '../service/late-packets.ts';
import { PodLives } from '../service/pod-lives.ts';
import { Duties, type Roles } from '../service/roles.ts';
import { ClientRun } from './client-run.ts';
import { whyIrreplaceable } from './member-replacements.ts';
import { RuleRun } from './rule-run.ts';
import type { WholeVerdict } from './whole-history.ts';

/** Returns what the servers of some clients do in the same story without its steps. */
export type CalmRun = (target: string) => Roles | undefined;

/** Where a run stands. Times are in ms since the start. */
export interface RunMoment {
  readonly nowMs: number;
  readonly lastFaultMs: number;
  readonly isFaultFree: boolean;
}

/** Follows the events of all containers with clients. */
export class ClientRuns {
  /** By the address of their container. */
  readonly runs = new Map<string, ClientRun>();
  readonly rules = new Map<string, RuleRun>();
  readonly pods: PodLives;
  readonly latePackets = new LatePackets();
  /** Whether two containers have called the same servers. Each then sees writes that it does not know. */
  isShared = false;
  /** The images whose clients have not started, by their targets. */
  private readonly awaited: Map<string, string>;
  /** By the address of their container. */
  private readonly targets = new Map<string, string>();
  private readonly settings: readonly ClientsProgram[];
  /** Why the clients of a container have made no call yet. */
  private readonly unprepared = new Map<string, string>();
  private hasStoryEnded = false;
  readonly #getMoment: () => RunMoment;
  readonly #playCalm: CalmRun | undefined;

  constructor(story: Story | undefined, objects: StoredObjects, getMoment: () => RunMoment, playCalm?: CalmRun) {
    const images = story?.cluster?.images ?? [];
    this.awaited = clientImagesOf(story);
    this.settings = images.flatMap(({ workload }) => workload?.clients ?? []);
    this.pods = new PodLives(objects, images);
    this.#getMoment = getMoment;
    this.#playCalm = playCalm;
  }

  /** Whether the story has clients, or any have started. */
  get hasClients(): boolean {
    return this.awaited.size + this.targets.size > 0;
  }

  /** How much longer than others the clients of a rule need after the story, in ms. */
  get settlingMs(): number {
    if (this.rules.size === 0) return 0;
    const settleMs = Math.max(0, ...this.settings.map(({ settleMs = settleMsDefault }) => settleMs));
    return checkRetriesMs.reduce((sum, ms) => sum + ms, settleMs);
  }

  handleEvent(address: string, event: ClientEvent): void {
    const { nowMs, isFaultFree } = this.#getMoment();
    const run = this.runs.get(address);
    const rule = this.rules.get(address);
    switch (event.is) {
      case 'started':
        this.isShared ||= [...this.targets.values()].includes(event.target);
        this.targets.set(address, event.target);
        this.awaited.delete(event.target);
        this.unprepared.set(address, 'no adapter has answered');
        break;
      case 'unserved':
        if (rule === undefined) this.unprepared.set(address, event.problem);
        break;
      case 'ruleKnown':
        this.rules.set(address, new RuleRun(event.actions));
        if (this.hasStoryEnded) this.rules.get(address)?.endStory(nowMs);
        this.unprepared.delete(address);
        break;
      case 'prepared': {
        const settings = this.settings.find((one) => targetOf(one) === this.targets.get(address));
        const prepared = new ClientRun(event, settings ?? { servers: event.servers });
        if (this.hasStoryEnded) prepared.endStory(nowMs);
        this.unprepared.delete(address);
        this.runs.set(address, prepared);
        break;
      }
      case 'newClaim': {
        const pod = this.#membersOf(address).find((name) => event.claim.endsWith(`-${name}`));
        if (pod !== undefined) run?.replacements.handleLoss(pod, run.history.setup.servers);
        break;
      }
      case 'invoked':
        if (event.name === 'replaceMember') this.pods.handleReplacing(event.key, nowMs);
        (run ?? rule)?.handleStart(event, nowMs);
        break;
      case 'completed': {
        rule?.handleEnd(event, nowMs);
        const call = run?.handleEnd(event, nowMs, isFaultFree);
        if (call?.name === 'replaceMember' && event.error === undefined)
          this.pods.handleReplaced(call.key, nowMs, address);
      }
    }
  }

  handleEnded(address: string): void {
    (this.runs.get(address) ?? this.rules.get(address))?.handleContainerEnd();
  }

  endStory(faults: readonly FaultInjection[] = []): void {
    for (const { diskHarm, reach } of faults.flatMap(({ effects }) => effects))
      if (diskHarm === 'damage') this.pods.handleDamage(reach?.at ?? []);
    this.hasStoryEnded = true;
    for (const run of [...this.runs.values(), ...this.rules.values()]) run.endStory(this.#getMoment().nowMs);
  }

  /** Returns the calls to ask for after the story, by the address of the clients. */
  nextRequests(): [string, CallTarget[]][] {
    const all = [...this.runs].map(([address, run]): [string, CallTarget[]] => [
      address,
      run.nextRequests(this.#contextOf(run)),
    ]);
    for (const [address, rule] of this.rules) all.push([address, rule.nextRequests()]);
    return all.filter(([, targets]) => targets.length > 0);
  }

  dutiesOf({ table, settings, history }: ClientRun): Duties {
    return new Duties(table.roles, () =>
      history.setup.servers.length > 1 ? this.#playCalm?.(targetOf(settings)) : undefined,
    );
  }

  /** Returns why clients that have started are not served after the story. */
  findUnserved(): string | undefined {
    const [problem] = this.unprepared.values();
    if (problem !== undefined) return `none of their writes has succeeded: ${problem}`;
    const ofRule = [...this.rules.values()].map((rule) => rule.findUnserved()).find((what) => what !== undefined);
    return ofRule ?? this.#first((run) => run.findUnserved(this.#contextOf(run)));
  }

  /** Returns why some kind of call has never succeeded. */
  findUntested(): string | undefined {
    const [image] = this.awaited.values();
    if (image !== undefined) return `no call was made, since no container of ${image} has started`;
    const [problem] = this.unprepared.values();
    return problem === undefined ? this.#first((run) => run.findUntested()) : `no call was made: ${problem}`;
  }

  /** Decides what the checks beside the clients have left open. The times of its calls are those of the run. */
  judgeWholeHistories(): WholeVerdict[] {
    return [...this.runs.values()].flatMap((run) => (this.isShared ? [] : run.judgeWholeHistory()));
  }

  /** `isCalm` says that the run had no fault and no step that changed anything. */
  findWarnings(isCalm = false): RunWarning[] {
    const ofRules = [...this.rules.values()].flatMap((rule) => [
      ...rule.findWarnings(),
      ...(isCalm ? rule.findErrors() : []),
    ]);
    return [...[...this.runs.values()].flatMap((run) => run.findWarnings(this.#contextOf(run))), ...ofRules];
  }

  /** Undefined in a run without clients. */
  get evidence(): ClientEvidence | undefined {
    if (!this.hasClients) return undefined;
    const reasons = [...this.runs].flatMap(
      ([
        address,
        {
          history: { setup },
        },
      ]) =>
        setup.replacesMembers
          ? this.#membersOf(address).flatMap((pod) => whyIrreplaceable(pod, setup.servers) ?? [])
          : [],
    );
    return {
      ...sumEvidence([
        ...[...this.runs.values()].map((run) => run.evidenceOf(this.#contextOf(run))),
        ...[...this.rules.values()].map(({ evidence }) => evidence),
      ]),
      ...(reasons[0] !== undefined && { whyIrreplaceable: reasons[0] }),
    };
  }

  #membersOf(address: string): string[] {
    const { servers = [], adapter = [] } = this.runs.get(address)?.settings ?? {};
    return this.pods.findSystem([servers, adapter].flat(), address).members.map(({ name }) => name);
  }

  #contextOf(run: ClientRun): FinalContext {
    const { settings } = run;
    const { nowMs, lastFaultMs } = this.#getMoment();
    const [address = ''] = [...this.runs].find(([, one]) => one === run) ?? [];
    const startsMs = new Map(
      run.history.setup.servers.map((one) => [one, this.pods.startOf(settings.adapter ?? one, address)]),
    );
    const { recoveryMs } = promiseOf(settings);
    return {
      duties: this.dutiesOf(run),
      nowMs,
      lastFaultMs,
      recoveryMs,
      startOf: (server) => startsMs.get(server),
      isDamaged: (server) => this.pods.isDamaged(server, address),
    };
  }

  #first(find: (run: ClientRun) => string | undefined): string | undefined {
    return [...this.runs.values()].map(find).find((what) => what !== undefined);
  }
}

/** Adds up the evidence of several containers or runs. */
export function sumEvidence(all: readonly ClientEvidence[]): ClientEvidence {
  const sum = (field: Exclude<keyof ClientEvidence, 'longestGap' | 'rates' | 'whyIrreplaceable' | 'actions'>) =>
    all.reduce((total, one) => total + (one[field] ?? 0), 0);
  const ofRules = all.flatMap(({ actions }) => actions ?? []);
  const checks = ofRules.reduce((total, one) => total + one.checks, 0);
  return {
    succeeded: sum('succeeded'),
    failed: sum('failed'),
    unknown: sum('unknown'),
    excused: sum('excused'),
    servers: sum('servers'),
    finalServers: sum('finalServers'),
    ...(all.some(({ events }) => events !== undefined) && { events: sum('events') }),
    ...(ofRules.length > 0 && { actions: { ...ofRules[0], checks } }),
  };
}

/** Returns the images of a story that have clients, by their targets. */
export function clientImagesOf(story: Story | undefined): Map<string, string> {
  const images = story?.cluster?.images ?? [];
  return new Map(
    images.flatMap(({ image, workload }) => (workload?.clients ? [[targetOf(workload.clients), image]] : [])),
  );
}
