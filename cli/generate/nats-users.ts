/** `troupe generate nats-users`: writes the users of a cluster for its NATS servers, with a key for each of them. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { nkeys } from 'nats';
import { YAMLParseError } from 'yaml';
import { readTextFile } from '../../cluster/manifests/text-file.ts';
import { explainParserError } from '../../cluster/manifests/yaml-text.ts';
import { type NatsUser, parseUsers, UsersError, writeUsers } from '../../deploy/nats/users.ts';
import { plural } from '../../protocol/text/counts.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { refuseExtra } from '../shared/arguments.ts';
import { defineCommand, flag, outputFolder, positional } from '../shared/cli-command.ts';
import { printLine } from '../shared/terminal.ts';
import { writeFiles } from '../shared/write-files.ts';

/** The command. */
export const command = defineCommand({
  description:
    "Writes the users of a cluster for its NATS servers, and a key for each. A host's messages can then be sent and received only with its key (docs/reference/nats.md). Exit code: 0 done, 1 bad input, 2 bad usage.",
  examples: `EXAMPLES

  troupe generate files  writes deploy/nats/users.yaml: list your hosts there
  troupe generate nats-users deploy/nats/users.yaml users
                         writes users.conf, lab-users.conf and each user's NAME.nk
`,
  args: {
    file: positional('The file that lists the users'),
    folder: outputFolder(positional('The folder to write to')),
    overwrite: flag('Replaces an existing users.conf and lab-users.conf; keys are never replaced'),
  },
  run({ args }) {
    const { file, folder } = args;
    refuseExtra(args._, 2);
    const users = readUsers(file);
    const keys = users.map((user) => keyOf(user, folder));
    const publicKeyOf = (name: string) => keys[users.findIndex((user) => user.name === name)]?.publicKey ?? '';
    const config = join(folder, 'users.conf');
    const labConfig = join(folder, 'lab-users.conf');
    const labUsers = users.filter(({ isForLabs }) => isForLabs).length;
    const newKeys = keys.filter(({ isNew }) => isNew);
    writeFiles(
      [
        { path: config, content: Buffer.from(writeUsers(users, publicKeyOf)), mode: 0o644 },
        { path: labConfig, content: Buffer.from(writeUsers(users, publicKeyOf, 'labs')), mode: 0o644 },
        ...newKeys.map(({ path, seed }) => ({ path, content: seed, mode: 0o600 })),
      ],
      { overwrites: args.overwrite === true, fix: 'replace it with --overwrite; all keys are kept' },
    );
    for (const { user, path } of newKeys) printLine(`${path}  the key of ${user}: --nats-nkey ${path}`);
    printLine(`${config}  for the NATS servers: ${plural(users.length - labUsers, 'user', 'users')}`);
    printLine(`${labConfig}  for their account of labs: ${plural(labUsers, 'user', 'users')}`);
    return 0;
  },
});

function readUsers(file: string): NatsUser[] {
  try {
    return parseUsers(readTextFile(file));
  } catch (error) {
    if (error instanceof YAMLParseError) {
      const { fix } = explainParserError(error);
      throw new InputError([{ file, what: `is not valid YAML: ${error.message}`, fix }]);
    }
    if (!(error instanceof UsersError)) throw error;
    const { field, what, fix } = error;
    throw new InputError([{ file, field, what, fix }]);
  }
}

/** The key of a user, and the file that it belongs in. */
interface UserKey {
  readonly user: string;
  readonly path: string;
  readonly publicKey: string;
  readonly seed: Uint8Array;
  readonly isNew: boolean;
}

/** Returns the key that a user has in the folder, or a new one. @throws FileError */
function keyOf({ name }: NatsUser, folder: string): UserKey {
  const path = join(folder, `${encodeURIComponent(name)}.nk`);
  const isNew = !existsSync(path);
  try {
    const key = isNew ? nkeys.createUser() : nkeys.fromSeed(Buffer.from(readTextFile(path).trim()));
    return { user: name, path, publicKey: key.getPublicKey(), seed: key.getSeed(), isNew };
  } catch (error) {
    if (error instanceof FileError) throw error;
    throw new FileError(path, 'is not a user key', 'remove it, and the user gets a new one');
  }
}
