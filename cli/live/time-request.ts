/** Sends a request about time to the running cluster that the options choose, and prints its clock. */

import { InputError } from '../../deploy/input-error.ts';
import { requestControl } from '../../deploy/live/control.ts';
import type { TimeAnswer, TimeRequest } from '../../deploy/live/time-control.ts';
import { printLine } from '../shared/terminal.ts';
import { findRun, noRunMessage, type RunArgs } from './find-runs.ts';

/** A large cluster may be in the middle of a long event, in ms. */
const answerTimeoutMs = 10_000;

/** Sends the request. Returns the exit code. @throws InputError where the cluster refuses */
export async function requestTime(command: string, args: RunArgs, request: TimeRequest): Promise<number> {
  const run = findRun(args, `troupe cluster ${command}`);
  if (run === undefined) {
    printLine(noRunMessage(args));
    return 1;
  }
  const answer = await requestControl(run.control, request, answerTimeoutMs);
  const { error } = (answer ?? { error: 'it does not answer' }) as { error?: string };
  if (error !== undefined) {
    const fix = 'check troupe status; a cluster on NATS always runs in real time';
    throw new InputError([{ file: `process ${run.pid}`, what: error, fix }]);
  }
  printLine(describeAnswer(answer as TimeAnswer));
  return 0;
}

function describeAnswer({ now, speed, isPaused, message, isCutShort }: TimeAnswer): string {
  const clock = `${new Date(now).toISOString()}  ${isPaused ? 'paused' : `speed ${speed}`}`;
  if (isCutShort) return `${clock}  not there yet: repeat the command to continue`;
  return message === undefined ? clock : `${clock}  ${message.type} from ${message.from} to ${message.to}`;
}
