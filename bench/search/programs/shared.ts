/** What the programs share: the switch of the bug, a state on a volume, and a client that checks its answers. */

import { defineProgram, type HttpRequest, type Process } from 'troupe/actors';

/** Returns whether the program runs with its bug, and not as its fixed version. */
export function hasBug({ env }: Process): boolean {
  return env.BUG === 'yes';
}

/** Returns the URL of a path at the first pod of a StatefulSet. */
export function urlOf(name: string, path: string): string {
  return `http://${name}-0.${name}:8080/${path}`;
}

/** Returns the parts of a request's path. */
export function partsOf({ path }: HttpRequest): string[] {
  return path.split('/').slice(1);
}

/** Reads the fields of the state that `save` has written. */
export function load(process: Process<object>): void {
  Object.assign(process.state, JSON.parse(process.readFile('/data/state') ?? '{}'));
}

/** Writes fields of the state, without a sync. */
export function save(process: Process, fields: object): void {
  process.writeFile('/data/state', JSON.stringify(fields));
}

/** A response that waits for a sync. */
export interface Reply {
  readonly request: HttpRequest;
  readonly body: string;
}

/** Sends a response that has waited for a sync. */
export function sendReply(process: Process, { request, body }: Reply): void {
  process.respond(request, { body });
}

/** Ends the client, which fails the story. */
export function fail(process: Process, why: string): void {
  process.log(why, 'stderr');
  process.exit(1);
}

/** Returns a client that posts 1, 2, 3 and so on, each until it succeeds. `check` says what is wrong with an answer. */
export function countingClient(server: string, check: (body: string, number: number) => string | false) {
  return defineProgram<{ number: number }, null>({
    initialState: () => ({ number: 1 }),
    onStart: (process) => process.setTimer(500, null),
    onTimer: (process) =>
      process.call({ url: urlOf(server, `post/${process.state.number}`), method: 'POST', timeoutMs: 3000 }, null),
    onResponse(process, { status, body }) {
      const wrong = status === 200 && check(body, process.state.number++);
      if (wrong) fail(process, wrong);
      else process.setTimer(500, null);
    },
  });
}
