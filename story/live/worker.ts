/** The thread that plays a story on a live cluster. It blocks while the main thread talks to the hosts. */

import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { InputError } from '../../protocol/text/input-error.ts';
import { parseStory } from '../parse-story.ts';
import type { WorkerData, WorkerMessage } from './play-live.ts';
import type { BlockingTransport } from './runner/host-link.ts';
import { type LiveReporter, playOnHosts } from './runner/play-on-hosts.ts';

/** Thrown where the user has ended the story. */
class Interruption extends Error {}

const { story, hosts, partBytes, options, signals, replies } = workerData as WorkerData;
const answered = 0;
const interrupted = 1;

function tell(message: WorkerMessage): void {
  (parentPort as MessagePort).postMessage(message);
}

/** Sends a message to the main thread, and waits for its reply. */
function ask(message: WorkerMessage): unknown {
  Atomics.store(signals, answered, 0);
  tell(message);
  Atomics.wait(signals, answered, 0);
  return receiveMessageOnPort(replies)?.message;
}

const transport: BlockingTransport = {
  hosts,
  partBytes,
  send: (requests, isProbe = false) => ask({ is: 'requests', requests, isProbe }) as (Uint8Array | undefined)[],
  rest(ms) {
    if (Atomics.wait(signals, interrupted, 0, ms) === 'timed-out') return;
    // The cleaning up waits, too.
    Atomics.store(signals, interrupted, 0);
    throw new Interruption();
  },
};

const reporter: LiveReporter = {
  begin: (begun) => {
    if (ask({ is: 'begin', begun }) !== true) throw new Interruption();
  },
  block: (block) => tell({ is: 'block', block: { ...block, bytes: new Uint8Array(block.bytes) } }),
  loseHost: (host) => tell({ is: 'lost', host }),
  line: (line) => tell({ is: 'line', line }),
  table: (table) => tell({ is: 'table', table }),
  end: (outcome) => void ask({ is: 'end', outcome }),
  warn: (text) => tell({ is: 'warning', text }),
};

try {
  const { text, file, folder, seed, set, command } = story;
  playOnHosts({ ...parseStory(text, { file, folder }, { seed, set }), command }, transport, reporter, options);
} catch (error) {
  if (error instanceof InputError) tell({ is: 'refused', mistakes: error.mistakes });
  else if (!(error instanceof Interruption)) throw error;
}
