/** A run that a worker of this tab plays: its story, its terminal, and what the page shows of it besides the cluster. */

import { signal } from '@preact/signals';
import type { Mistake } from '../../protocol/text/input-error.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { Completion } from '../kubectl/kubectl-context.ts';
import type { PageMessage } from '../snapshot/page-messages.ts';
import type { FailuresAnswer } from '../snapshot/recording-requests.ts';
import type { FromTabWorker, PlayRequest, StoryIntroduction, ToTabWorker, ViewerInput } from '../tab/tab-messages.ts';
import { MessageSource, type RunListener } from './message-source.ts';
import { isOutcomeClosed, outcome, showOutcome } from './outcome/run-outcome.ts';
import { playedStory } from './share/played-story.ts';
import type { CommandListener, RunningCommand, TerminalSource } from './terminal/terminal-source.ts';

/** Why the last story could not be played; undefined once another one is. */
export const refusal = signal<readonly Mistake[] | undefined>(undefined);
/** Why the worker has failed: a bug of Troupe. */
export const crash = signal<string | undefined>(undefined);
/** What there is to say about the story that is played. */
export const introduction = signal<StoryIntroduction | undefined>(undefined);
/** All that was done by hand. */
export const inputs = signal<readonly ViewerInput[]>([]);
/** What stands first in the address of the page. */
export const runName = { read: () => '' };

/** The worker, once a story was played. */
let worker: Worker | undefined;
let receive: (message: FromTabWorker) => void = () => {};
/** What has come before the page listens. */
let early: FromTabWorker[] = [];

/** Plays a story in a worker. It ends the one before. */
export function playInTab(player: Worker, play: PlayRequest): void {
  if (worker !== player) listenTo(player);
  send(play);
}

/** Returns whether the page has a worker for its run. */
export function isPlayedInTab(): boolean {
  return worker !== undefined;
}

function send(message: ToTabWorker): void {
  worker?.postMessage(message);
}

function listenTo(player: Worker): void {
  worker?.terminate();
  worker = player;
  crash.value = undefined;
  early = [];
  receive = (message) => early.push(message);
  player.onmessage = ({ data }: MessageEvent<FromTabWorker>) => receive(data);
  player.onerror = (event) => {
    event.preventDefault();
    receive({ is: 'crashed', error: event.message || 'the worker of this page could not be loaded' });
  };
  document.onvisibilitychange = () => send({ do: 'show', isShown: document.visibilityState === 'visible' });
}

/** Gives the page the run of its worker. */
export class TabRun extends MessageSource {
  readonly terminal: TerminalSource = {
    run: (line, columns, listener) => this.#runCommand(line, columns, listener),
    complete: (line) => this.request({ do: 'complete', line }) as Promise<Completion>,
    setFiles: (files) => send({ do: 'files', files }),
  };
  readonly #commands = new Map<number, CommandListener>();
  #count = 0;

  constructor(listener: RunListener) {
    super(listener);
    receive = (message) => this.#receive(message);
    for (const message of early.splice(0)) receive(message);
  }

  get name(): string {
    return runName.read();
  }

  protected override send(message: PageMessage): void {
    send(message);
  }

  #receive(message: FromTabWorker): void {
    switch (message.is) {
      case 'begun':
        refusal.value = undefined;
        crash.value = undefined;
        showOutcome(undefined);
        introduction.value = message.story;
        inputs.value = [];
        this.listener.connected('open');
        break;
      case 'refused':
        refusal.value = message.mistakes;
        break;
      case 'crashed':
        crash.value = message.error;
        this.listener.connected('lost');
        this.#endCommands();
        break;
      case 'outcome':
        this.#show(message.outcome);
        break;
      case 'inputs':
        inputs.value = message.inputs;
        break;
      case 'output':
        this.#commands.get(message.id)?.write(message.text, message.stream);
        break;
      case 'waiting':
        this.#commands.get(message.id)?.waiting(message.isWaiting);
        break;
      case 'edit':
        this.#edit(message);
        break;
      case 'exited':
        this.#commands.get(message.id)?.exited(message.code);
        this.#commands.delete(message.id);
        break;
      default:
        this.handle(message);
    }
  }

  #show(ended: RunOutcome): void {
    showOutcome(ended);
    // The viewer has watched it play, so its end is news.
    isOutcomeClosed.value = false;
    // A shipped story that only sets a cluster up is a playground, and nobody waits for it to pass.
    if (ended.passed && playedStory.value?.isShipped && !introduction.value?.hasAction) outcome.value = undefined;
    else if (ended.verdicts.some(({ lost }) => lost !== undefined)) void this.#explain(ended);
  }

  /** Adds why requests have failed. The other answers need more code than a visit should load. */
  async #explain(ended: RunOutcome): Promise<void> {
    const answer = (await this.request({ do: 'failures' })) as FailuresAnswer;
    if (!('groups' in answer) || outcome.value !== ended) return;
    const periods = ended.verdicts.flatMap(({ lost }) => lost ?? []);
    const counted = answer.groups.filter((one) =>
      periods.some(({ fromMs, toMs }) => one.toMs >= fromMs && one.fromMs < toMs),
    );
    outcome.value = { ...ended, causes: counted.slice(0, 1) };
  }

  #runCommand(line: string, columns: number, listener: CommandListener): RunningCommand {
    const id = ++this.#count;
    this.#commands.set(id, listener);
    send({ do: 'run', id, line, columns });
    return {
      type: (text) => send({ do: 'type', id, text }),
      endInput: () => send({ do: 'type', id }),
      interrupt: () => send({ do: 'interrupt', id }),
    };
  }

  #edit({ id, name, text }: FromTabWorker & { is: 'edit' }): void {
    void this.#commands
      .get(id)
      ?.edit(name, text)
      .then((saved) => send({ do: 'edited', id, ...(saved !== undefined && { text: saved }) }));
  }

  #endCommands(): void {
    for (const listener of this.#commands.values()) listener.exited(1);
    this.#commands.clear();
  }
}
