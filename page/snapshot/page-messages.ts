/** The messages between the page and its server, as JSON over a WebSocket. */

import type { LoggedActivity } from '../../engine/activity-log.ts';
import type { OfferedButton } from '../../faults/commands/fault-buttons.ts';
import type { ProgramChart, StatechartStep } from '../../protocol/program-statecharts.ts';
import type { AddonComponent } from '../../runtimes/modules/addon-module.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { ChartDrawing } from './chart-drawing.ts';
import type { ClusterChange } from './cluster-change.ts';
import type { AddonWords } from './diagram-requests.ts';
import type { TrackContent } from './run-track.ts';

/** The facts about a run. */
export interface RunDescription {
  readonly name: string;
  readonly seed: number | string;
  readonly version: string;
  /** When the run began, in ms since the Unix epoch. */
  readonly epochMs: number;
  /** `live`: a cluster that runs now. `story`: a story that was played, or is. `trace`: a recording. */
  readonly source: 'live' | 'story' | 'trace';
  /** The command that shows the same run again. */
  readonly command: string;
  /** What a file of this run lacks, in words; absent where it has everything. */
  readonly lacks?: string;
  /** Why the run of a story has no verdict here. */
  readonly noVerdict?: string | undefined;
  /** The recording of the run, by which it can be searched, and played again with a change. */
  readonly recording?: ShownRecording;
  /** Set for a run that was played again with a change. */
  readonly change?: ChangedRun;
  readonly addons?: readonly ShownAddon[];
  /** Set if the page opens with the messages, unless the story has failed. */
  readonly opensMessages?: true;
}

/** A user's module with add-ons. */
export interface ShownAddon {
  readonly file: string;
  readonly components: readonly ShownComponent[];
  /** The words for messages, waits and states, of this and all other add-ons of the run. */
  readonly words?: AddonWords;
}

/** The component of an add-on. */
export interface ShownComponent extends AddonComponent {
  /** The chart of its actor, then those of its children; null for one that cannot be drawn. */
  readonly charts: readonly (ChartDrawing | null)[];
}

/** How commands name the recording of a run. */
export interface ShownRecording {
  readonly file: string;
  /** The command that makes it; absent where it exists already. */
  readonly madeBy?: string;
  /** Set if it is complete before the run has been played. */
  readonly isComplete?: true;
}

/** A change of a run. Exactly one of `fault`, `set` and `without` is set. */
export interface WantedChange {
  readonly atMs: number;
  /** An action, as in a step of a story. */
  readonly fault?: string | undefined;
  /** A flag of a component: `component.flag=value`. */
  readonly set?: string | undefined;
  /** Leaves out the faults, or else the edit, that began at this moment. */
  readonly without?: true | undefined;
  /** For a run that goes on: where the changed run ends. */
  readonly untilMs?: number | undefined;
}

/** How the story ends with a change, or why that is not known. */
export type ChangedVerdict =
  { readonly outcome: RunOutcome; readonly keepsTimes: boolean } | { readonly unknown: string };

/** What the viewer has changed in a run. */
export interface ChangedRun {
  /** What was asked for. */
  readonly wanted: WantedChange;
  readonly verdict: ChangedVerdict;
  readonly atMs: number;
  /** The change in words. */
  readonly text: string;
  /** The option of `troupe trace whatif`, such as `--fault 'crash: { node: node-2 }'`. */
  readonly option: string;
  readonly fingerprint: string;
  /** What happened at another time than in the first run, or only in one of them. */
  readonly moved: readonly MovedSentence[];
}

/** A sentence with its time in both runs; a time is absent where it never happens. */
export interface MovedSentence {
  readonly text: string;
  readonly beforeMs?: number;
  readonly afterMs?: number;
}

/** Where a part of the run begins. The server hands out the run in such parts. */
export interface ChunkPlace {
  readonly number: number;
  readonly fromMs: number;
  /** For a part that has just begun: the oldest one that is still there. */
  readonly oldest?: number;
}

/** The clock of a live cluster. */
export interface ClockReading {
  /** ms since the start of the run. */
  readonly atMs: number;
  readonly speed: number | 'max';
  readonly isPaused: boolean;
  /** Of several hosts that lag or run at speed `max`. */
  readonly slowdown?: { readonly realSpeed: number; readonly limitedBy: string } | undefined;
}

