/** An audit log in a file, with one line for each event. */

import { type FileHandle, open } from 'node:fs/promises';
import { prepareLog } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import type { AuditSink } from './auditor.ts';

/** How many bytes may wait for a slow disk. Beyond that, requests wait until their events are written. */
const maxWaitingBytes = 64 * 1024 * 1024;
const lineEnd = Buffer.from('\n');

/** An open file, as far as a log needs it. */
type LogHandle = Pick<FileHandle, 'close'> & {
  write(bytes: Uint8Array, offset?: number): Promise<{ readonly bytesWritten: number }>;
};
type OpenLog = (path: string) => Promise<LogHandle>;

async function openLog(path: string): Promise<LogHandle> {
  prepareLog(path, outputKinds.auditLog);
  return open(path, 'a');
}

/** Appends lines to a file. A line that cannot be written is lost, and the next one is tried again. */
export class AuditLogFile {
  readonly #path: string;
  readonly #file: Promise<LogHandle>;
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  /** Settles when all lines so far are written or lost. */
  #written: Promise<void> = Promise.resolve();
  #lost = 0;
  #failure: Error | undefined;
  /** Whether the file ends with a part of a line. */
  #isTorn = false;

  /** Opens the file and creates it if needed. Only its owner may read it. Tests open another file. */
  constructor(path: string, openFile: OpenLog = openLog) {
    this.#path = path;
    this.#file = openFile(path);
    this.#file.catch((error) => {
      this.#failure = error;
    });
  }

  /** Writes a line. A failed write does not stop the request. */
  readonly write: AuditSink = (line) => {
    this.#waitingBytes += line.length;
    this.#waiting.push(line);
    if (this.#waiting.length === 1) this.#written = this.#written.then(() => this.#writeWaiting());
    return this.#waitingBytes > maxWaitingBytes ? this.#written : undefined;
  };

  /** Writes the remaining lines and closes the file. @throws Error if lines are missing in it */
  async close(): Promise<void> {
    await this.#written;
    await this.#file.then(
      (file) => file.close(),
      () => {},
    );
    if (this.#failure === undefined) return;
    const events = this.#lost === 1 ? '1 event is' : `${this.#lost} events are`;
    throw new Error(`${events} missing from the audit log ${this.#path}: ${this.#failure.message}`);
  }

  async #writeWaiting(): Promise<void> {
    const lines = this.#waiting;
    this.#waiting = [];
    for (const line of lines) {
      try {
        await this.#writeLine(await this.#file, line);
      } catch (error) {
        this.#lost++;
        this.#failure ??= error as Error;
      }
      this.#waitingBytes -= line.length;
    }
  }

  async #writeLine(file: LogHandle, line: Uint8Array): Promise<void> {
    if (this.#isTorn) await file.write(lineEnd);
    this.#isTorn = false;
    const bytes = Buffer.concat([line, lineEnd]);
    for (let at = 0; at < bytes.length;) {
      at += (await file.write(bytes, at)).bytesWritten;
      this.#isTorn = at < bytes.length;
    }
  }
}
