/** `agnhost nettest`: it writes to all pods of a Service, and counts who has written to it. */

import type { Endpoints } from '../../../../protocol/api-types/core-v1.ts';
import { defineProgram, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { jsonOf, notFound, urlOf } from '../go-http.ts';
import { goLog } from '../go-log.ts';

const defaults = { port: 8080, peers: 8, service: 'nettest', namespace: 'default', 'delay-shutdown': 0 };

interface State {
  flags: typeof defaults;
  /** What `/read` shows. */
  readonly shown: {
    Hostname: string;
    Sent: Record<string, number> | null;
    Received: Record<string, number> | null;
    Errors: string[] | null;
    Log: string[] | null;
    StillContactingPeers: boolean;
  };
  /** Until when it waits for enough peers, and how often it has written to them since. */
  waitsUntilMs: number;
  rounds: number;
}

/** A round, the exit, or the URL of a peer. */
type Note = 'round' | 'exit' | { url: string };

const pauseMs = 5000;
const waitMs = 300_000;
const rounds = 15;

export const nettest = defineProgram<State, Note>({
  initialState: () => ({
    flags: defaults,
    shown: { Hostname: '', Sent: null, Received: null, Errors: null, Log: null, StillContactingPeers: true },
    waitsUntilMs: 0,
    rounds: 0,
  }),
  onStart(process) {
    const flags = readFlags(process, defaults);
    if (flags === undefined) return;
    Object.assign(process.state, { flags, waitsUntilMs: process.monotonic() + waitMs });
    process.state.shown.Hostname = process.hostname;
    process.listen(flags.port);
    process.setTimer(0, 'round');
  },
  onRequest(process, request) {
    const { shown, flags } = process.state;
    const { path } = urlOf(request);
    if (path === '/quit') process.exit(0);
    else if (path === '/read') process.respond(request, { body: JSON.stringify(shown, undefined, '\t') });
    else if (path === '/status') {
      const hasPassed = [shown.Sent, shown.Received].every((names) => Object.keys(names ?? {}).length >= flags.peers);
      process.respond(request, { body: hasPassed ? 'pass' : shown.StillContactingPeers ? 'running' : 'fail' });
    } else if (path === '/write') {
      const source = jsonOf<{ Source?: string }>(request)?.Source;
      if (source) shown.Received = counted(shown.Received, source);
      else shown.Errors = [...(shown.Errors ?? []), `${shown.Hostname}: Got request with no source`];
      process.respond(request, { body: `${JSON.stringify({ Hostname: shown.Hostname })}\n` });
    } else process.respond(request, notFound);
  },
  onTimer(process, note) {
    const { namespace, service } = process.state.flags;
    if (note === 'exit') process.exit(0);
    else if (process.state.rounds === rounds) process.state.shown.StillContactingPeers = false;
    else process.callApi({ verb: 'get', resource: 'endpoints', namespace, name: service }, note);
  },
  onApiReply(process, { object, error }) {
    const { state } = process;
    const { namespace, service, peers } = state.flags;
    if (error !== undefined)
      remember(process, `Unable to read the endpoints for ${namespace}/${service}: ${error.message}.`);
    const urls = ((object as Endpoints | undefined)?.subsets ?? []).flatMap(({ addresses = [], ports = [] }) =>
      addresses.flatMap(({ ip }) => ports.map(({ port }) => `http://${ip}:${port}`)),
    );
    process.setTimer(pauseMs, 'round');
    if (state.rounds === 0 && urls.length < peers && process.monotonic() < state.waitsUntilMs)
      return remember(
        process,
        `${namespace}/${service} has ${urls.length} endpoints, which is less than ${peers} as expected.`,
      );
    state.rounds += 1;
    for (const url of urls) {
      remember(process, `Attempting to contact ${url}`);
      const body = JSON.stringify({ Source: process.hostname, Dest: url });
      process.call({ url: `${url}/write`, method: 'POST', body, timeoutMs: 30_000 }, { url });
    }
  },
  onResponse(process, result, note) {
    const { shown } = process.state;
    const peer = jsonOf<{ Hostname?: string }>(result)?.Hostname;
    if (peer !== undefined) shown.Sent = counted(shown.Sent, peer);
    else remember(process, `Warning: unable to contact the endpoint "${(note as { url: string }).url}"`);
  },
  onSignal(process) {
    const seconds = process.state.flags['delay-shutdown'];
    if (seconds <= 0) return process.exit(2);
    goLog(process, `Sleeping ${seconds} seconds before exit ...`);
    process.setTimer(seconds * 1000, 'exit');
  },
});

function counted(counts: Record<string, number> | null, name: string): Record<string, number> {
  return { ...counts, [name]: (Number(counts?.[name]) || 0) + 1 };
}

function remember({ state: { shown } }: Process<State, Note>, line: string): void {
  shown.Log = [...(shown.Log ?? []), line].slice(-500);
}
