/** The options that send a lab or an exploration to lab workers. */

import type { LabWorkers } from '../../lab/runs/workers/run-on-workers.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { findImageProblem, readImagesForOthers } from '../../runtimes/linux/modules.ts';
import type { Story } from '../../story/format/story.ts';
import { checkServerIsClosed } from '../nats/open-server.ts';
import { operatorNatsOptions } from '../nats/operator-options.ts';
import { type NatsArgs, natsArgs } from '../nats/options.ts';
import { UsageError } from '../shared/arguments.ts';
import { input, option, under } from '../shared/cli-command.ts';

/** Returns the options; `what` is what the workers run. */
export function workersArgs(what: string) {
  return under('worker', {
    ...natsArgs,
    nats: option('URL', `Runs the ${what} on the workers at these NATS servers (docs/reference/labs.md)`),
    include: input(
      option('PATH', "A file or folder that the story's modules read, to send to the workers; may be repeated"),
    ),
  });
}

/**
 * Returns the workers of a command, which from then on can read stories with images that only they can run. NATS_URL
 * alone does not send a lab to workers: it is there for clusters of several hosts.
 */
export function parseWorkers(args: NatsArgs, included: readonly string[], command: string): LabWorkers | undefined {
  if (args.nats !== undefined) {
    readImagesForOthers();
    const nats = operatorNatsOptions(args, command, 'labs');
    return { nats, included, checkServer: (connection) => checkServerIsClosed(connection, 'lab') };
  }
  if (included.length === 0) return undefined;
  throw new UsageError('--include needs --nats', 'add --nats URL, or omit it');
}

/** Refuses a part of a lab that workers cannot do for it, unless this machine can run the story. @throws InputError */
export function checkRunsHere({ cluster }: Story, part: string, otherwise: string): void {
  const problem = findImageProblem(cluster?.addons);
  if (problem === undefined) return;
  const what = `${part} needs runs on this machine, but ${problem.what}`;
  throw new InputError([{ file: problem.file, what, fix: `${otherwise}, or ${problem.fix}` }]);
}
