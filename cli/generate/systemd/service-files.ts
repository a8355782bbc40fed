/** The files with which systemd runs a host: the unit for all hosts of a machine, and the options and secrets of one. */

import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FileError } from '../../../protocol/text/file-error.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { packageFolder } from '../../../story/shipped-experiments.ts';
import { UsageError } from '../../shared/arguments.ts';
import type { PreparedFile } from '../../shared/write-files.ts';

/** A host that systemd is to run. */
export interface HostService {
  /** The name of the host, and of the unit's instance. */
  readonly name: string;
  /** The command line after `troupe`. */
  readonly words: readonly string[];
  /** The environment. */
  readonly variables: Readonly<Record<string, string>>;
  /** Variables whose value is a file, which is copied for the service. */
  readonly files: Readonly<Record<string, string>>;
}

/** The user in the unit. */
const serviceUser = 'troupe';
/** Folders that `ProtectHome=yes` hides from a service. */
const homes = /^\/(home|root|run\/user)\//;

/**
 * Returns the files of a service. `root` is a folder that stands for `/`: then the files belong to the user of this process.
 *
 * @throws UsageError, FileError where the service could not run
 */
export function serviceFiles(service: HostService, root: string | undefined): PreparedFile[] {
  const { name, words, files } = service;
  if (!/^[\w.-]+$/.test(name))
    throw new UsageError(`"${name}" is not a valid systemd unit name`, 'write --name with letters, digits, - . and _');
  const owner = root === undefined ? ownerOfService() : undefined;
  const at = (path: string) => join(root ?? '/', path);
  const text = (path: string, lines: string, mode: number): PreparedFile => ({
    path: at(path),
    content: Buffer.from(lines),
    mode,
  });
  const copies = Object.entries(files).map(([variable, source]) => {
    const path = `/etc/troupe/${name}.${variable.toLowerCase().replace('_', '-')}`;
    return { variable, path, file: { path: at(path), content: readFileSync(source), mode: 0o600, owner } };
  });
  const variables = {
    ...service.variables,
    ...Object.fromEntries(copies.map(({ variable, path }) => [variable, path])),
  };
  const environment = [
    `# The host ${name} of Troupe. After a change: systemctl restart troupe-host@${name}`,
    ...Object.entries(variables).map(([variable, value]) => `${variable}=${quoteValue(value)}`),
    `TROUPE=${quoteValue(words.map(shellQuote).join(' '))}`,
  ];
  return [
    text('/etc/systemd/system/troupe-host@.service', unitText(), 0o644),
    // systemd itself reads it, as root.
    text(`/etc/troupe/${name}.env`, `${environment.join('\n')}\n`, 0o600),
    ...copies.map(({ file }) => file),
  ];
}

/** Returns the unit of the package, with the Node and the Troupe that run now. @throws FileError */
function unitText(): string {
  const programs = [process.execPath, join(packageFolder, 'dist', 'cli', 'main.js')];
  for (const program of programs) checkIsForAll(program);
  const unit = readFileSync(join(packageFolder, 'deploy', 'systemd', 'troupe-host@.service'), 'utf8');
  const withPrograms = unit.replace('/usr/bin/env troupe', () => programs.map(quoteWord).join(' '));
  return programs.some((program) => homes.test(program))
    ? withPrograms.replace('ProtectHome=yes', 'ProtectHome=read-only')
    : withPrograms;
}

/** Checks that any user can reach a program. @throws FileError naming the folder that is closed */
function checkIsForAll(program: string): void {
  for (let path = program; path !== dirname(path); path = dirname(path)) {
    const needed = path === program ? 0o004 : 0o001;
    if ((statSync(path).mode & needed) === 0) {
      const what = `is not accessible to the user ${serviceUser}, who will run ${program}`;
      throw new FileError(path, what, 'install Node and Troupe for all users, such as below /usr/local or /opt');
    }
  }
}

function ownerOfService(): { uid: number; gid: number } {
  const ask = (option: string) =>
    Number(execFileSync('id', [option, serviceUser], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }));
  try {
    return { uid: ask('-u'), gid: ask('-g') };
  } catch {
    throw new UsageError(`there is no user ${serviceUser} to run the service as`, `useradd --system ${serviceUser}`);
  }
}

/** Quotes a value in an environment file, as systemd.exec(5) says. */
function quoteValue(value: string): string {
  return /^[\w@%+=:,./-]+( [\w@%+=:,./-]+)*$/.test(value) ? value : `"${value.replaceAll(/["\\`$]/g, '\\$&')}"`;
}

/** Quotes a word of a command line in a unit, as systemd.service(5) says. */
function quoteWord(word: string): string {
  const escaped = word.replaceAll('%', '%%').replaceAll('$', '$$$$');
  return /^[\w@+=:,./-]+$/.test(word) ? word : `"${escaped.replaceAll(/["\\]/g, '\\$&')}"`;
}
