/** The output of commands that somebody outside runs, and the prompts of their shells. */

import type { LogLine, OutputWritten } from '../../../../protocol/messages/streaming.ts';
import { type InteractiveSession, mainSessionNumber, type ShellHost } from './shell-state.ts';

/** Sends output to everybody who watches a command. That of the container's own shell is logged too. */
export function sendOutput(
  process: ShellHost,
  session: InteractiveSession,
  stream: LogLine['stream'],
  text: string,
): void {
  if (text === '') return;
  // A terminal has only one output stream.
  const body: OutputWritten['body'] = { stream: session.terminal === undefined ? stream : 'stdout', text };
  for (const key of session.viewers) process.actor.sendToStream<OutputWritten>(key, 'output.written', body);
  if (session.number === mainSessionNumber) process.print(text.replaceAll('\r\n', '\n'), body.stream);
}

/** Shows the prompt of a shell in a terminal. */
export function sendPrompt(process: ShellHost, session: InteractiveSession): void {
  if (session.terminal === undefined || !session.isShell) return;
  const { hostname } = process.input;
  const cwd = process.state.sessions.get(session.number)?.script.shell.cwd;
  sendOutput(
    process,
    session,
    'stdout',
    /bash$/.test(session.argv[0] ?? '') ? `root@${hostname}:${cwd}# ` : `${cwd} # `,
  );
}
