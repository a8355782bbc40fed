/** All clients of adapters in a run: those that its story has, and those that have started. */

import {
  type CallCompletion,
  type CallInvocation,
  type ClientSetup,
  clientLogs,
  hostOf,
  type NewClaim,
  targetOf,
} from '../../../protocol/client-history.ts';
import type { Story } from '../../format/story.ts';
import type { ClientEvidence, RunWarning } from '../../outcome.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';
import { ClientRun } from './client-run.ts';

/** Follows the logs of all containers with clients. */
export class ClientRuns {
  /** By the address of their container. */
  readonly runs = new Map<string, ClientRun>();
  /** Whether two containers have called the same servers. Each then sees writes that it does not know. */
  isShared = false;
  /** The images whose clients have not started, by their targets. */
  private readonly awaited: Map<string, string>;
  private readonly startedTargets = new Set<string>();
  /** Why the clients of a container have made no call yet. */
  private readonly unprepared = new Map<string, string>();
  /** The names of all pods that there have been while clients ran. */
  private readonly knownPods = new Set<string>();
  private readonly objects: StoredObjects;
  private hasStoryEnded = false;

  constructor(story: Story | undefined, objects: StoredObjects) {
    this.awaited = clientImagesOf(story);
    this.objects = objects;
  }

  handleLog(
    address: string,
    message: string,
    fields: Readonly<Record<string, unknown>> = {},
    isFaultFree = true,
  ): void {
    switch (message) {
      case clientLogs.started: {
        const target = String(fields.target);
        this.isShared ||= this.startedTargets.has(target);
        this.startedTargets.add(target);
        this.awaited.delete(target);
        this.unprepared.set(address, 'no adapter has answered');
        break;
      }
      case clientLogs.unserved:
        this.unprepared.set(address, String(fields.problem));
        break;
      case clientLogs.prepared: {
        const run = new ClientRun(fields as unknown as ClientSetup);
        if (this.hasStoryEnded) run.endStory();
        this.unprepared.delete(address);
        this.runs.set(address, run);
        break;
      }
      case clientLogs.newClaim:
        this.runs.get(address)?.replacements.handleNewClaim(fields as unknown as NewClaim);
        break;
      case clientLogs.invoked:
        this.runs.get(address)?.handleStart(fields as unknown as CallInvocation);
        break;
      case clientLogs.completed:
        this.runs.get(address)?.handleEnd(fields as unknown as CallCompletion, isFaultFree);
    }
  }

  handlePod(name: string): void {
    if (this.awaited.size + this.startedTargets.size > 0) this.knownPods.add(name);
  }

  handleEnded(address: string): void {
    this.runs.get(address)?.handleContainerEnd();
  }

  endStory(): void {
    this.hasStoryEnded = true;
    for (const run of this.runs.values()) run.endStory();
  }

  /** Returns why clients that have started are not served after the story. */
  findUnserved(): string | undefined {
    const [problem] = this.unprepared.values();
    if (problem !== undefined) return `they were never served: ${problem}`;
    return this.#first((run) => run.findUnserved((server) => this.#isGone(server)));
  }

  /** Returns why some kind of call has never succeeded. */
  findUntested(): string | undefined {
    const [image] = this.awaited.values();
    if (image !== undefined) return `no call was made, since no container of ${image} has started`;
    const [problem] = this.unprepared.values();
    return problem === undefined ? this.#first((run) => run.findUntested()) : `no call was made: ${problem}`;
  }

  findUncalledReplacements(): RunWarning[] {
    return [...this.runs.values()].flatMap((run) => run.findUncalledReplacements());
  }

  findWarnings(): RunWarning[] {
    return [...this.runs.values()].flatMap((run) => run.findWarnings((server) => this.#isGone(server)));
  }

  /** Undefined in a run without clients. */
  get evidence(): ClientEvidence | undefined {
    if (this.awaited.size + this.startedTargets.size === 0) return undefined;
    return sumEvidence([...this.runs.values()].map(({ evidence }) => evidence));
  }

  #first(find: (run: ClientRun) => string | undefined): string | undefined {
    return [...this.runs.values()].map(find).find((what) => what !== undefined);
  }

  /** A server whose address begins with the name of a pod is gone once that pod is, as when the story scales down. */
  #isGone(server: string): boolean {
    const name = hostOf(server);
    return (
      this.knownPods.has(name) && ![...this.objects.of('pods').values()].some(({ metadata }) => metadata.name === name)
    );
  }
}

/** Adds up the evidence of several containers or runs. */
export function sumEvidence(all: readonly ClientEvidence[]): ClientEvidence {
  const sum = (field: Exclude<keyof ClientEvidence, 'longestGap' | 'rates'>) =>
    all.reduce((total, one) => total + (one[field] ?? 0), 0);
  return {
    succeeded: sum('succeeded'),
    failed: sum('failed'),
    unknown: sum('unknown'),
    excused: sum('excused'),
    servers: sum('servers'),
    finalServers: sum('finalServers'),
    ...(all.some(({ events }) => events !== undefined) && { events: sum('events') }),
  };
}

/** Returns the images of a story that have clients, by their targets. */
export function clientImagesOf(story: Story | undefined): Map<string, string> {
  const images = story?.cluster?.images ?? [];
  return new Map(
    images.flatMap(({ image, workload }) => (workload?.clients ? [[targetOf(workload.clients), image]] : [])),
  );
}
