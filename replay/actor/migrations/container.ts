/** Adapts the saved state of an app container from the releases in which its programs were fields of that state. */

import type { Purpose } from '../../../actors/node/container/app/purpose.ts';
import { readRequest } from '../../../actors/node/container/app/serve-requests.ts';
import type { AppContainerState } from '../../../actors/node/container/app/state.ts';
import type { ServedRequest } from '../../../actors/programs/built-in-program.ts';
import { type IngressState, makeIngressState } from '../../../actors/programs/ingress/ingress-state.ts';
import { knownControllers } from '../../../actors/programs/ingress/known-controllers.ts';
import type { PassedRequest } from '../../../actors/programs/ingress/proxy-process.ts';
import { never } from '../../../actors/programs/ingress/route-policy.ts';
import type { RequestNote, SavedActor } from '../../../engine/core/saved-actor.ts';

/** A task, a note or the purpose of a call, as those releases had them. */
type Older = Record<string, unknown>;

const of = (program: string, note: unknown): Purpose => ({ program, note });

/** What each kind of task has become. */
const timers: Readonly<Record<string, (task: Older) => Purpose>> = {
  wake: ({ session }) => of('shell', { session }),
  'exec-timeout': ({ question, session }) => of('shell', { timedOut: question, session }),
  'read-ingresses': () => of('proxy', 'read'),
  'read-services': () => of('coredns', 'read-services'),
  'reload-corefile': () => of('coredns', 'reload-corefile'),
  list: ({ list }) => of('lists', list),
};

/** What the note of a request has become, by the field that tells what it is about. */
const requestNotes: Readonly<Record<string, (note: Older) => object>> = {
  isIngressRead: () => ({ api: of('proxy', 'read') }),
  isNodeRead: () => ({ api: of('proxy', 'read-node') }),
  polled: (note) => ({ api: of('proxy', note) }),
  isDnsRead: () => ({ api: of('coredns', 'read-services') }),
  listed: ({ listed }) => ({ api: of('lists', listed) }),
  written: (note) => ({ api: of('applies', note) }),
  exec: ({ exec, sendCount }) => ({ volumes: of('shell', { exec }), sendCount }),
  run: ({ run, sendCount }) => ({ volumes: of('shell', { session: run }), sendCount }),
};

/** Returns a saved actor with the programs of this version, if it is an older container. Its parts change in place. */
export function migrateContainer(saved: SavedActor): SavedActor {
  const state = saved.memory as AppContainerState & Older;
  if (saved.kind !== 'container' || 'requestCount' in (state as object)) return saved;
  const { sessions, lives, liveCount, notRun, ingress, dns, applying, streamed } = state;
  const shell = sessions && { sessions, lives, sessionCount: liveCount, notRun };
  const proxy = ingress === undefined ? undefined : adaptProxy(ingress as IngressState);
  state.programs = { shell, proxy, coredns: dns, applies: { applying }, forward: streamed };
  for (const field of ['sessions', 'lives', 'liveCount', 'notRun', 'ingress', 'dns', 'applying', 'streamed'])
    delete state[field];
  state.requestCount = 0;
  const adaptRequest = (older: unknown) => {
    const request = older as ServedRequest | undefined;
    if (request?.packet.payload.kind !== 'request') return undefined;
    const { packet, since } = request;
    return Object.assign(request, readRequest({ state, monotonic: () => since }, packet, request.packet.payload));
  };
  state.queue.forEach(adaptRequest);
  for (const task of state.due) {
    const purpose = timers[task.kind]?.(task as unknown as Older);
    if (purpose !== undefined) Object.assign(task, { kind: 'timer' }, purpose);
  }
  for (const call of state.outgoing?.values() ?? []) {
    const older = call.purpose as unknown as Older;
    const asked = adaptRequest(older.asked);
    const { route } = (older.passed ?? {}) as Partial<PassedRequest>;
    const passed = route && {
      ...(older.passed as object),
      asked,
      backend: route.backends[0],
      policy: proxy?.known.policy,
      sinceMs: call.startedAt,
      endpoint: { ip: call.target.host, port: call.target.port },
    };
    const purpose = passed ? of('proxy', passed) : of(asked ? 'workload' : 'shell', older);
    Object.assign(call, { purpose: { ...purpose, asked } });
    call.target.waitsForResolver = asked === undefined;
  }
  const requests = adaptNotes(saved.requests, (note) => {
    adaptRequest(note.forwarded);
    return Object.entries(requestNotes).find(([field]) => field in note)?.[1](note) ?? note;
  });
  const jobs = saved.jobs && {
    ...saved.jobs,
    notes: adaptNotes(saved.jobs.notes, (note) => {
      if ('packet' in note) return of('workload', adaptRequest(note));
      return 'lookup' in note ? of('coredns', note) : 'session' in note ? of('shell', note) : note;
    }),
  };
  return { ...saved, requests, ...(jobs && { jobs }) };
}

/** Gives a proxy the fields of this version. It goes on without a lag or a connect timeout, as it was recorded. */
function adaptProxy(older: IngressState): IngressState {
  const product = Object.values(knownControllers).find(({ className }) => className === older.known.className);
  const { lag, ...known } = product ?? knownControllers.nginx;
  const fresh = makeIngressState({
    ...known,
    policy: { ...known.policy, connectTimeoutMs: never, avoidsFailedPod: true },
  });
  return { ...fresh, ...older, known: fresh.known };
}

function adaptNotes(notes: readonly RequestNote[], adapt: (note: Older) => unknown): RequestNote[] {
  return notes.map(([number, note]) => [
    number,
    typeof note === 'object' && note !== null ? adapt(note as Older) : note,
  ]);
}
