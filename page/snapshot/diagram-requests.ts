/** What the page asks for its sequence diagram, and the answers. Times are ms since the start of the run. */

import type { AddonPlaces } from '../../cluster/addons/addon-at.ts';
import type { ActorWords } from '../../protocol/actor.ts';
import type { ObjectEffect } from '../../replay/export/writes/object-writes.ts';

/** How much a diagram shows: its steps, all but heartbeats and other repeats, or every message. */
export const diagramDetails = ['overview', 'no-repeats', 'all'] as const;
export type DiagramDetail = (typeof diagramDetails)[number];

/** The key of the fold after the last row. Any other fold has the key of the row that follows it. */
export const lastFold = 'end';

/** Asks for a diagram, or with `row` for all that is known of one of its rows. */
export interface DiagramRequest {
  readonly do: 'diagram';
  /** As `page/diagram/subjects.ts` reads it. An empty one stands for the first pod. */
  readonly subject: string;
  /** What an empty subject stands for in a run without pods; by default the nodes. */
  readonly withoutPods?: string | undefined;
  readonly fromMs?: number | undefined;
  readonly detail?: DiagramDetail | undefined;
  /** The keys of rows that are shown whatever the detail is. */
  readonly pinned?: readonly string[] | undefined;
  /** The keys of the folds that are open. */
  readonly opened?: readonly string[] | undefined;
  /** The words of the run's add-ons for their messages, waits and states. */
  readonly words?: AddonWords | undefined;
  /** Reads only some more of the records, and leaves out the states that take long to find. */
  readonly isQuick?: boolean | undefined;
  /** Set by the server, whatever the page asks. */
  readonly showsSecrets?: boolean | undefined;
  readonly row?: string | undefined;
}

/** The words of a run's add-ons, and where the actors are that use them. */
export interface AddonWords extends ActorWords {
  readonly modules?: AddonPlaces;
}

/** An actor, and where it runs. Fields that do not apply are empty. */
export interface ActorLane {
  readonly address: string;
  readonly host: string;
  readonly machine: string;
  readonly pod: string;
}

/** The state of a lane's statechart at a row, if it differs from the one that was shown last. */
export interface LaneState {
  readonly lane: number;
  /** Several actors can share a lane. */
  readonly actor: string;
  /** The name of the state that is new. */
  readonly text: string;
  readonly value: unknown;
}

/** `dropped` has reached its receiver, which had no use for it. `signal` comes from the actor's own machine. */
export type EventKind =
  'message' | 'request' | 'reply' | 'lost' | 'dropped' | 'signal' | 'timer' | 'spawn' | 'end' | 'crash' | 'log';

/** An arrow between two lanes, or something that happens on one. */
export interface EventRow {
  readonly is: EventKind;
  /** For a message or a timer, its ID in `troupe trace cat`. Further arrivals of the same message end in `~2`, `~3`. */
  readonly key: string;
  readonly atMs: number;
  readonly from: number;
  readonly to: number;
  readonly name: string;
  /** What is done. It continues the name of the lane `from`. */
  readonly text: string;
  /** The number of messages in the fold before it. */
  readonly folded: number;
  readonly states: readonly LaneState[];
}

/** A long time between two rows. The text continues the name of the actor, if there is one. */
export interface WaitRow {
  readonly is: 'wait';
  readonly atMs: number;
  readonly forMs: number;
  readonly actor?: ActorLane;
  readonly text: string;
}

/** A sentence across all lanes. */
export interface NoteRow {
  readonly is: 'note' | 'fault';
  readonly atMs: number;
  readonly text: string;
}

export type DiagramRow = EventRow | WaitRow | NoteRow;

export interface ShownDiagram {
  readonly subject: string;
  readonly title: string;
  readonly lanes: readonly ActorLane[];
  readonly rows: readonly DiagramRow[];
  /** How many messages of the subject are not among the rows. */
  readonly hidden: number;
  /** The number of messages in the fold after the last row. */
  readonly foldedLast: number;
  /** When an episode begins. Its first row may come later. */
  readonly fromMs: number | undefined;
  /** When the faults began that have hit only pods that are no part of the subject. */
  readonly otherFaultsMs: readonly number[];
  /** The episode that ends this one. */
  readonly next: { readonly subject: string; readonly atMs: number } | undefined;
  /** From this time on the diagram lacks messages, because there are too many. */
  readonly cutAtMs: number | undefined;
  /** Set while the later records have not been read. */
  readonly readUntilMs?: number;
  /** Whether a request without `isQuick` would find more states. */
  readonly lacksStates: boolean;
  readonly caveats: readonly string[];
}

/** The state of an actor before and after a row. `before` is undefined where it is not known. */
export interface ActorTransition {
  readonly actor: ActorLane;
  readonly before: unknown;
  readonly after: unknown;
}

/** All that is known of a row. */
export interface RowDetails extends Pick<EventRow, 'is' | 'key' | 'atMs' | 'name' | 'text'> {
  /** The ID by which its causes and effects are found; empty if it has none. */
  readonly id: string;
  readonly from: ActorLane;
  readonly to: ActorLane;
  readonly via: readonly ActorLane[];
  readonly natsSubject: string;
  readonly sentMs: number;
  /** As JSON; undefined on a read-only page. */
  readonly body: string | undefined;
  readonly effect: ObjectEffect | undefined;
  /** That of the receiver, if its state changes. */
  readonly transition: ActorTransition | undefined;
  /** The keys of its cause and of its first effect. The cause may belong to another subject. */
  readonly cause: { readonly key: string; readonly isInSubject: boolean } | undefined;
  readonly firstEffect: string | undefined;
}

export type DiagramAnswer = { readonly diagram: ShownDiagram } | { readonly details: RowDetails | undefined };

export function isDiagramRequest(request: unknown): request is DiagramRequest {
  return (request as Partial<DiagramRequest> | undefined)?.do === 'diagram';
}

/** Returns an answer without the contents of messages and objects, which may be Secrets. */
export function withoutContents(answer: DiagramAnswer): DiagramAnswer {
  if (!('details' in answer) || answer.details === undefined) return answer;
  return { details: { ...answer.details, body: undefined, effect: undefined } };
}
