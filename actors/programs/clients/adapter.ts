/** Adapters in TypeScript: a program that makes the calls of `workload.clients` to a server. */

import { AddonError } from '../../../protocol/addon-error.ts';
import { type AdapterCall, adapterPort, dataKinds } from '../../../protocol/client-history.ts';
import {
  type CallResult,
  defineProgram,
  type HttpCall,
  type HttpRequest,
  type Process,
  type Program,
  type Socket,
} from '../program.ts';
import { optionalCalls } from './calls.ts';

/** Text that is sent on a new TCP connection. The reply ends with `until`, a line end by default, or with the connection. */
export interface TcpCall {
  /** `HOST:PORT`. */
  readonly address: string;
  readonly send: string;
  readonly until?: string;
}

/** A call of an adapter. It yields requests, and gets their results. If it throws, the outcome is unknown. */
type Steps<Result, Call = Omit<AdapterCall, 'timeoutMs'>> = (
  call: Call,
) => Generator<HttpCall | TcpCall, Result, CallResult>;

/** The next changes of the registers, of which a delete has no value; or the oldest revision after a compaction. */
type WatchAnswer =
  | readonly { readonly revision: number; readonly key: string; readonly value?: string | undefined }[]
  | { readonly oldest: number };

interface RegisterCalls {
  readonly write: Steps<void>;
  readonly read: Steps<string | undefined>;
  readonly compareAndSwap?: Steps<boolean>;
  readonly delete?: Steps<void>;
  readonly watch?: Steps<WatchAnswer, Pick<AdapterCall, 'client' | 'server'> & { readonly from: number }>;
}

interface UpkeepCalls {
  readonly maintain?: Steps<void>;
  readonly replaceMember?: Steps<void, Pick<AdapterCall, 'client' | 'server'> & { readonly member: string }>;
}

/** How to call a server: one of the four pairs, and what else it offers. */
export type Adapter = UpkeepCalls &
  (
    | RegisterCalls
    | { readonly add: Steps<void>; readonly members: Steps<readonly string[]> }
    | { readonly append: Steps<void>; readonly entries: Steps<readonly string[]> }
    | { readonly enqueue: Steps<void>; readonly dequeue: Steps<string | undefined> }
  );

/** A generator cannot be saved, so it runs again from its start after each result. */
interface Progress {
  readonly request: HttpRequest;
  readonly results: readonly CallResult[];
  readonly until?: string;
}

/** What each socket has received. */
type AdapterProcess = Process<Map<string, string>, Progress>;
type StepsByName = Readonly<Record<string, Steps<unknown, object> | undefined>>;

const names = [...Object.values(dataKinds).flatMap((pair) => Object.values(pair)), ...optionalCalls];

/** Defines an adapter. An image names its module: `workload: { program: adapter.ts, clients: { servers: [...] } }`. */
export function defineAdapter(adapter: Adapter): Program<Map<string, string>, Progress> {
  const calls = adapter as unknown as StepsByName;
  for (const [name, steps] of Object.entries(calls)) {
    if (!names.some((known) => known === name))
      throw new AddonError(`an adapter has no call "${name}"`, `its calls are ${names.join(', ')}`);
    if (steps?.constructor.name !== 'GeneratorFunction')
      throw new AddonError(`the call ${name} of an adapter is not a generator`, `write *${name}({ server }) { … }`);
  }
  const endReply = (process: AdapterProcess, socket: Socket, progress: Progress, error?: string) => {
    const body = process.state.get(socket.id) ?? '';
    process.state.delete(socket.id);
    process.close(socket);
    advance(process, calls, progress, { status: 200, headers: {}, body, error } as CallResult);
  };
  return defineProgram({
    initialState: () => new Map<string, string>(),
    onStart: (process) => process.listen(adapterPort),
    onRequest(process, request) {
      if (request.method === 'POST') advance(process, calls, { request, results: [] });
      else process.respond(request, { body: formatResult(Object.keys(calls)) });
    },
    onResponse: (process, result, progress) => advance(process, calls, progress, result),
    onData(process, socket, text, progress) {
      const received = (process.state.get(socket.id) ?? '') + text;
      process.state.set(socket.id, received);
      if (progress !== undefined && received.endsWith(progress.until ?? '\n')) endReply(process, socket, progress);
    },
    onClose(process, socket, error, progress) {
      const silence = process.state.has(socket.id) ? undefined : 'the connection was closed without a reply';
      if (progress !== undefined) endReply(process, socket, progress, error ?? silence);
    },
  });
}

/** Runs a call up to its next request, and makes that. A request without a response throws its error. */
function advance(process: AdapterProcess, calls: StepsByName, progress: Progress, latest?: CallResult): void {
  const { request } = progress;
  const results = latest === undefined ? progress.results : [...progress.results, latest];
  const { timeoutMs, ...call } = JSON.parse(request.body) as AdapterCall;
  const name = request.path.slice(1);
  const steps = (calls[name] as Steps<unknown, object>)({
    ...call,
    ...(name === 'watch' && { from: Number(call.value) }),
    ...(name === 'replaceMember' && { member: call.key }),
  });
  let next: IteratorResult<HttpCall | TcpCall, unknown>;
  try {
    next = steps.next();
    for (const result of results)
      next = result.error === undefined ? steps.next(result) : steps.throw(new Error(result.error));
  } catch (error) {
    // These are mistakes in the adapter, not failures of the server.
    if (error instanceof AddonError || error instanceof TypeError || error instanceof ReferenceError) throw error;
    process.respond(request, { status: 502, body: error instanceof Error ? error.message : String(error) });
    return;
  }
  if (next.done)
    process.respond(request, {
      body: formatResult(name === 'watch' ? linesOf(next.value as WatchAnswer) : next.value),
    });
  else if (!('address' in next.value)) process.call({ timeoutMs, ...next.value }, { request, results });
  else {
    const { address, send, until = '\n' } = next.value;
    const [host = '', port] = address.split(':');
    process.send(process.connect({ host, port: Number(port), timeoutMs }, { request, results, until }), send);
  }
}

function linesOf(answer: WatchAnswer): string[] {
  if ('oldest' in answer) return [`oldest ${answer.oldest}`];
  return answer.map(({ revision, key, value }) => `${revision} ${key} ${value ?? ''}`);
}

function formatResult(result: unknown): string {
  const values = Array.isArray(result) ? result : (result ?? '') === '' ? [] : [result];
  return values.map((value) => `${value}\n`).join('');
}
