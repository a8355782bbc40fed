/** Plays files of changes: users make them at their times while the story continues. */

import type { Cluster } from '../../cluster/cluster.ts';
import { externalMachine } from '../../cluster/cluster-part.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { findResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type {
  ChangesPlan,
  ChangeTried,
  PlacementsPlan,
  PlannedChange,
  ProgramsPlan,
  UserInput,
} from '../../protocol/messages/user.ts';
import { controlPlaneAddress } from '../../protocol/subjects.ts';
import type { ChangeEntry } from '../changes/change-line.ts';
import { type ChangesFile, entriesOf } from '../changes/changes-file.ts';
import { shortKind } from '../timeline/events.ts';
import type { TimelineSink } from '../timeline/timeline-event.ts';
import { type AppliedObjects, forgetApplied, noteApplied } from './applied-objects.ts';
import type { PodCountSample } from './pod-counts.ts';

/** How far ahead changes are sent to a user, in ms. No action of a story takes longer. */
const planAheadMs = 3_600_000;
/** Number of changes in one message at most. */
const batchSize = 100;

/** A file that is being played. */
interface PlayedFile {
  readonly user: string;
  readonly startMs: number;
  readonly entries: Iterator<ChangeEntry, undefined>;
  next: ChangeEntry | undefined;
}

/** Plays all files of changes of a run. */
export class ChangePlayback {
  /** Number of changes still to come; `refused` has those that the API server refused, with the reason. */
  left = 0;
  readonly refused: string[] = [];
  /** Numbers of running pods in the recording. */
  readonly recorded: PodCountSample[] = [];
  /** When the first file began, in ms since the epoch. */
  startMs: number | undefined;
  private readonly files: PlayedFile[] = [];
  private count = 0;
  private readonly cluster: Cluster;
  private readonly applied: AppliedObjects;
  private readonly tell: TimelineSink;
  private readonly kinds: KindLookup;
  private planner: ExternalActor | undefined;

  /** Created and deleted objects are recorded in `applied`. */
  constructor(cluster: Cluster, applied: AppliedObjects, tell: TimelineSink, kinds: KindLookup) {
    this.kinds = kinds;
    this.cluster = cluster;
    this.applied = applied;
    this.tell = tell;
  }

  /** Starts to play a file. Its times count from now. */
  play(file: ChangesFile): void {
    const { engine, apiserver } = this.cluster;
    const user = this.cluster.clientAddress(`user-${this.count++}`);
    const startMs = engine.now();
    engine.spawn(user, 'user', { apiserver } satisfies UserInput, { machine: externalMachine });
    this.planner ??= engine.addExternalActor(
      this.cluster.clientAddress('planner'),
      (message) => this.#handleResult(message as ChangeTried),
      {
        machine: externalMachine,
      },
    );
    this.planner.keepsReceived = false;
    this.startMs ??= startMs;
    this.left += file.count;
    const entries = entriesOf(file, this.kinds);
    this.files.push({ user, startMs, entries, next: entries.next().value });
    this.sendDue();
  }

  /** Sends the next changes to the users. The run calls it regularly. */
  sendDue(): void {
    const untilMs = this.cluster.engine.now() + planAheadMs;
    for (const file of this.files) this.#sendChanges(file, untilMs);
  }

  #sendChanges(file: PlayedFile, untilMs: number): void {
    const { user, startMs, entries } = file;
    let batch: PlannedChange[] = [];
    const send = () => {
      if (batch.length > 0) this.planner?.send<ChangesPlan>(user, 'changes.plan', { changes: batch });
      batch = [];
    };
    for (let entry = file.next; entry !== undefined && startMs + entry.atMs <= untilMs; entry = file.next) {
      file.next = entries.next().value;
      const at = startMs + entry.atMs;
      for (const change of entry.changes) batch.push({ at, ...change });
      if (entry.running !== undefined) this.recorded.push({ atMs: at, pods: entry.running });
      if (entry.programs !== undefined) this.planner?.send<ProgramsPlan>(user, 'programs.plan', entry.programs);
      if (entry.nodes !== undefined) this.#sendPlacements(entry.nodes, at);
      if (batch.length >= batchSize) send();
    }
    send();
  }

  #sendPlacements(nodes: NonNullable<ChangeEntry['nodes']>, at: number): void {
    const { name, controlPlane } = this.cluster.spec;
    const placements = Object.entries(nodes).flatMap(([of, names]) => names.map((node) => ({ of, node, at })));
    for (let i = 0; i < controlPlane.scheduler; i++)
      this.planner?.send<PlacementsPlan>(controlPlaneAddress(name, 'scheduler', i), 'placements.plan', placements);
  }

  #handleResult({ body }: ChangeTried): void {
    const { target, refusal } = body;
    const verb = body.do;
    const kind = (findResource(target.resource) ?? this.kinds.findCustom(target.resource)) as ResourceKind;
    const reference = { kind, namespace: target.namespace ?? '', name: target.name };
    const subject = `${shortKind(kind.kind)}/${target.name}`;
    const { engine } = this.cluster;
    const eventFields = { atMs: engine.now() - engine.epochMs, who: 'user', subject };
    this.left--;
    if (refusal !== undefined) {
      this.refused.push(`${verb} ${subject}: ${refusal}`);
      this.tell({ ...eventFields, weight: 'bad', before: `cannot ${verb}`, after: `: ${refusal}` });
      return;
    }
    this.tell({ ...eventFields, weight: 'plain', before: pastTense[verb] });
    if (verb === 'create') noteApplied(this.applied, reference);
    if (verb === 'delete') forgetApplied(this.applied, reference);
  }
}

const pastTense = { create: 'created', patch: 'changed', delete: 'deleted' } as const;
