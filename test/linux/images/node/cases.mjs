/** Small programs for the real Node.js in a pod. The first argument chooses one. */

import { fork } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { isMainThread, Worker } from 'node:worker_threads';

async function startCounter(context = { items: [] }) {
  const { createActor, createMachine } = await import('xstate');
  const states = { idle: { on: { work: 'busy' } }, busy: {} };
  return createActor(createMachine({ id: 'counter', initial: 'idle', context, states })).start();
}

function explode() {
  throw new RangeError('too many orders');
}

/** Keeps the garbage collector and its threads busy too, and never looks at a clock. */
function compute(count) {
  let kept = [];
  for (let i = 0; i < count; i++) kept = [i, kept.length];
  return kept;
}

const cases = {
  throws: () => setTimeout(explode, 10),
  rejects: async () => explode(await sleep(10)),
  handles() {
    process.on('uncaughtException', ({ message }) => console.log(message));
    setTimeout(explode, 10);
  },
  exits: () => process.exit(3),
  arguments() {
    console.log(JSON.stringify([process.execArgv, readFileSync('/proc/self/cmdline', 'utf8').split('\0')]));
  },
  async changes() {
    const actor = await startCounter();
    const { items } = actor.getSnapshot().context;
    await sleep(5000);
    items.push('in place');
    await sleep(5000);
    actor.send({ type: 'work' });
    items.push(Buffer.from('ab'));
    await sleep(42_000);
  },
  async ends() {
    await startCounter();
    process.on('beforeExit', () => process.nextTick(console.log, 'once'));
  },
  async family() {
    await startCounter({ who: 'parent' });
    fork(import.meta.filename, ['child']);
    await sleep(1000);
    new Worker(import.meta.filename, { argv: ['child'] });
    await sleep(60_000);
  },
  async child() {
    await startCounter({ who: isMainThread ? 'child' : 'worker' });
    await sleep(5000);
  },
  /** Prints the µs of CPU time that it takes. */
  times(count) {
    const before = process.threadCpuUsage();
    compute(Number(count));
    console.log(`${process.threadCpuUsage(before).user}`);
  },
  /** Answers requests between the parts. */
  async computes(count, parts) {
    createServer((_, response) => response.end()).listen(8080);
    await sleep(5000);
    for (let part = 0; part < parts; part++)
      await new Promise((resolve) => setImmediate(resolve, compute(count / parts)));
  },
};

await cases[process.argv[2]](...process.argv.slice(3));
