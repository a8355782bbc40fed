/** The kernel as the process sees it. */

import type { CallOf } from '../../preload/reports.ts';
import {
  channelDescriptor,
  imageDescriptor,
  type Notices,
  type ProcessSetup,
  type Questions,
  readLine,
  type StepInput,
  type Stop,
  type TextFrame,
} from '../channel.ts';
import { Image } from '../image/image-format.ts';
import { builtin, nativeBinding } from './internals.ts';

// These stay as they are, whatever Troupe or the program replaces.
const { read, writeBuffers } = nativeBinding('fs');
const { parse, stringify } = JSON;
const { reallyExit, _rawDebug: printError } = process as unknown as Record<
  'reallyExit' | '_rawDebug',
  (one: unknown) => never
>;

/** A program that never blocks must not fill the memory with them. */
const noticesMax = 1000;
let notices: CallOf<Notices>[] = [];

function receive(): unknown {
  const line = readLine((into) => read(channelDescriptor, into, 0, into.length, -1));
  // The engine has gone.
  return line === undefined ? reallyExit(0) : parse(line);
}

function exchange(stop: Stop): unknown {
  const line = Buffer.from(`${stringify({ ...stop, notices })}\n`);
  notices = [];
  for (let at = 0; at < line.length;) at += writeBuffers(channelDescriptor, [line.subarray(at)], null);
  return receive();
}

export const firstInput = receive() as StepInput;
export const setup = firstInput.setup as ProcessSetup;
export const image = new Image(
  (into, at) => read(imageDescriptor, into, 0, into.length, at),
  () => builtin('internal/source_map/source_map').SourceMap,
);

export function tell(...notice: CallOf<Notices>): void {
  if (notices.push(notice) >= noticesMax) ask('flush');
}

export function send(frame: TextFrame): void {
  tell('send', frame);
}

export function ask<Name extends keyof Questions>(
  name: Name,
  ...args: Parameters<Questions[Name]>
): ReturnType<Questions[Name]> {
  return exchange({ is: 'asking', question: [name, ...args] as never }) as ReturnType<Questions[Name]>;
}

/** Ends the step, and returns the next one. */
export function pause(wakeMs: number): StepInput {
  return exchange({ is: 'idle', wakeMs }) as StepInput;
}

export function exit(code: number): never {
  exchange({ is: 'exit', code });
  return reallyExit(code);
}

/** Ends the whole run for a mistake of Troupe's own, which must not look like one of the program. */
export function failRun(error: unknown): never {
  printError((error as Error).stack);
  return reallyExit(1);
}

const omitted = new Set<string>();

/** Names something that is not simulated among the assumptions of the run. */
export function omit(what: string): void {
  if (omitted.has(what) || omitted.size >= 100) return;
  omitted.add(what);
  tell('omit', what);
}
