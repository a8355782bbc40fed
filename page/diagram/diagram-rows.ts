/** Turns events into lanes and rows: the chosen ones with their states, and between them the waits and the folds. */

import type { ActorWords } from '../../protocol/actor.ts';
import { nameOfState } from '../../protocol/words/actor-words.ts';
import {
  type DiagramDetail,
  type DiagramRow,
  type LaneState,
  lastFold,
  type NoteRow,
  type WaitRow,
} from '../snapshot/diagram-requests.ts';
import type { ActorPlaces } from './actor-places.ts';
import { sentenceOfEvent, withNames } from './event-words.ts';
import { overviewLane } from './overview.ts';
import { isMessage, type RunEvent } from './run-event.ts';
import type { StateHistory } from './state-history.ts';
import type { SubjectEvents } from './subject-events.ts';
import { awaitedBefore, longWaitMs } from './waits.ts';

/** What the rows are told from. */
export interface RowSources {
  readonly found: SubjectEvents;
  readonly states: StateHistory;
  readonly places: ActorPlaces;
  readonly detail: DiagramDetail;
  readonly words: ActorWords | undefined;
  /** Returns the spec of the container that an actor stands for. */
  readonly containerAt: (address: string) => unknown;
}

/** The events to show, and by the key of a row the number of messages in the fold before it. */
export interface FoldedEvents {
  readonly shown: readonly RunEvent[];
  readonly folds: ReadonlyMap<string, number>;
}

/** Folds the messages between the chosen events, except pinned ones and those in opened folds. */
export function foldEvents(
  all: readonly RunEvent[],
  isChosen: (event: RunEvent) => boolean,
  opened: readonly string[],
  pinned: readonly string[],
): FoldedEvents {
  const folds = new Map<string, number>();
  let key = lastFold;
  const shown = all.toReversed().filter((event) => {
    if (isChosen(event)) {
      key = event.key;
      return true;
    }
    const isPinned = pinned.includes(event.key);
    if (isPinned && !opened.includes(key)) return true;
    if (isMessage(event)) folds.set(key, (folds.get(key) ?? 0) + 1);
    return isPinned || (isMessage(event) && opened.includes(key));
  });
  return { shown: shown.reverse(), folds };
}

/** Builds the rows of one diagram. */
export class DiagramRows {
  readonly rows: DiagramRow[] = [];
  readonly #lanes = new Map<string, number>();
  readonly #shownStates = new Map<string, string>();
  readonly #sources: RowSources;
  readonly #startPosition: number;

  constructor({ shown, folds }: FoldedEvents, sources: RowSources) {
    this.#sources = sources;
    this.#startPosition = (shown[0]?.position ?? 0) - 1;
    const notes = notesOf(sources.found);
    for (const event of shown) {
      while (notes[0] !== undefined && notes[0].atMs < event.atMs) this.rows.push(notes.shift()!);
      const lastMs = this.rows.at(-1)?.atMs ?? event.atMs;
      if (event.atMs - lastMs >= longWaitMs) this.rows.push(this.#waitRow(event, lastMs));
      this.#addEvent(event, folds.get(event.key) ?? 0);
    }
    this.rows.push(...notes);
  }

  /** The addresses of the lanes, in the order in which they are first used. */
  get lanes(): string[] {
    return [...this.#lanes.keys()];
  }

  #addEvent(event: RunEvent, folded: number): void {
    const { is, key, atMs, name, position } = event;
    const { detail, words, places } = this.#sources;
    const from = this.#numberOf(event.from);
    // The pause container only stands for the pod's network here.
    const to = detail === 'overview' && name === 'port.listen' ? from : this.#numberOf(event.to);
    const actors = [event.from, event.to];
    const states = actors.flatMap((address) => this.#newState(address, position) ?? []).slice(from === to ? -1 : 0);
    const text = withNames(sentenceOfEvent(event, words), event, places);
    this.rows.push({ is, key, atMs, from, to, name, text, states, folded });
  }

  #waitRow(next: RunEvent, sinceMs: number): WaitRow {
    const { found, words, places, containerAt } = this.#sources;
    const row = { is: 'wait', atMs: next.atMs, forMs: next.atMs - sinceMs } as const;
    const factsOf = (actor: string) => ({ own: words, container: containerAt(actor) });
    // The results of a search have nothing to do with each other.
    const awaited = found.subject.is === 'search' ? undefined : awaitedBefore(next, sinceMs, found, factsOf);
    if (awaited === undefined) return { ...row, text: '' };
    return { ...row, actor: places.laneOf(this.#laneOf(awaited.actor)), text: awaited.text };
  }

  /** A hidden message may have changed the state too, so it is compared with the one that was shown last. */
  #newState(actor: string, position: number): LaneState | undefined {
    const { states, words } = this.#sources;
    const value = states.stateAt(actor, position);
    const text = nameOfState(actor, value, words);
    const last = this.#shownStates.get(actor) ?? nameOfState(actor, states.stateAt(actor, this.#startPosition), words);
    if (text === last) return undefined;
    this.#shownStates.set(actor, text);
    return text === '' ? undefined : { lane: this.#numberOf(actor), actor, text, value };
  }

  #laneOf(address: string): string {
    return this.#sources.detail === 'overview' ? overviewLane(address) : address;
  }

  #numberOf(address: string): number {
    return this.#lanes.getOrInsertComputed(this.#laneOf(address), () => this.#lanes.size);
  }
}

function notesOf({ subject, gaps }: SubjectEvents): NoteRow[] {
  const missing = gaps.map(({ atMs, why }) => ({ atMs, text: `Records are missing: ${why}` }));
  return [...(subject.notes ?? []), ...missing]
    .sort((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => ({ is: 'note', atMs, text }));
}
