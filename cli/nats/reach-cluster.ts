/** How a command reaches a running cluster: through a process on this machine, or over NATS. */

import { requestControl } from '../../deploy/live/control.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { type ClusterRun, findRuns, type RunArgs, runArgs } from '../live/find-runs.ts';
import { isOnNats, type NatsArgs, natsArgs } from './options.ts';

/** The options that choose the cluster. */
export const clusterArgs = { ...runArgs, ...natsArgs } as const;

/** The values of these options. */
export type ClusterArgs = RunArgs & NatsArgs;

/** Returns whether the options lead to NATS. `NATS_URL` alone does not hide a single-process cluster on this machine. */
export function isOverNats(args: ClusterArgs): boolean {
  if (args.nats !== undefined) return true;
  if (!isOnNats(args) || (args.port ?? args['data-dir']) !== undefined) return false;
  return findRuns(args).every(({ foundedAt }) => foundedAt !== undefined);
}

/**
 * Sends a request to a process on this machine, and returns its answer. With a timeout of 0 this waits as long as it runs.
 *
 * @throws InputError if it refuses, or does not answer
 */
export async function askRun<Answer>(
  run: ClusterRun,
  command: string,
  request: object,
  timeoutMs?: number,
): Promise<Answer> {
  return checkAnswer(await requestControl(run.control, request, timeoutMs), command);
}

/** Returns the answer of a process. @throws InputError for a refusal, or for none */
export function checkAnswer<Answer>(answer: unknown, command: string): Answer {
  if (answer === undefined) {
    const fix = 'troupe status lists the running clusters';
    throw new InputError([{ file: command, what: 'the cluster has stopped, or does not answer', fix }]);
  }
  const { error, fix } = answer as { error?: string; fix?: string };
  if (error === undefined) return answer as Answer;
  throw new InputError([{ file: command, what: error, ...(fix !== undefined && { fix }) }]);
}
