/** `troupe cluster backup`: saves a running cluster into one file, from which `troupe up --restore` goes on. */

import { closeSync, fsyncSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { BackupPiece, BackupRequest, BegunBackup } from '../../deploy/backup/backup-service.ts';
import { DataError, writeBelow } from '../../deploy/live/data-error.ts';
import { renameDurably, unfinishedEnding } from '../../engine/disk/durable-files.ts';
import { plural } from '../../protocol/text/counts.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { explainError } from '../live/expected-errors.ts';
import { findRun, noRunMessage, runArgs } from '../live/find-runs.ts';
import { askRun } from '../nats/reach-cluster.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag, positional, under } from '../shared/cli-command.ts';
import { printJson, printLine, printNote } from '../shared/terminal.ts';

const name = 'troupe cluster backup';
/** A snapshot of a very large cluster takes a while. In ms. */
const timeoutMs = 120_000;

/** The command. */
export const command = defineCommand({
  description:
    'Saves the objects, settings and keys of a running cluster into one file that only you can read. With several machines, run it on one with a member of etcd. Exit code: 0 saved, 1 an error, 2 bad usage.',
  examples: `EXAMPLES

  troupe cluster backup monday.backup
  troupe up --restore monday.backup --serve-nats 10.0.0.9  goes on from it, on any machine
`,
  args: {
    file: positional('The file to write; an earlier one is replaced once the new one is complete'),
    ...runArgs,
    ...under('output', { json: flag('Prints one line of JSON: file, bytes, objects and revision') }),
  },
  async run({ args }) {
    refuseExtra(args._, 1);
    const run = findRun(args, name);
    if (run === undefined) {
      const fix = 'run it on a control machine; for a systemd service, add --data-dir /var/lib/troupe/NAME/host';
      throw new InputError([{ file: name, what: noRunMessage(args), fix }]);
    }
    const ask = <Answer>(request: BackupRequest) => askRun<Answer>(run, name, request, timeoutMs);
    const { id, objects, revision } = await ask<BegunBackup>({ do: 'backup.begin' });
    const file = resolve(args.file);
    const bytes = await writePieces(file, () => ask({ do: 'backup.read', id })).catch((error) => {
      throw explainError(error);
    });
    if (args.json === true) printJson(JSON.stringify({ file, bytes, objects, revision }));
    else {
      printLine(`saved ${plural(objects, 'object', 'objects')} at revision ${revision} in ${args.file}`);
      printNote("It has the cluster's keys and Secrets. The files in volumes are not in it.");
    }
    return 0;
  },
});

/** Writes a file that only its owner can read, durably. Returns its size. @throws DataError, InputError */
async function writePieces(path: string, next: () => Promise<BackupPiece>): Promise<number> {
  // A rename would replace a device, such as /dev/stdout.
  if (writeBelow(path, () => statSync(path, { throwIfNoEntry: false }))?.isFile() === false)
    throw new DataError(path, 'is not a regular file', 'name a file, such as cluster.backup');
  const unfinished = `${path}.${process.pid}${unfinishedEnding}`;
  const file = writeBelow(path, () => openSync(unfinished, 'wx', 0o600));
  try {
    for (let piece = await next(); piece.base64 !== undefined; piece = await next()) {
      const bytes = Buffer.from(piece.base64, 'base64');
      writeBelow(path, () => writeFileSync(file, bytes));
    }
    return writeBelow(path, () => {
      fsyncSync(file);
      renameDurably(unfinished, path);
      return statSync(path).size;
    });
  } finally {
    closeSync(file);
    rmSync(unfinished, { force: true });
  }
}
