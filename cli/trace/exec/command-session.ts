/** Connects a command in a container with the streams of this process, and moves virtual time while it runs. */

import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import type { Engine } from '../../../engine/engine.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import type { OutputWritten } from '../../../protocol/messages/streaming.ts';
import type { SessionEnd } from '../../../protocol/rest/connect/exec-options.ts';
import { ContainerCommand } from '../../../replay/exec/container-command.ts';
import type { RunningContainer } from '../../../replay/exec/recorded-moment.ts';

/** The virtual time between two turns of the event loop, in which output is written and keys are read. */
const sliceMs = 20;
/** A command on a terminal waits for a key if it has been silent for this long after an unfinished line: its prompt. */
const promptMs = 2;
/** The key with which telnet leaves a session that hangs: Ctrl-]. */
const escapeKey = 0x1d;

export interface CommandRequest {
  readonly engine: Engine;
  readonly container: RunningContainer;
  readonly command: readonly string[];
}

function write({ stream, text }: OutputWritten['body']): void {
  process[stream].write(encodeBytes(text));
}

/** Runs a command as fast as possible, with all its input at hand. Returns undefined if its time is over first. */
export async function runToEnd(
  { engine, container, command }: CommandRequest,
  hasInput: boolean,
  timeoutMs: number,
): Promise<SessionEnd | undefined> {
  const options = { command, stdin: hasInput, stdout: true, stderr: true, tty: false };
  const running = new ContainerCommand(engine, container, options, write);
  if (hasInput) {
    running.type(decodeBytes(await buffer(process.stdin)));
    running.endInput();
  }
  const untilMs = engine.now() + timeoutMs;
  for (let leftMs = timeoutMs; running.end === undefined && leftMs >= 0.001; leftMs = untilMs - engine.now()) {
    const withinMs = Math.min(leftMs, Math.max(sliceMs, engine.nextAt() - engine.now()));
    engine.runUntil(() => running.end !== undefined, { withinMs });
    await nextTurn();
  }
  return running.end;
}

/**
 * Runs a command on the terminal. Virtual time stands still at its prompt, and otherwise is no faster than real time,
 * since the command may still be waiting for its user. Returns undefined if the user leaves it.
 */
export async function runOnTerminal({ engine, container, command }: CommandRequest): Promise<SessionEnd | undefined> {
  const { stdin } = process;
  let isLineOpen = false;
  let activeMs = engine.now();
  let hasLeft = false;
  let wake = () => {};
  const options = { command, stdin: true, stdout: true, stderr: false, tty: true };
  const running = new ContainerCommand(engine, container, options, (output) => {
    write(output);
    isLineOpen = !/[\r\n]$/.test(output.text);
    activeMs = engine.now();
  });
  const leave = () => {
    hasLeft = true;
    wake();
  };
  const passKeys = (keys: Buffer) => {
    if (keys.includes(escapeKey)) return leave();
    running.type(decodeBytes(keys));
    // Enter, Ctrl-C and Ctrl-D make it do something, even if it shows nothing at once.
    if (keys.some((key) => key === 13 || key === 10 || key === 3 || key === 4)) isLineOpen = false;
    activeMs = engine.now();
    wake();
  };
  stdin.setRawMode(true).on('data', passKeys).on('end', leave);
  try {
    while (running.end === undefined && !hasLeft) {
      const wasLineOpen = isLineOpen;
      if (isLineOpen && engine.now() - activeMs >= promptMs) await new Promise<void>((resolve) => (wake = resolve));
      else if (isLineOpen) engine.runFor(promptMs);
      else engine.runUntil(() => isLineOpen || running.end !== undefined, { withinMs: sliceMs });
      await (wasLineOpen || isLineOpen ? nextTurn() : sleep(sliceMs));
    }
    return running.end;
  } finally {
    stdin.setRawMode(false).off('data', passKeys).off('end', leave).pause();
  }
}
