/** `agnhost mounttest` writes files, and prints their content, mode and owner, and the type of their mount. */

import type { FileStatus } from '../../../../kernel/files/inodes.ts';
import { defineProgram, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';

interface MountTestState {
  hasFailed: boolean;
  /** The file that it reads again and again, until a time or until it has the content of a new file. */
  loop?: { path: string; untilMs: number; endsOnContent: boolean; hasFailed: boolean };
}

type MountTest = Process<MountTestState, undefined>;

const newContent = 'mount-tester new file\n';
const newModes = ['0644', '0666', '0660', '0777'] as const;
const retryMs = 2000;
/** The numbers by which `statfs` names file systems. */
const magicNumbers: Readonly<Record<string, number>> = { ext4: 0xef53, overlay: 0x794c7630, proc: 0x9fa0 };

const defaults = {
  fs_type: '',
  file_mode: '',
  file_perm: '',
  file_owner: '',
  new_file_0644: '',
  new_file_0666: '',
  new_file_0660: '',
  new_file_0777: '',
  file_content: '',
  file_content_in_loop: '',
  retry_time: 180,
  break_on_expected_content: true,
};

export const mounttest = defineProgram<MountTestState, undefined>({
  initialState: () => ({ hasFailed: false }),
  onStart(process) {
    const flags = readFlags(process, defaults);
    if (flags === undefined) return;
    const show = (path: string, call: string, describe: (status: FileStatus) => string) => {
      if (path === '') return;
      const status = process.stat(absolute(path));
      if (status === undefined) fail(process, `error from ${call}("${path}"): no such file or directory`);
      else process.log(describe(status));
    };
    show(flags.fs_type, 'statfs', () => {
      const { type } = process.mountOf(absolute(flags.fs_type));
      return `mount type of "${flags.fs_type}": ${magicNumbers[type] ?? type}`;
    });
    for (const mode of newModes) writeNewFile(process, flags[`new_file_${mode}`], Number.parseInt(mode, 8));
    show(flags.file_mode, 'Stat', (status) => `mode of file "${flags.file_mode}": ${goMode(status)}`);
    show(flags.file_perm, 'Stat', ({ mode }) => `perms of file "${flags.file_perm}": -${permissions(mode)}`);
    const owner = `of "${flags.file_owner}"`;
    show(flags.file_owner, 'stat', ({ uid, gid }) => `owner UID ${owner}: ${uid}\nowner GID ${owner}: ${gid}`);
    printContent(process, flags.file_content);
    if (flags.file_content_in_loop !== '')
      process.state.loop = {
        path: flags.file_content_in_loop,
        untilMs: process.monotonic() + flags.retry_time * 1000,
        endsOnContent: flags.break_on_expected_content,
        hasFailed: false,
      };
    readAgain(process);
  },
  onTimer: (process) => process.syncFiles(undefined),
  onSynced: readAgain,
});

function absolute(path: string): string {
  return path.startsWith('/') ? path : `/${path}`;
}

function fail(process: MountTest, message: string): void {
  process.state.hasFailed = true;
  process.log(message);
}

function permissions(mode: number): string {
  return [...'rwxrwxrwx'].map((letter, i) => (mode & (0o400 >> i) ? letter : '-')).join('');
}

/** Formats a mode as Go does. */
function goMode({ type, mode }: FileStatus): string {
  const special = [...'ugt'].filter((_, i) => mode & (0o4000 >> i)).join('');
  return ({ file: '', directory: 'd', device: 'Dc' }[type] + special || '-') + permissions(mode);
}

function writeNewFile(process: MountTest, path: string, mode: number): void {
  if (path === '') return;
  const file = absolute(path);
  const isNew = process.stat(file) === undefined;
  const hasDirectory = process.stat(file.slice(0, file.lastIndexOf('/') + 1)) !== undefined;
  const error = hasDirectory ? process.writeFile(file, newContent) : 'no such file or directory';
  if (error !== undefined) fail(process, `error writing new file "${path}": open ${path}: ${error.toLowerCase()}`);
  else {
    if (isNew) process.chmod(file, mode);
    printContent(process, path);
  }
}

/** Prints the content of a file and returns it, or returns why it cannot be read. */
function read(process: MountTest, path: string): { content?: string; error?: string } {
  const content = process.readFile(absolute(path));
  if (content !== undefined) {
    process.print(`content of file "${path}": ${content}\n`);
    return { content };
  }
  const type = process.stat(absolute(path))?.type;
  if (type === 'directory') return { error: `read ${path}: is a directory` };
  return { error: `open ${path}: ${type === undefined ? 'no such file or directory' : 'permission denied'}` };
}

function printContent(process: MountTest, path: string): void {
  const { error } = path === '' ? {} : read(process, path);
  if (error !== undefined) fail(process, `error reading file content for "${path}": ${error}`);
}

/** Reads the file of the loop once more, or exits. */
function readAgain(process: MountTest): void {
  const { loop, hasFailed } = process.state;
  if (loop !== undefined && process.monotonic() < loop.untilMs) {
    const { content, error } = read(process, loop.path);
    loop.hasFailed = error !== undefined;
    if (!loop.endsOnContent || content !== newContent) {
      if (error !== undefined) process.log(`Error reading file ${loop.path}: ${error}, retrying`);
      else if (loop.endsOnContent) process.log(`Unexpected content. Expected: ${newContent}. Retrying`);
      process.setTimer(retryMs, undefined);
      return;
    }
  }
  process.exit(hasFailed || loop?.hasFailed ? 1 : 0);
}
