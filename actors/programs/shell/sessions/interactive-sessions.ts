/** Commands run by somebody outside (`kubectl exec`), and interactive shells, which run one line after the other. */

import type { CommandEnded, ExecRun, InputOpen } from '../../../../protocol/messages/streaming.ts';
import { commandOf } from '../../process-plan.ts';
import type { ShellEnvironment } from '../command-run.ts';
import { killProcess, type Pipe, startCommand, stdinOf } from '../script.ts';
import { fullSpeedWork } from '../script-limits.ts';
import { isWholeScript } from '../shell.ts';
import { parseShellArguments } from '../shell-arguments.ts';
import { parameterVariables } from '../variables.ts';
import {
  addSession,
  cancelQueries,
  cancelWork,
  removeIfDone,
  removeSession,
  stepSession,
  terminateCommand,
  variablesOf,
  wakeSession,
} from './command-sessions.ts';
import { findExecError, hasOwnProgram, imageProgram } from './executables.ts';
import { sendOutput, sendPrompt } from './session-output.ts';
import { type CommandSession, type InteractiveSession, mainSessionNumber, type ShellHost } from './shell-state.ts';
import { handleKeys } from './terminal.ts';

/** The exit code of a process that was ended by SIGINT: 128 plus the signal's number. */
const interruptedExitCode = 130;

/** Returns whether a command is a shell without a script, which reads its commands from the standard input. */
export function isBareShell(argv: readonly string[]): boolean {
  const [name = '', ...args] = argv;
  const { script, file } = parseShellArguments(args);
  return /(^|\/)(sh|bash|ash|dash)$/.test(name) && script === undefined && file === undefined;
}

/** Runs a command for somebody outside. The contents of mounted volumes are requested first. */
export function startExec(process: ShellHost, event: ExecRun): void {
  const { command, containerId, stdin, tty, session } = event.body;
  if (containerId !== process.input.containerId) {
    process.actor.endStream(event, 'gone');
    return;
  }
  const error = findExecError(process, command);
  if (error !== undefined) {
    process.actor.sendToStream<CommandEnded>(event, 'command.ended', {
      exitCode: error.exitCode,
      error: error.message,
    });
    process.actor.endStream(event, 'ended');
    return;
  }
  const { live, running } = addLive(process, command, { isInputOpen: stdin, tty });
  live.viewers.push({ from: event.from, stream: event.stream });
  if (stdin) openInput(process, live, event.from, session);
  sendPrompt(process, live);
  running.isHeld = process.input.config.volumes !== undefined;
  if (running.isHeld) process.fetchVolumes({ session: live.number });
  else continueSession(process, running);
}

/** Starts a shell as the container's own process, for the clients that attach to it. The container ends with it. */
export function startMainShell(process: ShellHost, argv: readonly string[]): void {
  const { tty = false } = process.input.config;
  sendPrompt(process, addLive(process, argv, { isInputOpen: true, tty }, mainSessionNumber).live);
}

/** Attaches somebody to the container's own shell, who sees its output and can type. */
export function attachMain(
  process: ShellHost,
  event: { from: string; stream: number; body: ExecRun['body'] | object },
): boolean {
  const live = process.state.lives?.get(mainSessionNumber);
  if (live === undefined) return false;
  live.viewers.push({ from: event.from, stream: event.stream });
  const { stdin, session } = event.body as ExecRun['body'];
  if (stdin && live.input === 0) openInput(process, live, event.from, session);
  return true;
}

function addLive(
  process: ShellHost,
  argv: readonly string[],
  { isInputOpen, tty }: { isInputOpen: boolean; tty: boolean },
  number?: number,
): { live: InteractiveSession; running: CommandSession } {
  const isShell = isInputOpen && isBareShell(argv);
  const parameters = isShell ? parameterVariables(parseShellArguments(argv.slice(1)).parameters) : {};
  const running = addSession(process, 'exec', { ...variablesOf(process, tty), ...parameters }, number);
  const live = watchSession(process, running, argv, { isInputOpen, tty, isShell });
  if (isShell && argv[0]?.endsWith('bash')) running.script.shell.options = 'B';
  if (!isShell) startCommand(running.script, argv);
  return { live, running };
}