/** A transition or a message of an actor, for the panel of what is selected. */
export interface ActorEvent {
  readonly atMs: number;
  /** `passed`: the actor is on the way of a message, which only its receiver handles. `lost`: one from it or for it. */
  readonly is: 'transition' | 'received' | 'sent' | 'passed' | 'lost';
  /** The event of a transition, or the type of a message. */
  readonly event: string;
  /** The state value after a transition. */
  readonly state?: unknown;
  /** The other end of a message; of one that passes, its receiver. */
  readonly peer?: string;
  /** What a message is about, in a few words; for a lost one also why. */
  readonly about?: string;
  /** The ID of a message whose causes and effects can be shown. */
  readonly id?: string;
}

/** The event of an actor's last transition, which leads to no state: it has crashed, or was stopped. */
export const endEvent = 'actor.ended';

/** What is known of an actor at a moment. */
export interface ActorReport {
  readonly address: string;
  /** Its last transitions and messages. */
  readonly events: readonly ActorEvent[];
  /** The addresses of all actors of the same node, pod or replica. */
  readonly members: readonly string[];
  /** The syncs or requests that it works on, and its last ones. */
  readonly activities: readonly LoggedActivity[];
  /** The containers of the same pod. */
  readonly containers?: readonly ShownContainer[];
  /** In a live cluster: from when on its messages are known, in ms since the start. */
  readonly followedFromMs?: number;
}

/** What a container has logged, and what its program knows. */
export interface ShownContainer {
  readonly name: string;
  /** The last lines of its latest run, or why they are unknown. */
  readonly log: readonly string[] | { readonly unknown: string };
  /** The state of a user's program in TypeScript, as YAML. */
  readonly state?: string;
  /** The XState actors inside an unchanged program. */
  readonly machines?: readonly ShownMachine[];
}

/** An XState actor inside a program. */
export interface ShownMachine extends Pick<StatechartStep, 'actor' | 'status'> {
  /** Its last transitions, the latest last. */
  readonly transitions: readonly ActorEvent[];
  /** As YAML. */
  readonly context: string;
  /** The page's server makes the drawing of the chart. */
  readonly chart?: ProgramChart | undefined;
  readonly drawing?: ChartDrawing | undefined;
}

/** From the server. */
export type ServerMessage =
  | {
      readonly is: 'hello';
      readonly run: RunDescription;
      readonly track: TrackContent;
      readonly chunks: readonly ChunkPlace[];
      readonly isComplete: boolean;
      readonly isReadOnly: boolean;
      /** The faults that can be injected. */
      readonly faults: readonly OfferedButton[];
    }
  | { readonly is: 'chunk'; readonly number: number; readonly changes: readonly ClusterChange[] }
  /** The newest changes. They belong to the last chunk, unless a new one begins with them. */
  | { readonly is: 'changes'; readonly changes: readonly ClusterChange[]; readonly begins?: ChunkPlace }
  | { readonly is: 'clock'; readonly clock: ClockReading }
  /** The run has ended: no more changes follow. */
  | { readonly is: 'end' }
  /** The story is over. */
  | { readonly is: 'verdict'; readonly outcome: RunOutcome; readonly awaitsReruns?: boolean }
  /** `selected` is what the page has asked for. It has no report if there is no such actor. */
  | { readonly is: 'actor'; readonly selected: string; readonly report?: ActorReport | undefined }
  | { readonly is: 'answer'; readonly id: number; readonly answer: unknown };

/** From the page. */
export type PageMessage =
  | { readonly do: 'chunk'; readonly number: number }
  /** Asks for the report of an actor at a time; without one, at the present of a live cluster. */
  | { readonly do: 'actor'; readonly address: string; readonly atMs?: number | undefined }
  /** A request as on the control socket of a live cluster: a fault, a speed. */
  | { readonly do: 'request'; readonly id: number; readonly request: unknown };

/** Returns whether a request of the page is for what a story of the cluster begins with. */
export function isAppliedRequest(request: unknown): boolean {
  return (request as { do?: unknown } | null)?.do === 'applied';
}
