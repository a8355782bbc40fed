/**
 * The file of a log. Lines are appended at once, so that the last ones before a sudden end are there, too. A full disk
 * ends nothing: the log goes on when there is room again.
 */

import { fstatSync, statSync } from 'node:fs';
import { destination } from 'pino';
import { prepareLog } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { FileError } from '../../protocol/text/file-error.ts';

/** How much waits while a disk is full, in bytes. What comes after that is lost. */
const waitingMax = 4 * 1024 * 1024;
/** As other logs in `/var/log`: the group may read it. */
const fileMode = 0o640;

/** A file that lines are appended to. */
export class LogFile {
  readonly #path: string;
  readonly #file: ReturnType<typeof destination> & { fd?: number };
  readonly #report: (problem: string) => void;
  #isFailing = false;
  #lost = 0;

  /** Opens a file, and creates it if needed. `report` gets problems while it is written. @throws FileError */
  constructor(path: string, report: (problem: string) => void) {
    this.#path = path;
    this.#report = report;
    prepareLog(path, outputKinds.log, fileMode);
    try {
      this.#file = destination({ dest: path, append: true, sync: true, mode: fileMode, maxLength: waitingMax });
    } catch (error) {
      throw new FileError(path, `cannot be written: ${(error as Error).message}`, 'choose another file for --log');
    }
    this.#file.on('error', (error: Error) => this.#handleFailure(error));
    this.#file.on('drop', () => {
      this.#lost++;
    });
    this.#file.on('write', () => this.#handleSuccess());
  }

  write(line: string): void {
    this.#file.write(line);
  }

  /** Returns whether the file was moved or removed, as `logrotate` does. */
  isMoved(): boolean {
    const open = fstatSync(this.#file.fd as number);
    const named = statSync(this.#path, { throwIfNoEntry: false });
    return named === undefined || named.ino !== open.ino || named.dev !== open.dev;
  }

  /** Goes on in a new file of the same name. If there can be none, the old one stays open. */
  reopen(): void {
    try {
      // A failed attempt of the library would later close the old file twice.
      prepareLog(this.#path, outputKinds.log, fileMode);
      this.#file.reopen();
    } catch (error) {
      this.#report(`the log ${this.#path} cannot be reopened: ${(error as Error).message}`);
    }
  }

  close(): void {
    this.#file.end();
  }

  #handleFailure(error: Error): void {
    if (this.#isFailing) return;
    this.#isFailing = true;
    this.#report(`the log ${this.#path} cannot be written: ${error.message}. The process keeps running`);
  }

  #handleSuccess(): void {
    if (!this.#isFailing) return;
    this.#isFailing = false;
    const lost = this.#lost;
    this.#lost = 0;
    this.#report(`the log ${this.#path} is writable again${lost === 0 ? '' : `; ${lost} lines were lost`}`);
  }
}