/** Lets clients see the output of a session, and type its input. */
export function watchSession(
  process: ShellHost,
  { number, script }: CommandSession,
  argv: readonly string[],
  { isInputOpen, tty, isShell }: { isInputOpen: boolean; tty: boolean; isShell: boolean },
): InteractiveSession {
  const terminal = tty ? { line: '' } : undefined;
  const live = { number, viewers: [], input: 0, argv, terminal, isInputOpen, hasInput: isInputOpen, isShell };
  process.state.lives ??= new Map();
  process.state.lives.set(number, live);
  stdinOf(script).isOpen = isInputOpen;
  return live;
}

function openInput(process: ShellHost, live: InteractiveSession, requester: string, session: number): void {
  live.input = process.actor.openStream<InputOpen>(requester, 'input.open', { session }, { live: live.number });
}

/** Handles typed input. */
export function handleInput(process: ShellHost, event: { note: unknown; body: { text: string } }): void {
  const { live, running } = sessionOf(process, event.note);
  if (live === undefined || running === undefined) return;
  const stdin = stdinOf(running.script);
  if (live.terminal === undefined) stdin.text += event.body.text;
  else {
    const { echo, read } = handleKeys(live.terminal, event.body.text);
    sendOutput(process, live, 'stdout', echo);
    for (const word of read) {
      if (word === 'interrupt') interrupt(process, live, running);
      else if (word !== 'end') stdin.text += word;
      else {
        // Ctrl-D ends the input of the running command, or the shell if no command runs.
        stdin.isOpen = false;
        if (running.script.isOver) live.isInputOpen = false;
      }
    }
  }
  continueSession(process, running);
}

/** Handles the end of the input. */
export function closeInput(process: ShellHost, event: { note: unknown }): void {
  const { live, running } = sessionOf(process, event.note);
  if (live === undefined || running === undefined) return;
  live.input = 0;
  // The next client that attaches may continue to type, unless the container accepts input only once.
  if (live.number === mainSessionNumber && process.input.config.stdinOnce !== true) return;
  live.isInputOpen = false;
  stdinOf(running.script).isOpen = false;
  continueSession(process, running);
}

function sessionOf({ state }: ShellHost, note: unknown) {
  const { live = -1 } = (note ?? {}) as { live?: number };
  return { live: state.lives?.get(live), running: state.sessions.get(live) };
}

/** Handles Ctrl-C: it ends the running command. */
function interrupt(process: ShellHost, live: InteractiveSession, running: CommandSession): void {
  const { script } = running;
  stdinOf(script).text = '';
  if (script.isOver) sendPrompt(process, live);
  else {
    killProcess(script, script.shell, interruptedExitCode);
    cancelWork(process, running);
    cancelQueries(process, running);
  }
}

/** Continues a command or a shell as far as possible now. */
export function continueSession(process: ShellHost, running: CommandSession): void {
  const { script, number } = running;
  const live = process.state.lives?.get(number);
  if (running.place === 'command') {
    wakeSession(process, running);
    return;
  }
  if (live === undefined) {
    // Its jobs in the background go on without anybody to watch them.
    if (process.state.sessions.has(number)) stepSession(process, running, { hasProgram: () => false });
    removeIfDone(process, running);
    return;
  }
  while (!script.isOver || startNextLine(live, running) || script.processes.size > 0) {
    if (!updateCommand(process, live, running)) break;
    if (!live.isShell || script.shell.hasExited) {
      endSession(process, live, running);
      return;
    }
    stdinOf(script).isOpen = live.isInputOpen;
    sendPrompt(process, live);
  }
  if (script.isOver && !live.isInputOpen) {
    if (live.terminal !== undefined) sendOutput(process, live, 'stdout', 'exit\r\n');
    endSession(process, live, running);
  } else if (isAbandoned(live, running)) dropSession(process, live);
}

