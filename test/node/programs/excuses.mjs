// Ways to end with an exception, after a server or the disk has failed.
import { once } from 'node:events';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const open = (port = 5432, host = '127.0.0.1') => once(connect(port, host), 'connect');
const ignore = () => {};
const raise = (error) => Promise.reject(error);
const named = (name, message, fields) => Object.assign(new Error(message), { name, ...fields });
const mistake = (job) => job.connection;

async function retry(times, attempt) {
  for (let i = 0; i < times; i++) await attempt().catch(() => sleep(2000));
}

export const refused = () => open();
export const unknownName = () => open(5432, 'db.example');
export const bothFamilies = () => open(5432, 'localhost');
export const fetches = () => fetch('http://127.0.0.1:8080/');
export const hasCause = () => open().catch((cause) => raise(new Error('cannot start', { cause })));
export const hasParent = () => open().catch((parent) => raise(named('DriverError', '', { parent })));
export const quotes = () => open().catch(({ message }) => sleep(30_000).then(() => raise(named('Selection', message))));
export const givesUp = () => retry(10, open).then(() => raise(new Error('Reached the max retries per request limit')));

export async function besideOptional() {
  const error = await open().catch((error) => error);
  await open(8125).catch(ignore);
  throw error;
}

export const typeError = () => open().catch(mistake.bind(null, undefined));
export const ownError = () => open().catch(() => raise(new Error('the order has no customer')));
export const lateTimeout = () => retry(1, open).then(() => sleep(45_000).then(() => raise(new Error('job timed out'))));
export const otherServer = () => retry(10, open).then(() => open(6379));
export const lateServer = () => sleep(20_000).then(() => open());

export async function forClient() {
  await open().catch(ignore);
  createServer(() => open()).listen(3000);
  await sleep(1000);
  await fetch('http://127.0.0.1:3000/');
}

/** Writes each second, and passes the first error to `react`. A process that has done so is not repeated. */
async function write(react) {
  while (existsSync('/data/log')) await sleep(1000);
  try {
    for (;;) appendFileSync('/data/log', await sleep(1000, 'x'.repeat(5000)));
  } catch (error) {
    await react(error);
  }
}

export const fullDisk = () => write(raise);
export const wrapsFullDisk = () => write((cause) => sleep(3000).then(() => raise(new Error('not saved', { cause }))));
export const mistakeInHandler = () => write(() => mistake());
export const errorAfterFullDisk = () => write(() => sleep(3000).then(() => raise(new Error('charged twice'))));
export const neverWrites = () => sleep(12_000).then(() => raise(new Error('ENOSPC: no space left on device')));

/** Reads one of its two files each second, and calls `react` once the one that is damaged has changed. */
async function read(name, react) {
  const text = JSON.stringify({ orders: [1, 2, 3] });
  while (existsSync('/data/state')) await sleep(1000);
  for (const one of ['state', 'other']) writeFileSync(`/data/${one}`, text);
  let found = text;
  for (let i = 0; i < 12 && found === text; i++) found = readFileSync(`/data/${await sleep(1000, name)}`, 'utf8');
  await react(found);
}

export const parses = () => read('state', JSON.parse);
export const checksLater = () => read('state', () => sleep(3000).then(() => raise(new Error('wrong checksum'))));
export const errorAfterDamage = () => read('state', () => sleep(3000).then(() => raise(new Error('charged twice'))));
export const mistakeWhilePolling = () => read('state', () => mistake());
export const readsOther = () => read('other', () => raise(new Error('wrong checksum')));
