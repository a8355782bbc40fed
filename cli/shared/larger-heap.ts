/** Starts a command again with a larger heap, where its cluster may need one, and warns when it grows beyond it later. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { setFlagsFromString } from 'node:v8';
import { fitsIntoHeap, heapOptions, isHeapSizeGiven, tuneV8 } from '../../engine/process/heap-limit.ts';
import { dieWithParent } from '../../engine/process/parent-death.ts';

/** The command is to be started again with these options of Node. It has not begun anything yet. */
export class LargerHeapNeeded extends Error {
  readonly nodeOptions: readonly string[];

  constructor(nodeOptions: readonly string[]) {
    super(`the cluster needs more memory: start it with node ${nodeOptions.join(' ')}`);
    this.nodeOptions = nodeOptions;
  }
}

/** Prepares the heap of this process for a cluster. @throws LargerHeapNeeded where it may not use enough memory */
export function prepareHeapFor(nodes: number): void {
  if (needsLargerHeap(nodes)) throw new LargerHeapNeeded(heapOptions());
  if (process.env[startedAgainBy] === String(process.ppid)) followParent();
  tuneV8();
}

/**
 * Prepares the heap for a command that plays a run many times, and keeps a little of each. V8 would let it grow to four
 * times of what is in use before it collects the earlier runs.
 */
export function prepareHeapForReruns(): void {
  tuneV8();
  setFlagsFromString('--heap-growing-percent=25');
}

/** The variable with the ID of the process that has started its command again. */
const startedAgainBy = 'TROUPE_STARTED_AGAIN_BY';

/** Lets `kill -9` of the parent end this process too. Their IPC channel does not keep it running. */
export function followParent(): void {
  dieWithParent();
  process.channel?.unref();
}

function needsLargerHeap(nodes: number): boolean {
  return !fitsIntoHeap(nodes) && !isHeapSizeGiven();
}

/** ms between two counts of the nodes. */
const countIntervalMs = 2_000;

/**
 * Warns once when a running cluster gets too many nodes for its heap, which cannot grow any more. Returns a function
 * that ends the watch.
 */
export function watchHeap(countNodes: () => number, warn: (message: string) => void): () => void {
  const timer = setInterval(() => {
    const nodes = countNodes();
    if (!needsLargerHeap(nodes)) return;
    clearInterval(timer);
    warn(
      `${nodes} nodes are now running here. If they fill up with pods, this process may run out of memory. ` +
        `To give it more, start it with NODE_OPTIONS='${heapOptions().join(' ')}'`,
    );
  }, countIntervalMs);
  return () => clearInterval(timer);
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Starts the command line of this process again, passes signals on to it, and returns its exit code. */
export async function startAgain({ nodeOptions }: LargerHeapNeeded): Promise<number> {
  const [, program = '', ...args] = process.argv;
  const child = spawn(process.execPath, [...process.execArgv, ...nodeOptions, program, ...args], {
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, [startedAgainBy]: String(process.pid) },
  });
  const passOn = (signal: NodeJS.Signals) => child.kill(signal);
  for (const signal of signals) process.on(signal, passOn);
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + constants.signals[signal ?? 'SIGKILL'];
  } finally {
    for (const signal of signals) process.off(signal, passOn);
  }
}
