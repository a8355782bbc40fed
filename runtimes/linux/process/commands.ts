/** Those who ask for commands in a container, and what they get: the kubelet for probes and hooks, and `kubectl exec` and `attach`. */

import { replyCommandResult, replyTimeout, timeoutMsOf } from '../../../actors/programs/command-replies.ts';
import { execError } from '../../../actors/programs/start-errors.ts';
import type { StreamKey } from '../../../protocol/actor.ts';
import { encodeBytes, joinBytes } from '../../../protocol/byte-text.ts';
import type { ContainerExec, CriRefused } from '../../../protocol/messages/cri.ts';
import type {
  AttachRun,
  CommandEnded,
  ExecRun,
  InputOpen,
  OutputWritten,
} from '../../../protocol/messages/streaming.ts';
import { type Command, type LinuxProcess, mainCommand } from './state.ts';

/** The most output that the kubelet keeps of a probe. */
const probeOutputMax = 10_240;

/** Adds a command, which the next step starts. */
export function addCommand(
  { state }: LinuxProcess,
  argv: readonly string[],
  hasInput = false,
  hasTerminal = false,
): Command {
  const command: Command = {
    number: state.commandCount++,
    argv,
    process: undefined,
    outputs: [],
    input: { end: undefined, waiting: new Uint8Array(), isOpen: hasInput, stream: 0 },
    hasTerminal,
    viewers: [],
    asked: undefined,
    isCancelled: false,
  };
  state.commands.set(command.number, command);
  return command;
}

export function addProbe(process: LinuxProcess, question: ContainerExec): void {
  if (process.failsProbe(question.body.command.join(' '))) {
    replyCommandResult(process, question, 1, '');
    return;
  }
  const command = addCommand(process, question.body.command);
  command.asked = { question, output: '', timer: process.setTimer(timeoutMsOf(question), { command: command.number }) };
}

export function timeOut(process: LinuxProcess, number: number): void {
  const command = process.state.commands.get(number);
  if (command?.asked === undefined) return;
  replyTimeout(process, command.asked.question);
  command.asked = undefined;
  command.isCancelled = true;
}

export function addExec(process: LinuxProcess, event: ExecRun): void {
  const { command, containerId, stdin, tty } = event.body;
  if (containerId === process.input.containerId) addViewer(process, addCommand(process, command, stdin, tty), event);
  else process.actor.endStream(event, 'gone');
}

export function attach(process: LinuxProcess, event: AttachRun): void {
  addViewer(process, process.state.commands.get(mainCommand) as Command, event);
}

function addViewer(process: LinuxProcess, { number, viewers, input }: Command, event: ExecRun | AttachRun): void {
  const { stdin, session } = event.body;
  viewers.push({ from: event.from, stream: event.stream });
  if (stdin && input.isOpen && input.stream === 0)
    input.stream = process.actor.openStream<InputOpen>(event.from, 'input.open', { session }, { live: number });
}

function commandOf({ state }: LinuxProcess, note: unknown): Command | undefined {
  return state.commands.get((note as { live?: number } | undefined)?.live ?? -1);
}

export function addInput(process: LinuxProcess, { note, body }: { note: unknown; body: { text: string } }): void {
  const { input } = commandOf(process, note) ?? {};
  if (input !== undefined) input.waiting = joinBytes([input.waiting, encodeBytes(body.text)]);
}

/** The next client that attaches to the container may go on typing, unless that accepts input only once. */
export function closeInput(process: LinuxProcess, { note }: { note: unknown }): void {
  const command = commandOf(process, note);
  if (command === undefined) return;
  command.input.stream = 0;
  if (command.number !== mainCommand || process.input.config.stdinOnce) command.input.isOpen = false;
  else endViewers(process, command, { exitCode: 0 });
}

/** As in containerd, a command goes on without its client, unless it has a terminal. */
export function removeViewer({ state }: LinuxProcess, key: StreamKey): void {
  for (const command of state.commands.values()) {
    const others = command.viewers.filter(({ from, stream }) => from !== key.from || stream !== key.stream);
    command.isCancelled ||=
      others.length < command.viewers.length && command.hasTerminal && command.number !== mainCommand;
    command.viewers = others;
  }
}

export function passOutput(process: LinuxProcess, { viewers, asked }: Command, body: OutputWritten['body']): void {
  for (const key of viewers) process.actor.sendToStream<OutputWritten>(key, 'output.written', body);
  if (asked !== undefined) asked.output += body.text.slice(0, probeOutputMax - asked.output.length);
}

/** Tells those who wait for a command that it has ended, or why it has not started. */
export function endCommand(process: LinuxProcess, command: Command, exitCode: number, startError?: string): void {
  const { asked, input } = command;
  const error = startError && execError(process, startError);
  if (input.stream !== 0) process.actor.closeStream(input.stream);
  input.stream = 0;
  endViewers(process, command, error === undefined ? { exitCode } : { exitCode: 126, error });
  if (asked === undefined) return;
  command.asked = undefined;
  process.clearTimer(asked.timer);
  if (error === undefined) replyCommandResult(process, asked.question, exitCode, asked.output);
  else
    process.actor.reply<CriRefused>(asked.question, 'cri.refused', {
      code: 'Unknown',
      message: `rpc error: code = Unknown desc = ${error}`,
    });
}

function endViewers({ actor }: LinuxProcess, command: Command, body: CommandEnded['body']): void {
  for (const key of command.viewers.splice(0)) {
    actor.sendToStream<CommandEnded>(key, 'command.ended', body);
    actor.endStream(key, 'ended');
  }
}
