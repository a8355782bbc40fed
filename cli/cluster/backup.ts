/** `troupe cluster backup`: saves a running cluster into one file, from which `troupe up --restore` goes on. */

import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { checkOutput, streamOutput } from '../../cluster/files/output-file.ts';
import type { BackupRequest, BackupSummary } from '../../deploy/backup/backup-service.ts';
import { describeMissingVolumes } from '../../deploy/backup/missing-volumes.ts';
import { requestItems } from '../../deploy/live/control-stream.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { plural } from '../../protocol/text/counts.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { explainError } from '../live/expected-errors.ts';
import { findRun, noRunMessage, runArgs } from '../live/find-runs.ts';
import { checkAnswer } from '../nats/reach-cluster.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag, outputFile, positional, under } from '../shared/cli-command.ts';
import { printJson, printLine, printNote, printWarning } from '../shared/terminal.ts';

const name = 'troupe cluster backup';
/** A snapshot of a very large cluster takes a while. In ms. */
const timeoutMs = 120_000;

/** The command. */
export const command = defineCommand({
  description:
    'Saves the objects, volumes, settings and keys of a running cluster into one file that only you can read. With several machines, run it on one with a member of etcd. Exit code: 0 saved, 1 an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster backup monday.backup
  troupe up --restore monday.backup --serve-nats 10.0.0.9  goes on from it, on any machine
`,
  args: {
    file: outputFile(
      positional('The file to write; an earlier one is replaced once the new one is complete'),
      outputKinds.backup,
    ),
    'allow-missing-volumes': flag('Saves the rest if a host with volumes does not answer, instead of refusing'),
    ...runArgs,
    ...under('output', { json: flag('Prints one line of JSON: file, bytes, objects, revision and missingVolumes') }),
  },
  async run({ args }) {
    refuseExtra(args._, 1);
    if (checkOutput(args.file, outputKinds.backup).isStream)
      throw new FileError(args.file, 'is not a regular file', 'name a file, such as cluster.backup');
    const run = findRun(args, name);
    if (run === undefined) {
      const fix = 'run it on a control machine; for a systemd service, add --data-dir /var/lib/troupe/NAME/host';
      throw new InputError([{ file: name, what: noRunMessage(args), fix }]);
    }
    const request: BackupRequest = { do: 'backup', allowsMissingVolumes: args['allow-missing-volumes'] === true };
    const file = resolve(args.file);
    const { objects, revision, missingVolumes } = await save(requestItems(run.control, request, timeoutMs), file);
    const bytes = statSync(file).size;
    if (args.json === true) printJson(JSON.stringify({ file, bytes, objects, revision, missingVolumes }));
    else {
      printLine(`saved ${plural(objects, 'object', 'objects')} at revision ${revision} in ${args.file}`);
      printNote("It has the cluster's keys and Secrets.");
    }
    if (missingVolumes.length > 0) printWarning(`it lacks the volumes of ${describeMissingVolumes(missingVolumes)}`);
    return 0;
  },
});

async function save(items: AsyncGenerator<unknown>, file: string): Promise<BackupSummary> {
  try {
    const summary = checkAnswer<BackupSummary>((await items.next()).value, name);
    if (summary.objects === undefined) {
      const what = 'the cluster runs another version of Troupe';
      throw new InputError([{ file: name, what, fix: 'restart it with this one, or use the troupe that it runs' }]);
    }
    await streamOutput(file, outputKinds.backup, piecesOf(items));
    return summary;
  } catch (error) {
    throw explainError(error);
  } finally {
    await items.return(undefined);
  }
}

async function* piecesOf(items: AsyncIterable<unknown>): AsyncIterable<Uint8Array> {
  for await (const item of items) yield checkAnswer<Uint8Array>(item, name);
}
