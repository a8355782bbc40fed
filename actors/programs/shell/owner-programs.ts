/** The simulated programs for users, groups and permissions. */

import { missing } from '../../../kernel/files/file-system.ts';
import type { Inode } from '../../../kernel/files/inodes.ts';
import { findAccount, idOf, parseAccounts } from '../../../kernel/files/users.ts';
import { type CommandRun, noteNotRun, type ShellProgram } from './command-run.ts';
import { callFiles, readFile, readOptions, resolvePath, walkFiles } from './file-access.ts';
import { failWithMessage, programName, writeOutput } from './standard-streams.ts';
import { shellName } from './variables.ts';

type Accounts = 'passwd' | 'group';

function accountsOf(run: CommandRun, file: Accounts): string[][] {
  return parseAccounts(readFile(run, `/etc/${file}`));
}

/** Returns the name of a user or a group, if it has one. */
export function nameOf(run: CommandRun, file: Accounts, id: number): string | undefined {
  return findAccount(accountsOf(run, file), id)?.[0];
}

/** Returns the user, and notes if that is a guess. */
function currentUser(run: CommandRun) {
  const { user } = run.environment.files;
  if (user.isAssumed) noteNotRun(run, "the image's user", 'succeeds');
  return user;
}

const id: ShellProgram = (run, args) => {
  const { has, paths } = readOptions(args);
  const account = paths[0] === undefined ? undefined : findAccount(accountsOf(run, 'passwd'), paths[0]);
  if (paths.length > 0 && account === undefined) {
    unknownAccount(run, `user ${paths[0]}`, 'fails');
    return;
  }
  const [own = 0, group = 0] = account?.slice(2).map(Number) ?? [];
  const { uid, gid, groups } = account === undefined ? currentUser(run) : { uid: own, gid: group, groups: [group] };
  const show = (file: Accounts, number: number) => {
    const name = nameOf(run, file, number);
    if (!has('ugG')) return name === undefined ? number : `${number}(${name})`;
    if (has('n') && name === undefined) failWithMessage(run, `${programName(run)}: unknown ID ${number}`);
    return (has('n') && name) || number;
  };
  const all = (numbers: readonly number[]) => numbers.map((number) => show('group', number));
  if (has('u')) writeOutput(run, `${show('passwd', uid)}\n`);
  else if (has('gG')) writeOutput(run, `${all(has('g') ? [gid] : groups).join(' ')}\n`);
  else
    writeOutput(run, `uid=${show('passwd', uid)} gid=${all([gid])} groups=${all(groups.toSorted((a, b) => a - b))}\n`);
};

const whoami: ShellProgram = (run) => {
  const { uid } = currentUser(run);
  const name = nameOf(run, 'passwd', uid);
  if (name === undefined) unknownAccount(run, `uid ${uid}`, 'fails');
  else writeOutput(run, `${name}\n`);
};

/** Handles a user or a group that is not in the account files. The real image may have more of them. */
function unknownAccount(run: CommandRun, what: string, taken: 'fails' | 'succeeds'): void {
  const isKnown = /(^|\/)busybox\b/.test(run.environment.files.store.config.image) && !/www-data/.test(what);
  if (!isKnown) noteNotRun(run, `the ${what} of the image`, taken);
  if (isKnown || taken === 'fails') failWithMessage(run, `${programName(run)}: unknown ${what}`);
}

const modeBits: Readonly<Record<string, number>> = { r: 0o444, w: 0o222, x: 0o111, s: 0o6000, t: 0o1000 };
const classBits: Readonly<Record<string, number>> = { u: 0o4700, g: 0o2070, o: 0o1007, a: 0o7777 };

