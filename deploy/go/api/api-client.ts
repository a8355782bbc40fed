/** The requests of a Go program to the API server: whole HTTP requests in, responses out. */

import type { BuiltInProcess, BuiltInProgram } from '../../../actors/programs/built-in-program.ts';
import type { SocketError } from '../../../actors/programs/program.ts';
import type { HttpRequest } from '../../../protocol/rest/http.ts';

/** The requests in progress. It is plain data, kept in the program's state. */
export interface ApiClientState {
  readonly requests: Map<number, unknown>;
}

export function initialApiClient(): ApiClientState {
  return { requests: new Map() };
}

/** Takes the responses. It may be called at once or from a later event, so it must only queue them. */
export interface ApiOutput {
  respond(id: number, status: number, headers: Readonly<Record<string, string | readonly string[]>>): void;
  write(id: number, bytes: Uint8Array | string): void;
  /** Without an error the body is complete. `lost` is "http2: client connection lost". */
  end(id: number, error?: SocketError | 'lost'): void;
}

/** The client during one step. */
export class ApiClient {
  readonly #output: ApiOutput;

  constructor(_process: BuiltInProcess, _state: ApiClientState, output: ApiOutput) {
    this.#output = output;
  }

  /** Starts a request. The names of its headers are in lower case. */
  request(id: number, _host: string, _port: number, _request: HttpRequest): void {
    this.#output.end(id, 'refused');
  }

  /** Sends the client's bytes after a 101 response. */
  send(_id: number, _bytes: Uint8Array): void {}

  /** Abandons a request. The output hears no more of it. */
  cancel(_id: number): void {}
}

/** Returns whether a socket, call or timer of the program belongs to its API client. */
export function isApiNote(note: unknown): boolean {
  return typeof note === 'object' && note !== null && 'api' in note;
}

/** Returns the program's handlers for what its API client waits for. Those with a note are for `isApiNote` only. */
export function apiHandlers(
  _run: (process: BuiltInProcess, work: (client: ApiClient) => void) => void,
): Pick<BuiltInProgram, 'onConnection' | 'onClose' | 'onData' | 'onTimer' | 'on'> {
  return {};
}
