/** The shell as a program: it runs the container's command, probes, hooks, and the commands of `kubectl exec`. */

import { hasRealImage } from '../../../../protocol/container-program.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { PortsListed } from '../../../../protocol/messages/network.ts';
import type { ExecRun } from '../../../../protocol/messages/streaming.ts';
import { defineBuiltIn } from '../../built-in-program.ts';
import { replyCommandResult } from '../../command-replies.ts';
import { startCommand } from '../script.ts';
import { answerQuery } from '../script-steps.ts';
import { addSession, removeIfDone, stepSession, terminateCommand, variablesOf } from './command-sessions.ts';
import * as execs from './exec.ts';
import { wakeParent } from './executables.ts';
import * as lives from './interactive-sessions.ts';
import { scriptBytes } from './script-memory.ts';
import { sendOutput } from './session-output.ts';
import { passNews } from './session-sockets.ts';
import {
  type CommandSession,
  mainSessionNumber,
  type ShellHost,
  type ShellNote,
  type ShellState,
} from './shell-state.ts';

export const shell = defineBuiltIn<ShellState, ShellNote>({
  name: 'shell',
  initialState: () => ({ sessions: new Map(), lives: undefined, sessionCount: 0, notRun: undefined }),
  onLaunch: launch,
  onExec(process, question, isHung) {
    if (!hasRealImage(process.input.workload)) execs.startExec(process, { question, isHung });
  },
  onAttach: lives.attachMain,
  onResponse(process, { answer, headers }, note) {
    const session = sessionOf(process, note);
    if (session !== undefined) answerQuery(session.script, note.pid ?? 0, { ...answer, headers });
    continueSession(process, session);
  },
  onTimer(process, note) {
    wakeParent(sessionOf(process, note), note.pid);
    if (note.timedOut === undefined) continueSession(process, sessionOf(process, note));
    else execs.timeOutExec(process, note.timedOut, sessionOf(process, note));
  },
  onConnection: (process, socket, note) => continueSession(process, passNews(process, note, { is: 'open', socket })),
  onData: (process, socket, text, note) =>
    continueSession(process, passNews(process, note, { is: 'data', socket, text })),
  onClose: (process, socket, error, note) =>
    continueSession(process, passNews(process, note, { is: 'close', socket, error })),
  onPortRefused: (process, note) => continueSession(process, passNews(process, note, { is: 'in-use' })),
  onComputed: releaseSession,
  onSynced: (process, note) =>
    note.exec === undefined ? releaseSession(process, note) : execs.runExec(process, note.exec),
  afterExit(process, exitCode) {
    lives.endAllSessions(process, exitCode);
    for (const { note } of process.timers())
      if (note.timedOut !== undefined) replyCommandResult(process, note.timedOut, 137, '');
  },
  on: {
    'ports.listed'(process, { body, note }: WithNote<PortsListed, ShellNote>) {
      const session = sessionOf(process, note);
      if (session) answerQuery(session.script, note.pid ?? 0, { isGood: true, tookMs: 0, addresses: body.ports });
      continueSession(process, session);
    },
    'signal.send': terminateCommand,
    'exec.run'(process, event: ExecRun) {
      if (!hasRealImage(process.input.workload)) lives.startExec(process, event);
    },
    'input.typed': lives.handleInput,
    'stream.broken': lives.closeInput,
    'stream.closed': lives.detachClient,
  },
  memoryBytes: (process) => Math.max(0, scriptBytes(process)),
  busyCores: ({ state }) => [...state.sessions.values()].map(({ busyCores }) => busyCores),
});

/** Starts a shell for those who attach, or runs the first step of the command. */
function launch(process: ShellHost, argv: readonly string[]): void {
  const { stdin, tty = false } = process.input.config;
  if (stdin === true && lives.isBareShell(argv)) lives.startMainShell(process, argv);
  else if (!process.plan.isWhole) {
    const session = addSession(process, 'command', variablesOf(process), mainSessionNumber);
    // The input of a terminal stays open too, even if nobody can type.
    if (stdin || tty) lives.watchSession(process, session, argv, { isInputOpen: true, tty, isShell: false });
    startCommand(session.script, argv);
    continueCommand(process, session);
  }
}

/** Runs the next step of the container's own command. The process ends with it, or becomes the image's program. */
function continueCommand(process: ShellHost, session: CommandSession): void {
  const { end, exitCode = 0, printed = [], invocation, start } = stepSession(process, session) ?? {};
  const live = process.state.lives?.get(session.number);
  for (const { stream, text } of printed) {
    if (live === undefined) process.print(text, stream);
    else sendOutput(process, live, stream, live.terminal ? text.replaceAll('\n', '\r\n') : text);
  }
  if (end === 'serves' && live !== undefined) lives.closeStreams(process, live, 0);
  removeIfDone(process, session);
  if (end === 'exits') process.endCommand(exitCode);
  else if (end === 'serves') process.becomeProgram(invocation, start);
}

function sessionOf({ state }: ShellHost, { session = -1 }: ShellNote): CommandSession | undefined {
  return state.sessions.get(session);
}

/** Continues a script that has got the CPU time or the volumes that it waited for. */
function releaseSession(process: ShellHost, note: ShellNote): void {
  const session = sessionOf(process, note);
  if (session !== undefined) session.isHeld = false;
  continueSession(process, session);
}

function continueSession(process: ShellHost, session: CommandSession | undefined): void {
  if (session === undefined) return;
  if (session.place === 'command') continueCommand(process, session);
  else if (session.place === 'exec') lives.continueSession(process, session);
  else execs.continueExec(process, session);
}
