/** Commands that the kubelet runs in a container: exec probes and lifecycle hooks. */

import type { ContainerExec, CriRefused } from '../../../../protocol/messages/cri.ts';
import { replyCommandResult, replyTimeout, timeoutMsOf } from '../../command-replies.ts';
import { execError, notFoundError } from '../../start-errors.ts';
import { mentionsVolume } from '../../volume-paths.ts';
import { isDatabaseClient } from '../databases/clients.ts';
import { isKnownCommand } from '../known-programs.ts';
import { startCommand } from '../script.ts';
import { baseName } from '../standard-streams.ts';
import {
  addSession,
  removeIfDone,
  removeSession,
  stepSession,
  terminateCommand,
  variablesOf,
} from './command-sessions.ts';
import { lacksCommand } from './executables.ts';
import { reportNotRun } from './not-run.ts';
import type { CommandSession, ExecRequest, ShellHost, ShellNote } from './shell-state.ts';

/** The processor time of a new process in a running container, until its program begins. */
const commandStartMs = 10;

/** Runs a command. If it mentions a volume, the volume's contents are requested from the pause container first. */
export function startExec(process: ShellHost, request: ExecRequest): void {
  if (!mentionsVolume(process.input.config, request.question.body.command)) runExec(process, request);
  else process.fetchVolumes({ exec: request }, timeoutMsOf(request.question));
}

/** The work that a probe may do at full speed. It is far less than that of other scripts, since it runs again and again. */
const probeWork = 30_000;
/** The most output that the kubelet keeps of a probe. */
const outputLengthMax = 10_240;

/** Runs a command with the current contents of the volumes. */
export function runExec(process: ShellHost, { question, isHung }: ExecRequest): void {
  const { command, isHook } = question.body;
  if (process.failsProbe(command.join(' '))) {
    replyCommandResult(process, question, 1, '');
    return;
  }
  if (lacksCommand(process, command)) {
    const message = `rpc error: code = Unknown desc = ${execError(process, notFoundError(command[0] ?? ''))}`;
    process.actor.reply<CriRefused>(question, 'cri.refused', { code: 'Unknown', message });
    return;
  }
  const timeout: ShellNote = { timedOut: question };
  process.setTimer(timeoutMsOf(question), timeout);
  // A tool of the image talks to the program, even where its connection is only assumed.
  if (isHung && (!isKnownCommand(command) || isDatabaseClient(baseName(command[0] ?? '')))) return;
  const session = addSession(process, isHook ? 'hook' : 'probe', variablesOf(process));
  timeout.session = session.number;
  session.exec = { question, output: '' };
  session.isHeld = true;
  if (!isHook) session.script.spareWork = probeWork;
  startCommand(session.script, command);
  process.compute(commandStartMs, { session: session.number });
}

/** Runs the next step of a command, and replies when it has ended. */
export function continueExec(process: ShellHost, session: CommandSession): void {
  const { exec, number } = session;
  const outcome = stepSession(process, session);
  if (outcome?.terminates && !process.plan.handlesTerm) terminateCommand(process);
  else if (outcome?.terminates) reportNotRun(process, session, [{ what: 'kill 1', taken: 'succeeds' }]);
  if (outcome !== undefined && exec !== undefined) {
    for (const { text } of outcome.printed) exec.output += text.slice(0, outputLengthMax - exec.output.length);
    if (outcome.end === 'exits' || outcome.end === 'serves') {
      const timeout = process.timers().find(({ note }) => note.timedOut !== undefined && note.session === number);
      if (timeout !== undefined) process.clearTimer(timeout);
      session.exec = undefined;
      // A command that runs one of the image's own tools is assumed to succeed.
      replyCommandResult(process, exec.question, outcome.end === 'serves' ? 0 : outcome.exitCode, exec.output);
    }
  }
  removeIfDone(process, session);
}

/** Kills a command that takes too long, and says so. */
export function timeOutExec(process: ShellHost, question: ContainerExec, session: CommandSession | undefined): void {
  if (session !== undefined) removeSession(process, session);
  replyTimeout(process, question);
}
