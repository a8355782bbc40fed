/** Probes, `kubectl exec` and `kubectl attach` get the output and the end of their commands as from containerd. */

import { expect, test } from 'vitest';
import type { ContainerExec } from '../../../protocol/messages/cri.ts';
import type { AttachRun, ExecRun } from '../../../protocol/messages/streaming.ts';
import {
  addCommand,
  addExec,
  addInput,
  addProbe,
  attach,
  closeInput,
  endCommand,
  passOutput,
  removeViewer,
  timeOut,
} from './commands.ts';
import type { Command, LinuxProcess } from './state.ts';

function start(config = {}) {
  const told: unknown[][] = [];
  const actor = {
    random: () => 0.5,
    reply: (_: unknown, type: string, body: unknown) => told.push([type, body]),
    sendToStream: ({ stream }: { stream: number }, type: string, body: unknown) => told.push([stream, type, body]),
    endStream: ({ stream }: { stream: number }, why: string) => told.push([stream, why]),
    openStream: () => 9,
    closeStream: (stream: number) => told.push([stream, 'closed']),
  };
  const process = {
    actor,
    state: { commands: new Map(), commandCount: 0 },
    input: { containerId: 'c', config },
    random: actor.random,
    failsProbe: (text: string) => text === 'made to fail',
    setTimer: (ms: number) => ({ ms }),
    clearTimer: () => told.push(['timer cleared']),
  } as unknown as LinuxProcess;
  const main = addCommand(process, ['main'], true, true);
  return { process, told, main, second: () => process.state.commands.get(1) as Command };
}

const session = (stream: number, body = {}) =>
  ({ from: 'client', stream, body: { containerId: 'c', command: ['sh'], ...body } }) as ExecRun & AttachRun;
const probe = (...command: string[]) => ({ body: { command, timeoutSeconds: 1 } }) as unknown as ContainerExec;

test('a client types, gets the output, and then the exit code', () => {
  const { process, told, second } = start();
  addExec(process, session(1, { stdin: true }));
  for (const text of ['a', 'b']) addInput(process, { note: { live: 1 }, body: { text } });
  expect(second()).toMatchObject({ argv: ['sh'], input: { waiting: Uint8Array.of(97, 98), isOpen: true, stream: 9 } });
  passOutput(process, second(), { stream: 'stdout', text: 'hi' });
  for (const _ of [1, 2]) endCommand(process, second(), 3);
  expect(told).toEqual([
    [1, 'output.written', { stream: 'stdout', text: 'hi' }],
    [9, 'closed'],
    [1, 'command.ended', { exitCode: 3 }],
    [1, 'ended'],
  ]);
});

test('a command for an earlier container is not started', () => {
  const { process, told, second } = start();
  addExec(process, session(1, { containerId: 'earlier' }));
  expect([told, second()]).toEqual([[[1, 'gone']], undefined]);
});

test.each([true, false])('a command with a terminal (%s) ends with its client, but never the main one', (tty) => {
  const { process, main, second } = start();
  addExec(process, session(1, { tty }));
  attach(process, session(2) as AttachRun);
  removeViewer(process, { from: 'client', stream: 2 });
  removeViewer(process, { from: 'other', stream: 1 });
  expect([main.isCancelled, main.viewers, second().isCancelled]).toEqual([false, [], false]);
  removeViewer(process, { from: 'client', stream: 1 });
  expect(second().isCancelled).toBe(tty);
});

test.each([true, false])(
  'the end of an attached input closes that of the container only with stdinOnce (%s)',
  (stdinOnce) => {
    const { process, main, told } = start({ stdinOnce });
    attach(process, session(1, { stdin: true }));
    closeInput(process, { note: { live: 0 } });
    expect([main.input.isOpen, main.input.stream, told.length]).toEqual([!stdinOnce, 0, stdinOnce ? 0 : 2]);
  },
);

test('a probe gets its exit code once, and 10 KiB of its output', () => {
  const { process, told, second } = start();
  addProbe(process, probe('check'));
  for (const text of ['a'.repeat(10_239), 'bc', 'd']) passOutput(process, second(), { stream: 'stdout', text });
  endCommand(process, second(), 2);
  timeOut(process, 1);
  expect(told).toMatchObject([
    ['timer cleared'],
    [expect.any(String), { exitCode: 2, output: `${'a'.repeat(10_239)}b` }],
  ]);
  expect(second().isCancelled).toBe(false);
});

test('a probe that times out is killed, and its end is not told', () => {
  const { process, told, second } = start();
  addProbe(process, probe('check'));
  timeOut(process, 1);
  endCommand(process, second(), 0);
  expect([told.map(([type]) => type), second().isCancelled]).toEqual([['cri.refused'], true]);
});

test('a probe that a fault fails is not started', () => {
  const { process, told, second } = start();
  addProbe(process, probe('made', 'to', 'fail'));
  expect([told[0]?.[1], second()]).toEqual([expect.objectContaining({ exitCode: 1 }), undefined]);
});

test('a command that cannot start has the code 126, and why', () => {
  const { process, told, second } = start();
  addExec(process, session(1));
  endCommand(process, second(), 0, 'no such file');
  expect(told[0]).toEqual([1, 'command.ended', { exitCode: 126, error: expect.stringContaining('no such file') }]);
});
