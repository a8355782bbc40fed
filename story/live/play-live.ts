/** Plays a story on a live cluster. The runner blocks, so it gets a thread, and this one carries its requests. */

import { once } from 'node:events';
import { MessageChannel, type MessagePort, Worker } from 'node:worker_threads';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import type { PublishedBlock } from '../../trace/hosts/received-blocks.ts';
import type { RunOutcome } from '../outcome.ts';
import type { PrintedTable } from '../play/run-reporter.ts';
import type { PreparedStory } from '../prepared-story.ts';
import type { TimelineLine } from '../timeline/timeline-grouping.ts';
import type { LiveReporter, LiveStoryOptions } from './runner/play-on-hosts.ts';
import type { BegunStory } from './story-protocol.ts';

/** The hosts of a live cluster, each with a `StoryAgent`. */
export interface StoryHosts {
  readonly names: readonly string[];
  /** The size of the largest answer that gets through, in bytes. */
  readonly partBytes: number;
  /** Returns the agent's answer; undefined where none comes in time. A probe waits only for a moment. */
  request(host: string, bytes: Uint8Array, isProbe: boolean): Promise<Uint8Array | undefined>;
}

/** Is told of a story on a live cluster. The story waits for the promises. */
export interface LiveStoryReporter extends Omit<LiveReporter, 'begin' | 'end'> {
  begin(story: BegunStory): void | Promise<void>;
  end(outcome: RunOutcome): void | Promise<void>;
}

/** What the thread is started with. */
export interface WorkerData {
  readonly story: Pick<PreparedStory, 'text' | 'file' | 'folder' | 'seed' | 'set' | 'command'>;
  readonly hosts: readonly string[];
  readonly partBytes: number;
  readonly options: LiveStoryOptions;
  /** Whether a reply is there, and whether the story is interrupted. */
  readonly signals: Int32Array;
  readonly replies: MessagePort;
}

/** What the thread sends. */
export type WorkerMessage =
  | {
      readonly is: 'requests';
      readonly requests: readonly (readonly [host: string, bytes: Uint8Array])[];
      readonly isProbe: boolean;
    }
  | { readonly is: 'lost'; readonly host: string }
  | { readonly is: 'begin'; readonly begun: BegunStory }
  | { readonly is: 'block'; readonly block: PublishedBlock }
  | { readonly is: 'line'; readonly line: TimelineLine }
  | { readonly is: 'table'; readonly table: PrintedTable }
  | { readonly is: 'end'; readonly outcome: RunOutcome }
  | { readonly is: 'warning'; readonly text: string }
  | { readonly is: 'refused'; readonly mistakes: readonly Mistake[] };

const workerModule = new URL(import.meta.url.replace(/play-live(?=\.\w+$)/, 'worker'));

/**
 * Plays a story to its end, or until the signal fires. Either way it then ends its faults and cleans up.
 *
 * @throws InputError where the story does not fit the cluster, or another one plays there; the errors of `reporter`
 */
export async function playLive(
  { text, file, folder, seed, set, command }: PreparedStory,
  hosts: StoryHosts,
  reporter: LiveStoryReporter,
  options: LiveStoryOptions,
  signal: AbortSignal,
): Promise<void> {
  const signals = new Int32Array(new SharedArrayBuffer(8));
  const raise = (index: number) => {
    Atomics.store(signals, index, 1);
    Atomics.notify(signals, index);
  };
  const { port1, port2 } = new MessageChannel();
  const story = { text, file, folder, seed, set, command };
  const workerData: WorkerData = {
    story,
    hosts: hosts.names,
    partBytes: hosts.partBytes,
    options,
    signals,
    replies: port2,
  };
  const worker = new Worker(workerModule, { workerData, transferList: [port2] });
  let failure: unknown;
  const reply = async (task: () => Promise<unknown>) => {
    port1.postMessage(
      await task().catch((error) => {
        failure ??= error;
        return [];
      }),
    );
    raise(0);
  };
  worker.on('message', (message: WorkerMessage) => {
    if (message.is === 'requests')
      void reply(() =>
        Promise.all(message.requests.map(([host, bytes]) => hosts.request(host, bytes, message.isProbe))),
      );
    else if (message.is === 'begin') void reply(async () => (await reporter.begin(message.begun)) ?? true);
    else if (message.is === 'block') reporter.block(message.block);
    else if (message.is === 'lost') reporter.loseHost(message.host);
    else if (message.is === 'end') void reply(async () => reporter.end(message.outcome));
    else if (message.is === 'line') reporter.line(message.line);
    else if (message.is === 'table') reporter.table(message.table);
    else if (message.is === 'warning') reporter.warn(message.text);
    else failure = new InputError(message.mistakes);
  });
  const interrupt = () => raise(1);
  if (signal.aborted) interrupt();
  signal.addEventListener('abort', interrupt, { once: true });
  try {
    await once(worker, 'exit');
  } finally {
    signal.removeEventListener('abort', interrupt);
    port1.close();
  }
  if (failure !== undefined) throw failure;
}
