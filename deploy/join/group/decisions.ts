/** The guards and actions of a server's statechart. All are pure: an action changes the context, or asks for an effect. */

import { setup } from 'xstate';
import { serversWanted } from '../member-servers.ts';
import { describeSighting, successorAmong, supersededError } from '../sightings.ts';
import { generationFor, isRefilled, lagAfter, type StoreReport, stuckAfterMs } from '../store-recovery.ts';
import type { LaunchPlan, Repairs, ServerContext, ServerEvent, ServerInput } from './events.ts';

/** What the statechart asks its host to do at once. */
export type ServerEffect =
  { readonly type: 'print' | 'warn'; readonly line: string } | { readonly type: 'markRefilled' | 'resumeServer' };

/** The result of an action. */
type Outcome = Partial<ServerContext> & { readonly effects?: readonly ServerEffect[] };
type EventOf<Type> = ServerEvent & { readonly type: Type };

/** A problem counts once this many checks in a row have found it: a stream that is being created looks broken, too. */
const failureThreshold = 3;
/** After a restart that did not help, the next one waits for this many checks, and then twice as many each time. */
const backoffChecks = 30;
/** Servers that start need some seconds to find each other, so a delay is reported only after this many ms. */
const patienceMs = 15_000;

/** The types of the statechart. */
export const types = {
  context: {} as ServerContext,
  events: {} as ServerEvent,
  input: {} as ServerInput,
  emitted: {} as ServerEffect,
};

/** Returns what a server knows at its start. */
export function initialContext(input: ServerInput): ServerContext {
  return {
    ...input,
    launch: { admissions: input.admissions },
    hasLaunched: false,
    generation: 0,
    electingSinceMs: 0,
    lag: {},
    repairs: { failures: 0, restarts: 0, checksToSkip: 0 },
    notices: { peers: [], predecessor: [] },
  };
}

/** Makes a guard for one type of event. */
function guard<Type extends ServerEvent['type']>(decide: (context: ServerContext, event: EventOf<Type>) => boolean) {
  return ({ context, event }: { context: ServerContext; event: ServerEvent }) =>
    decide(context, event as EventOf<Type>);
}

/** Makes an action for one type of event. */
function action<Type extends ServerEvent['type']>(decide: (context: ServerContext, event: EventOf<Type>) => Outcome) {
  return setup({ types }).enqueueActions(({ context, event, enqueue }) => {
    const { effects = [], ...changes } = decide(context, event as EventOf<Type>);
    enqueue.assign(changes);
    for (const effect of effects) enqueue.emit(effect);
  });
}

const warn = (line: string): ServerEffect => ({ type: 'warn', line });
const serverCountOf = ({ admissions }: ServerContext) => admissions.servers?.length ?? 0;
const isAlone = ({ isFirst, admissions }: ServerContext) => isFirst && !admissions.isReplicated;
const lacksLeader = ({ check }: EventOf<'store.checked'>) => check.hasMajority && !check.works;

function generationAfter({ record, stores }: EventOf<'peers.met'>, state: StoreReport['state']): number {
  return generationFor({ ...record, state }, stores);
}

function launchAfter(event: EventOf<'peers.met'>): LaunchPlan {
  const { admissions, record, stores } = event;
  if (!admissions.isReplicated) return { admissions };
  // Whether two stores are lost is decided once it runs.
  const generation = generationFor({ generation: record.generation, state: 'waits' }, stores);
  if (generation > record.generation) return { admissions, generation };
  const distrust = 'nats-server has not ended in good order, and syncs only since 2.10';
  return { admissions, ...(record.isUnsynced && { distrust }) };
}

function repairsAfter({ repairs, lag }: ServerContext, event: EventOf<'health.checked'>): Repairs {
  const problem = event.problem ?? (lag.isLeftOut ? 'its replicas do not catch up' : undefined);
  return { ...repairs, problem, failures: problem === repairs.problem ? repairs.failures + 1 : 1 };
}

/** Returns whether the problem of a server's process has been found often enough to act on it. */
export function isLasting({ problem, failures }: Repairs): boolean {
  return problem !== undefined && failures >= failureThreshold;
}

/** The guards, by their names in the statechart. */
export const guards = {
  isSuperseded: guard(({ successor }) => successor !== undefined && !successor.isOverruled),
  showsSuccessor: guard<'servers.sighted'>(
    ({ successor }, { at, sightings }) => at === 'peers' && successorAmong(sightings, successor) !== undefined,
  ),
  hasLaunched: guard(({ hasLaunched }) => hasLaunched),
  isRevoked: guard(({ admissions, host }) => admissions.servers?.every((one) => one.host !== host) === true),
  isReplicated: guard(({ admissions }) => admissions.isReplicated === true),
  isNewcomer: guard(({ isFirst }) => !isFirst),
  hasPeers: guard((context) => !isAlone(context)),
  hasThreeServers: guard((context) => serverCountOf(context) >= serversWanted),
  lacksServers: guard((context) => serverCountOf(context) < serversWanted),

  hasMetNoPeer: guard<'peers.met'>((_, { stores }) => stores.length === 0),
  needsGeneration: guard<'peers.met'>((_, event) => generationAfter(event, 'waits') > event.record.generation),
  isStuckWithPeer: guard<'peers.met'>((_, event) => generationAfter(event, 'stuck') > event.record.generation),
  isSettled: guard<'store.checked'>((_, { check, record }) => check.works && !record.isEmptied),
  isRefilled: guard<'store.checked'>(({ peers = [] }, { check, record }) => isRefilled(record, check, peers)),
  storeWorks: guard<'store.checked'>((_, { check }) => check.works),
  lacksLeader: guard<'store.checked'>((_, event) => lacksLeader(event)),
  isStuck: guard<'store.checked'>(
    ({ electingSinceMs }, event) => lacksLeader(event) && event.check.atMs - electingSinceMs >= stuckAfterMs,
  ),

  isLinkCut: guard<'links.checked'>((_, { cutFrom }) => cutFrom !== undefined),
  isProblemLasting: guard<'health.checked'>((context, event) => isLasting(repairsAfter(context, event))),
  hasDiskProblem: guard<'disk.probed'>((_, { problem }) => problem !== undefined),
  isBackingOff: guard(({ repairs }) => repairs.checksToSkip > 0),
  hasRestarted: guard(({ repairs }) => repairs.restarts > 0),
};

