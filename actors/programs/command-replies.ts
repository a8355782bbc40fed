/** The replies to the kubelet for a command that it runs in a container: a probe or a hook. */

import type { ContainerExec, ContainerExeced, CriRefused } from '../../protocol/messages/cri.ts';
import type { BuiltInProcess } from './built-in-program.ts';

type Replier = Pick<BuiltInProcess, 'actor'>;

/** Returns the timeout in ms. 0 stands for none, as for hooks, which may take as long as the requester waits. */
export function timeoutMsOf({ body }: ContainerExec): number {
  return body.timeoutSeconds > 0 ? body.timeoutSeconds * 1000 : 600_000;
}

export function replyCommandResult(
  { actor }: Replier,
  question: ContainerExec,
  exitCode: number,
  output: string,
): void {
  actor.reply<ContainerExeced>(question, 'container.execed', { exitCode, output });
}

export function replyTimeout({ actor }: Replier, question: ContainerExec): void {
  actor.reply<CriRefused>(question, 'cri.refused', {
    code: 'DeadlineExceeded',
    message:
      `rpc error: code = DeadlineExceeded desc = failed to exec in container: ` +
      `timeout ${question.body.timeoutSeconds}s exceeded: context deadline exceeded`,
  });
}
