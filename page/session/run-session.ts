/** What the pages of one run are told, and what they ask: the history, the clock, and answers. It knows no sockets. */

import type { OfferedButton } from '../../faults/commands/fault-buttons.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { messagePhrases } from '../../protocol/words/message-words.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import {
  type DiagramAnswer,
  type DiagramRequest,
  isDiagramRequest,
  withoutContents,
} from '../snapshot/diagram-requests.ts';
import type {
  ActorReport,
  ChunkPlace,
  ClockReading,
  PageMessage,
  RunDescription,
  ServerMessage,
  ShownAddon,
} from '../snapshot/page-messages.ts';
import { isRecordingRequest, isShowRequest } from '../snapshot/recording-requests.ts';
import { RunHistory } from '../snapshot/run-history.ts';
import type { ChangedRuns, ServedRun } from './changed-runs.ts';
import { PageMask } from './page-mask.ts';

/** What a session needs of its run. */
export interface RunSessionOptions {
  readonly run: RunDescription;
  /** Whether the pages may only watch. */
  readonly isReadOnly?: boolean;
  readonly showsSecrets?: boolean | undefined;
  /** The faults that the pages offer. */
  readonly faults?: readonly OfferedButton[];
  /** Answers a request to a live cluster. */
  readonly answer?: (request: unknown) => Promise<unknown>;
  /** Called when a page was opened or closed, with the number of open ones. */
  readonly onPages?: (count: number) => void;
  /** Reports on the actor of a selection; without a time, at the present of a live cluster. */
  readonly describe?: (selected: string, atMs: number | undefined) => Promise<ActorReport | undefined>;
  /** Adds the drawings of the machines inside programs. */
  readonly drawMachines?: (report: ActorReport) => Promise<ActorReport>;
  /** The runs that viewers make of this one; absent where there is no recording of it. */
  readonly changedRuns?: ChangedRuns;
}

/** An open page. */
export interface OpenPage {
  send(message: ServerMessage): void;
  /** Whether it has not yet taken what was sent before. It then misses changes, and later gets the present instead. */
  readonly isBehind: boolean;
}

/** What is kept of a live run, as `sizeOfChange` counts it: about 200 MB. A recorded run is kept whole. */
const liveSizeMax = 1_000_000;

/** Serves all pages of a run. */
export class RunSession {
  history: RunHistory;
  readonly #options: RunSessionOptions;
  /** The open pages, each with the number of the run that it shows. */
  readonly #pages = new Map<OpenPage, number>();
  /** The pages that missed changes because they could not follow. */
  readonly #behind = new Set<OpenPage>();
  readonly #mask = new PageMask();
  #isComplete = false;
  #clock: ClockReading | undefined;
  /** Pages that are opened later get this too. */
  #verdict: ServerMessage | undefined;

  constructor(options: RunSessionOptions) {
    this.#options = options;
    this.history = this.#newHistory();
  }