/** The actions, by their names in the statechart. */
export const actions = {
  recordAdmissions: action<'admissions.changed'>((_, { admissions }) => ({ admissions })),
  planLaunch: action<'peers.met'>((_, event) => ({ launch: launchAfter(event) })),
  recordLaunch: action(() => ({ hasLaunched: true })),
  recordError: action<'task.failed'>((_, { error }) => ({ error })),
  warnOfDelay: action<'forming.delayed'>(({ delay }, { reason, atMs }) => {
    if (delay === undefined) return { delay: { sinceMs: atMs } };
    if (atMs - delay.sinceMs < patienceMs || reason === delay.warning) return {};
    return {
      delay: { ...delay, warning: reason },
      effects: [warn(`NATS still runs on the first machine alone: ${reason}`)],
    };
  }),

  recordPeers: action<'peers.met'>((_, event) => ({
    peers: event.stores,
    generation: generationAfter(event, 'waits'),
  })),
  recordStuckPeers: action<'peers.met'>((_, event) => ({
    peers: event.stores,
    generation: generationAfter(event, 'stuck'),
  })),
  forgetPeers: action(() => ({ peers: undefined })),
  recordElection: action<'store.checked'>((_, { check }) => ({ electingSinceMs: check.atMs })),
  markRefilled: action(() => ({ effects: [{ type: 'markRefilled' }] })),
  recordLag: action<'store.checked'>(({ lag }, { check }) => ({ lag: lagAfter(lag, check) })),
  forgetLag: action(() => ({ lag: {} })),

  resumeServer: action(() => ({ cutFrom: undefined, effects: [{ type: 'resumeServer' }] })),
  countProblem: action<'health.checked'>((context, event) => {
    const repairs = repairsAfter(context, event);
    if (repairs.problem !== undefined || repairs.warning === undefined) return { repairs };
    return { repairs: { ...repairs, warning: undefined }, effects: [warn('nats-server is storing data again')] };
  }),
  countSkippedCheck: action(({ repairs }) => ({ repairs: { ...repairs, checksToSkip: repairs.checksToSkip - 1 } })),
  countRestart: action(({ repairs }) => {
    const { restarts, problem } = repairs;
    const warning = `restarting nats-server: ${problem}`;
    return {
      repairs: { ...repairs, restarts: restarts + 1, checksToSkip: backoffChecks * 2 ** restarts, warning },
      // A store that is replaced has a warning of its own.
      effects: restarts === 0 ? [warn(warning)] : [],
    };
  }),
  forgetRestarts: action(({ repairs }) => ({ repairs: { ...repairs, restarts: 0, checksToSkip: 0 } })),
  warnOfDisk: action<'disk.probed'>((context, { problem }) => {
    const effect = isAlone(context) ? 'which cuts the hosts off from each other' : 'so the other two are needed';
    const warning = `nats-server cannot store data, ${effect}: ${problem}`;
    return warning === context.repairs.warning
      ? {}
      : { repairs: { ...context.repairs, warning }, effects: [warn(warning)] };
  }),
  warnOfFullDisk: action(({ folder }) => ({
    effects: [
      warn(`the disk of ${folder} is full: stopping nats-server until there is space, so the other two are needed`),
    ],
  })),
  warnOfCutLink: action<'links.checked'>(({ host }, { cutFrom }) => {
    const line = `the link between ${cutFrom} and ${host} is cut: stopping the NATS server here, so that its hosts use the others`;
    return { cutFrom, effects: [warn(line)] };
  }),
  reportMendedLink: action(() => ({
    effects: [{ type: 'print', line: 'starting the NATS server of this machine again' }],
  })),

  warnOfSightings: action<'servers.sighted'>(({ notices }, { at, sightings }) => {
    const lines = sightings.flatMap((sighting) => describeSighting(sighting) ?? []);
    const news = lines.filter((line) => !Object.values(notices).flat().includes(line));
    return { notices: { ...notices, [at]: lines }, effects: news.map(warn) };
  }),
  recordSuccessor: action<'servers.sighted'>(({ successor }, { sightings }) => ({
    successor: successorAmong(sightings, successor),
  })),
  warnOfSuccessor: action(({ successor, admissions }) => {
    const { message, fix } = supersededError(successor, admissions);
    return { effects: [warn(`${message}: ${fix}`)] };
  }),
  overruleSuccessor: action(({ successor }) => ({
    successor: successor && { ...successor, isOverruled: true },
    effects: [{ type: 'print', line: 'keeping this cluster, as its operator has decided' }],
  })),
};
