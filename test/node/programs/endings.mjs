// The ways in which a process ends.
import { setTimeout as sleep } from 'node:timers/promises';
import pino from 'pino';

export function throws() {
  setTimeout(function fail() {
    throw new RangeError('out of stock');
  }, 10);
}

export function rejects() {
  Promise.reject(new Error('nobody waits'));
}

export function recovers() {
  process.on('uncaughtException', ({ message }) => console.log(message));
  setTimeout(() => console.log('goes on'), 20);
  throws();
}

export function setsCode() {
  process.exitCode = 3;
  process.once('beforeExit', () => setTimeout(() => console.log('after beforeExit'), 1000));
  setTimeout(() => console.log('never'), 5000).unref();
}

export const waitsForEver = () => new Promise(() => {});
export const transport = () =>
  void pino({ base: null, timestamp: false, transport: { target: 'pino/file' } }).info('sent');
export const idles = () => void setInterval(() => {}, 1000);

export function handlesSignal() {
  const timer = setInterval(() => {}, 1000);
  process.on('SIGTERM', (name) => {
    pino({ base: null, timestamp: false }).info(name);
    clearInterval(timer);
  });
}

/** Returns for how long a timer was held up by a busy wait. */
export async function spins() {
  const began = Date.now();
  const late = sleep(10);
  while (Date.now() - began < 3000);
  await late;
  return Math.round((Date.now() - began) / 1000);
}

export function loops() {
  for (;;);
}

export function fillsHeap() {
  for (const all = []; ;) all.push(Array(1e6).fill(all.length));
}