/** Starts the next complete line of a shell. Returns false if there is none. */
function startNextLine(live: InteractiveSession, { script }: CommandSession): boolean {
  const line = readScript(stdinOf(script), live.isInputOpen);
  if (line === undefined) return false;
  startCommand(script, ['eval', line]);
  // What a person types is a new script.
  if (live.terminal !== undefined) Object.assign(script, { spareWork: fullSpeedWork, isSlowed: false });
  return true;
}

function readScript(stdin: Pipe, isInputOpen: boolean): string | undefined {
  const { text } = stdin;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) {
    if (!isWholeScript(text.slice(0, at))) continue;
    stdin.text = text.slice(at + 1);
    return text.slice(0, at);
  }
  if (isInputOpen || text === '') return undefined;
  stdin.text = '';
  return text;
}

/** Runs a step and sends its output. Returns true if the command has ended. */
function updateCommand(process: ShellHost, live: InteractiveSession, running: CommandSession): boolean {
  const outcome = stepSession(process, running, shellEnvironmentOf(process, live));
  for (const { stream, text } of outcome?.printed ?? [])
    sendOutput(process, live, stream, live.terminal === undefined ? text : text.replaceAll('\n', '\r\n'));
  if (outcome?.terminates && !process.plan.handlesTerm) terminateCommand(process);
  else if (outcome?.terminates) {
    process.log('received SIGTERM, shutting down');
    process.exit(0);
  }
  return outcome?.end === 'exits';
}

function shellEnvironmentOf({ input }: ShellHost, live: InteractiveSession): Partial<ShellEnvironment> {
  const { config } = input;
  const own = commandOf(config) ?? [imageProgram(config.image)];
  return {
    hasTty: live.terminal !== undefined,
    processes: [own.join(' '), ...(live.number === mainSessionNumber ? [] : [live.argv.join(' ')])],
    hasProgram: (name) => hasOwnProgram(config, name),
  };
}

function endSession(process: ShellHost, live: InteractiveSession, running: CommandSession): void {
  const exitCode = running.script.shell.status;
  closeStreams(process, live, exitCode);
  removeIfDone(process, running);
  if (live.number === mainSessionNumber) process.exit(exitCode);
}

export function closeStreams(process: ShellHost, live: InteractiveSession, exitCode: number): void {
  process.state.lives?.delete(live.number);
  if (live.input !== 0) process.actor.closeStream(live.input);
  for (const key of live.viewers) {
    process.actor.sendToStream<CommandEnded>(key, 'command.ended', { exitCode });
    process.actor.endStream(key, 'ended');
  }
}

/**
 * Removes a client that is gone. If nobody else watches the command, it ends: at once in a terminal, and otherwise when
 * it has read what the client sent.
 */
export function detachClient(process: ShellHost, key: { from: string; stream: number }): void {
  for (const live of process.state.lives?.values() ?? []) {
    if (!live.viewers.some((one) => one.from === key.from && one.stream === key.stream)) continue;
    live.viewers = live.viewers.filter((one) => one.from !== key.from || one.stream !== key.stream);
    const running = process.state.sessions.get(live.number);
    if (running !== undefined && isAbandoned(live, running)) dropSession(process, live);
  }
}

function isAbandoned(live: InteractiveSession, { script, isHeld }: CommandSession): boolean {
  if (live.number === mainSessionNumber || live.viewers.length > 0) return false;
  if (live.terminal !== undefined) return true;
  // A command that is busy with the client's last input may finish with it, as long as it is not slowed down.
  return live.input === 0 && !(isHeld && live.hasInput && !script.isSlowed);
}

function dropSession(process: ShellHost, live: InteractiveSession): void {
  const running = process.state.sessions.get(live.number);
  closeStreams(process, live, 0);
  if (running !== undefined) removeSession(process, running);
}

/** Ends all commands when the container has ended. */
export function endAllSessions(process: ShellHost, exitCode: number): void {
  for (const live of process.state.lives?.values() ?? [])
    closeStreams(process, live, live.number === mainSessionNumber ? exitCode : 137);
}
