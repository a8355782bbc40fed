/** What kubectl is given: the API of the cluster, the cluster's time, files, an editor and a terminal. */

import type { Status } from '../../protocol/objects.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';

/** The surroundings of kubectl, for as long as the cluster runs. */
export interface KubectlContext {
  /**
   * Sends a request to the API server, as an administrator. Its answer waits while the cluster's time stands still. A
   * refusal is a response with a Status.
   */
  request(request: HttpRequest): Promise<HttpResponse>;
  /** Opens the session of `exec` or `attach`, at the same address as the real kubectl: `/api/v1/…/exec?command=…`. */
  openSession(url: string, onOutput: (text: string, stream: OutputStream) => void): ContainerSession;
  /** Returns ms since the Unix epoch on the cluster's clock, for ages. */
  now(): number;
  /** Waits in the cluster's time, and no longer than until `signal` is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /** Returns a file that was dropped into the window or is open in the editor; undefined where there is none. */
  readFile(path: string): string | undefined;
  /** The paths of all files. */
  listFiles(): readonly string[];
  /** Opens a text in the editor beside the terminal. Returns it as it was saved; undefined where it was closed unsaved. */
  edit(name: string, text: string, signal?: AbortSignal): Promise<string | undefined>;
}

export type OutputStream = 'stdout' | 'stderr';

/** A command that runs in a container. */
export interface ContainerSession {
  /** Resolves when the command has ended, or could not begin. Never rejects. */
  readonly ended: Promise<SessionResult>;
  writeInput(text: string): void;
  closeInput(): void;
  close(): void;
}

/** How a session ended. */
export interface SessionResult {
  /** As the API server sends it: an exit code other than 0 is a Failure with the reason `NonZeroExitCode`. */
  readonly status: Status;
  /** Whether the API server refused the request, so that no session began. */
  readonly isRefused: boolean;
}

/** The terminal, for one line. */
export interface CommandTerminal {
  write(text: string, stream: OutputStream): void;
  /** What the viewer types while the command runs. It ends with Ctrl-D. */
  readonly input: AsyncIterable<string>;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** The width of the terminal in characters. */
  readonly columns: number;
}

/** What runs the lines of the terminal. */
export interface CommandRunner {
  /** Runs a line, such as `kubectl get pods`. Returns the exit code; 130 after Ctrl-C. Never rejects. */
  run(line: string, terminal: CommandTerminal): Promise<number>;
  /** Completes the last word of what stands before the cursor. */
  complete(line: string): Promise<Completion>;
}

/** What can stand in place of the last word. */
export interface Completion {
  /** Where the word begins in the line. */
  readonly from: number;
  readonly words: readonly CompletedWord[];
}

/** A word, and in a few words what it is. */
export interface CompletedWord {
  readonly text: string;
  readonly about?: string;
}