/** Returns a mode after a change such as `644` or `u+x,go-w`; undefined if that is not valid. */
export function applyMode(text: string, before: number, isDirectory: boolean, umask = 0): number | undefined {
  if (/^0*[0-7]{1,4}$/.test(text)) return Number.parseInt(text, 8);
  let mode = before;
  const bitsOf = (letters: string, bitOf: (letter: string) => number) =>
    [...letters].reduce((bits, letter) => bits | bitOf(letter), 0);
  for (const clause of text.split(',')) {
    const [, who, changes] = /^([ugoa]*)((?:[-+=][rwxXstugo]*)+)$/.exec(clause) ?? [];
    if (who === undefined) return undefined;
    const mask = bitsOf(who, (letter) => classBits[letter] ?? 0) || 0o7777 & ~umask;
    for (const [change] of changes?.matchAll(/[-+=]\w*/g) ?? []) {
      const bitOf = (letter: string) => {
        if (letter === 'X') return isDirectory || mode & 0o111 ? 0o111 : 0;
        return modeBits[letter] ?? ((mode >> (3 * 'ogu'.indexOf(letter))) & 7) * 0o111;
      };
      const bits = bitsOf(change.slice(1), bitOf) & mask;
      mode = change.startsWith('-') ? mode & ~bits : bits | (change.startsWith('=') ? mode & ~mask : mode);
    }
  }
  return mode;
}

/** Changes files, and with `-R` all below them. */
function changeAll(run: CommandRun, args: readonly string[], changeOf: (inode: Inode) => Partial<Inode> | undefined) {
  const { has, paths } = readOptions(args);
  const { files } = run.environment;
  const fail = (path: string, error: string | undefined) => {
    if (error !== undefined) failWithMessage(run, `${programName(run)}: ${path}: ${error}`);
  };
  for (const path of paths) {
    const { inode, error } = callFiles(run, path, (_, whole) => files.find(whole, has('h')));
    if (error === missing && files.mayExist(resolvePath(run, path)))
      noteNotRun(run, `the file ${resolvePath(run, path)}`, 'succeeds');
    else fail(path, error);
    const visit = (one: string, found: Inode, depth: number) => {
      const isLink = depth > 0 || has('h');
      const change = changeOf(isLink ? found : (inode as Inode));
      if (change !== undefined)
        fail(
          one,
          callFiles(run, one, (_, whole) => files.change(whole, change, isLink)),
        );
      return has('R');
    };
    if (inode !== undefined) walkFiles(run, path, visit);
  }
}

const chmod: ShellProgram = (run, args) => {
  const at = args.findIndex((arg) => !/^-([Rfvc]+$|-)/.test(arg));
  const text = args[at] ?? '';
  if (applyMode(text, 0, false) === undefined) failWithMessage(run, `chmod: invalid mode '${text}'`);
  else
    changeAll(run, args.toSpliced(at, 1), ({ type, mode }) =>
      type === 'link'
        ? undefined
        : { mode: applyMode(text, mode, type === 'directory', run.proc.umask ?? 0o022) ?? mode },
    );
};

const chown: ShellProgram = (run, args) => {
  const at = args.findIndex((arg) => !arg.startsWith('-'));
  const [user, group] = `${programName(run) === 'chgrp' ? ':' : ''}${args[at]}`.split(':');
  const uid = user ? idOf(accountsOf(run, 'passwd'), user) : undefined;
  const gid = group ? idOf(accountsOf(run, 'group'), group) : undefined;
  const isUnknown = Number.isNaN(uid) || Number.isNaN(gid);
  if (isUnknown) unknownAccount(run, Number.isNaN(uid) ? `user ${user}` : `group ${group}`, 'succeeds');
  const change = isUnknown
    ? { isAssumed: true }
    : { ...(uid !== undefined && { uid }), ...(gid !== undefined && { gid }) };
  if (run.status === 0) changeAll(run, args.toSpliced(at, 1), () => change);
};

const umask: ShellProgram = (run, [text]) => {
  const { proc } = run;
  const before = proc.umask ?? 0o022;
  const mode = text === undefined ? 0 : applyMode(text, 0o777 & ~before, true);
  if (text === undefined) writeOutput(run, `${before.toString(8).padStart(4, '0')}\n`);
  else if (mode === undefined) failWithMessage(run, `${shellName(run.proc)}: umask: illegal mode: ${text}`, 2);
  else proc.umask = 0o777 & (/\d/.test(text) ? mode : ~mode);
};

/** The simulated programs for users and permissions, by name. */
export const ownerPrograms: Readonly<Record<string, ShellProgram>> = {
  id,
  groups: (run, args) => id(run, ['-Gn', ...args]),
  whoami,
  chmod,
  chown,
  chgrp: chown,
  umask,
};