  /** Tells a new page everything until now. */
  open(page: OpenPage): void {
    this.#pages.set(page, 0);
    // The verdict decides what the page shows first.
    if (this.#verdict !== undefined) page.send(this.#verdict);
    this.#introduce(page);
    if (this.#clock !== undefined) page.send({ is: 'clock', clock: this.#clock });
    this.#options.onPages?.(this.#pages.size);
  }

  close(page: OpenPage): void {
    this.#behind.delete(page);
    if (this.#pages.delete(page)) this.#options.onPages?.(this.#pages.size);
  }

  /** Masks the values of a Secret from now on, unless they are to be shown. */
  addSecret(secret: unknown): void {
    if (!this.#options.showsSecrets) this.#mask.addSecret(secret);
  }

  /** Adds changes of the run and sends them to all pages. */
  add(changes: readonly ClusterChange[]): void {
    for (const change of changes) this.#mask.addNames(change);
    let from = 0;
    for (const [i, change] of changes.entries()) {
      const begins = this.history.add(change);
      if (begins === undefined) continue;
      this.#broadcast(changes.slice(from, i));
      this.#broadcast([...this.history.chunk(begins.number).slice(0, 1)], begins);
      from = i;
    }
    this.#broadcast(changes.slice(from));
  }

  setClock(clock: ClockReading): void {
    this.#clock = clock;
    this.tell({ is: 'clock', clock });
  }

  /** Forgets the run until now. */
  reset(): void {
    this.history = this.#newHistory();
    for (const page of this.#pages.keys()) this.#introduce(page);
  }

  /** Tells the pages that the run has ended. */
  complete(): void {
    this.#isComplete = true;
    this.tell({ is: 'end' });
  }

  /** Sends something to all pages. */
  tell(message: ServerMessage): void {
    const shown = this.#mask.hide(message);
    if (shown.is === 'verdict') this.#verdict = shown;
    for (const page of this.#pages.keys()) page.send(shown);
  }

  handle(page: OpenPage, message: PageMessage): void {
    if (message.do === 'chunk') {
      const changes = this.#mask.hide(this.#shownBy(page).history.chunk(message.number));
      page.send({ is: 'chunk', number: message.number, changes });
    } else if (message.do === 'actor') void this.#describe(page, message.address, message.atMs);
    else if (message.do === 'request')
      this.#answer(page, message.request).then(
        (answer) => page.send({ is: 'answer', id: message.id, answer }),
        (error: Error) => page.send({ is: 'answer', id: message.id, answer: { error: error.message } }),
      );
  }

  #newHistory(): RunHistory {
    return new RunHistory(this.#options.run.source === 'live' ? liveSizeMax : undefined);
  }

  /** Returns the run that a page shows, and its number. */
  #shownBy(page: OpenPage): ServedRun & { readonly number: number } {
    const number = this.#pages.get(page) ?? 0;
    const changed = this.#options.changedRuns?.get(number);
    return changed === undefined
      ? { number: 0, run: this.#options.run, history: this.history }
      : { number, ...changed };
  }

  #broadcast(changes: readonly ClusterChange[], begins?: ChunkPlace): void {
    if (changes.length === 0) return;
    const message: ServerMessage = { is: 'changes', changes: this.#mask.hide(changes), ...(begins && { begins }) };
    for (const [page, shownRun] of this.#pages) {
      if (shownRun > 0) continue;
      if (page.isBehind) this.#behind.add(page);
      else if (this.#behind.delete(page)) page.send({ is: 'changes', changes: [this.#mask.hide(this.history.now())] });
      else page.send(message);
    }
  }

  /** Tells a page which run it shows. */
  #introduce(page: OpenPage): void {
    const { isReadOnly = false, faults = [] } = this.#options;
    const { number, run, history } = this.#shownBy(page);
    const isComplete = number > 0 || this.#isComplete;
    const track = history.track.content();
    const chunks = history.places;
    page.send({ is: 'hello', ...this.#mask.hide({ run, track }), chunks, isComplete, isReadOnly, faults });
  }

  async #describe(page: OpenPage, selected: string, atMs: number | undefined): Promise<void> {
    const { describe, drawMachines, changedRuns } = this.#options;
    const { number } = this.#shownBy(page);
    const asked = number === 0 ? describe?.(selected, atMs) : changedRuns?.describe(number, selected, atMs ?? 0);
    // The page shows no events then.
    let report = this.#mask.hide(await asked?.catch(() => undefined));
    if (drawMachines !== undefined && report?.containers?.some(({ machines }) => machines?.length))
      report = await drawMachines(report);
    page.send({ is: 'actor', selected, report });
  }

  /** Asks the recording, or else the cluster itself. @throws Error with the reason where there is no diagram */
  async #diagram(number: number, request: DiagramRequest): Promise<DiagramAnswer> {
    const { answer, changedRuns, run } = this.#options;
    if (changedRuns !== undefined) {
      if (this.#isComplete || run.source === 'live' || run.recording?.isComplete)
        return changedRuns.diagram(number, request);
      throw new Error('The diagram appears when the story has been played.');
    }
    if (answer === undefined)
      throw new Error('This run has no recording. Record it, and open it with troupe trace view.');
    return (await answer(request)) as DiagramAnswer;
  }

  /** Carries out a request. @throws Error with the reason where it is refused */
  async #answer(page: OpenPage, request: unknown): Promise<unknown> {
    const { answer, isReadOnly, showsSecrets, changedRuns, run } = this.#options;
    if (isShowRequest(request)) {
      if (this.#pages.has(page)) this.#pages.set(page, request.run);
      this.#introduce(page);
      return { run: this.#shownBy(page).number };
    }
    if (isDiagramRequest(request)) {
      const answered = await this.#diagram(this.#shownBy(page).number, { ...request, showsSecrets });
      return isReadOnly ? withoutContents(answered) : answered;
    }
    if (isRecordingRequest(request) && changedRuns !== undefined) {
      if (!this.#isComplete && run.source !== 'live') throw new Error('the run is still in progress');
      const { hide } = this.#mask;
      const { number } = this.#shownBy(page);
      if (request.do === 'find') return { found: hide(await changedRuns.find(number, request)) };
      if (request.do === 'failures') return hide(await changedRuns.failures(number, request));
      if (request.do === 'causes') return hide(await changedRuns.causes());
      if (!isReadOnly) return hide(await changedRuns.change({ run, history: this.history }, request));
    }
    if (isReadOnly) throw new Error('this page is read-only: it was opened with --page-read-only');
    if (answer === undefined) throw new Error('this run has finished and is read-only');
    checkStep(request, run.addons ?? []);
    return await answer(request);
  }
}

/** Refuses a step to a message that no component sends. The actors of add-ons have types of their own. @throws Error */
function checkStep(request: unknown, addons: readonly ShownAddon[]): void {
  const { do: verb, until } = (request ?? {}) as { do?: unknown; until?: { message?: string } };
  const type = verb === 'step' ? until?.message : undefined;
  if (type === '') throw new Error('Enter the type of a message, such as object.create.');
  if (type === undefined || type === '*' || Object.hasOwn(messagePhrases, type)) return;
  if (addons.some(({ components }) => components.length > 0)) return;
  const nearest = closestWord(type, Object.keys(messagePhrases));
  throw new Error(`There is no message type “${type}”.${nearest === undefined ? '' : ` Did you mean ${nearest}?`}`);
}
