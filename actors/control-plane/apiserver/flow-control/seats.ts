/**
 * API Priority and Fairness: each priority level serves a limited number of requests at once. A request that finds no
 * free seat waits in a queue of its flow. The queues of a level take turns.
 *
 *   request ──► seat free? ──► run ──► answered ──► seat to the next queue
 *                  └─► queue, at most a quarter of the request timeout ──► 429
 *
 * A level borrows seats that other levels lend. Kubernetes adjusts this every 10 s; here it happens at once. A request
 * takes one seat, and a list of many objects several. Watches take none.
 */

import { systemMasters } from '../../../../protocol/kubernetes/authorization/users.ts';
import { deadlineOf, removeDeadline } from '../../../client-go/deadline-heap.ts';
import { schedule } from '../deadlines.ts';
import type { AuthorizedUser, InFlightRequest } from '../request/in-flight-request.ts';
import { isMutating } from '../request/route.ts';
import type { ApiServerSelf, ApiServerState } from '../state.ts';
import type { FlowSettings, Level, RequestFlow } from './flow.ts';
import { flowSettings } from './flow-settings.ts';
import { seatsMaxOf, seatsOf } from './list-seats.ts';
import { flowOf, queuesOf } from './match-flow.ts';
import type { LevelUse, SeatUse } from './seat-use.ts';

/** The result for a new request. */
type SeatResult = 'free' | 'queued' | 'full';

/** The part of the request timeout that a request may wait for a seat. */
const waitingShare = 1 / 4;

/** Takes a seat for a request, or puts it into a queue. */
export function takeSeat(
  self: ApiServerSelf,
  { id, question, asker }: Pick<InFlightRequest, 'id' | 'question' | 'asker'>,
  mutating: boolean,
): SeatResult {
  const { state } = self;
  const { seats, config } = state;
  if (!config['enable-priority-and-fairness']) return isOverloaded(state, asker, mutating) ? 'full' : 'free';
  const settings = flowSettings(state);
  const wanted = seatsOf(state, question);
  if (wanted === 1 && seats.queueOf.size === 0 && seats.inUse < settings.alwaysFree) {
    seats.inUse++;
    seats.unassigned.add(id);
    return 'free';
  }
  assignLevels(state, settings);
  const flow = flowOf(settings, question, asker?.user);
  const use = useOf(seats, flow.level.name);
  const width = Math.min(wanted, seatsMaxOf(flow.level));
  if (width > 1) widthsOf(seats).set(id, width);
  if (use.queues.size === 0 && hasSeats(seats, settings, flow.level, use, width)) {
    occupy(seats, flow.level.name, id);
    seats.inUse += width;
    return 'free';
  }
  if (!enqueue(seats, use, flow, id)) {
    seats.widths?.delete(id);
    return 'full';
  }
  seats.levelOf.set(id, flow.level.name);
  schedule(self, deadlineKey(id), self.monotonic() + config['request-timeout'] * waitingShare);
  return 'queued';
}

/** Finds the levels of the requests that began while the server had seats for everybody. */
function assignLevels({ seats, pending }: ApiServerState, settings: FlowSettings): void {
  for (const id of seats.unassigned) {
    const request = pending.get(id);
    if (request !== undefined) occupy(seats, flowOf(settings, request.question, request.asker?.user).level.name, id);
  }
  seats.unassigned.clear();
}

function occupy(seats: SeatUse, level: string, id: number): void {
  useOf(seats, level).inUse += widthOf(seats, id);
  seats.levelOf.set(id, level);
}

/** Puts a request into the shortest queue of its flow. Returns false if that one is full, or there is none. */
function enqueue(seats: SeatUse, use: LevelUse, flow: RequestFlow, id: number): boolean {
  const queue = shortestQueue(use, queuesOf(flow));
  const waiting = use.queues.get(queue) ?? [];
  if (waiting.length >= (flow.level.queuing?.queueLengthLimit ?? 0)) return false;
  waiting.push(id);
  use.queues.set(queue, waiting);
  seats.queueOf.set(id, queue);
  return true;
}

/** Frees the seat of a request that has ended, or its place in the queue. */
export function leaveSeat(self: ApiServerSelf, { id }: Pick<InFlightRequest, 'id'>): void {
  const { seats, due } = self.state;
  if (seats.unassigned.delete(id)) {
    seats.inUse--;
    return;
  }
  const level = seats.levelOf.get(id);
  if (level === undefined) return;
  seats.levelOf.delete(id);
  const use = useOf(seats, level);
  const width = widthOf(seats, id);
  seats.widths?.delete(id);
  const queue = seats.queueOf.get(id);
  if (queue !== undefined) {
    seats.queueOf.delete(id);
    removeDeadline(due, deadlineKey(id));
    setQueue(use, queue, use.queues.get(queue)?.filter((one) => one !== id) ?? []);
    return;
  }
  use.inUse -= width;
  seats.inUse -= width;
  if (seats.queueOf.size === 0) return;
  // A new key each time: a Map with thousands of watches gets slow if one key is deleted and set again and again.
  if (seats.freeKey === undefined || deadlineOf(due, seats.freeKey) === undefined) seats.freeKey = `seats ${id}`;
  // The next request starts in a turn of its own: a long queue would otherwise be a deep recursion.
  schedule(self, seats.freeKey, self.monotonic());
}

/** Returns the next request that has a seat now, and takes the seat; undefined if there is none. */
export function nextSeated(self: ApiServerSelf): number | undefined {
  const { seats, due } = self.state;
  const settings = flowSettings(self.state);
  for (const [name, use] of seats.levels) {
    const level = settings.levels.get(name);
    const [first] = use.queues;
    if (first === undefined) continue;
    const [queue, waiting] = first;
    const width = widthOf(seats, waiting[0] as number);
    if (level !== undefined && !hasSeats(seats, settings, level, use, width)) continue;
    const id = waiting.shift() as number;
    // The queue goes to the end, so that each gets its turn.
    use.queues.delete(queue);
    setQueue(use, queue, waiting);
    use.inUse += width;
    seats.inUse += width;
    seats.queueOf.delete(id);
    removeDeadline(due, deadlineKey(id));
    return id;
  }
  return undefined;
}

function deadlineKey(id: number): string {
  return `seat ${id}`;
}

function useOf({ levels }: SeatUse, level: string): LevelUse {
  return levels.getOrInsertComputed(level, () => ({ inUse: 0, queues: new Map() }));
}

/**
 * Returns whether a level has so many seats for another request. Some of its seats are always free for it. The others go
 * to the levels that ask for them first. A request that wants more than there are gets them when nobody else has any.
 */
function hasSeats(seats: SeatUse, { levels }: FlowSettings, level: Level, { inUse }: LevelUse, width: number): boolean {
  const isAlone = inUse === 0 && width > 1;
  if (isAlone || inUse + width <= level.guaranteed) return true;
  if (inUse + width > level.seats + level.borrowable) return false;
  let free = 0;
  for (const other of levels.values()) {
    if (other.seats === Number.POSITIVE_INFINITY) continue;
    const used = seats.levels.get(other.name)?.inUse ?? 0;
    free += other.seats - (other.name === level.name ? used : Math.max(used, other.guaranteed));
  }
  return free >= width;
}

function widthsOf(seats: SeatUse): Map<number, number> {
  seats.widths ??= new Map();
  return seats.widths;
}

function widthOf({ widths }: SeatUse, id: number): number {
  return widths?.get(id) ?? 1;
}

/** Returns the queue of a hand with the fewest requests. */
function shortestQueue({ queues }: LevelUse, hand: readonly number[]): number {
  const lengthOf = (queue: number) => queues.get(queue)?.length ?? 0;
  return hand.reduce((best, queue) => (lengthOf(queue) < lengthOf(best) ? queue : best), hand[0] ?? 0);
}

function setQueue({ queues }: LevelUse, queue: number, waiting: number[]): void {
  if (waiting.length > 0) queues.set(queue, waiting);
  else queues.delete(queue);
}

/** Returns whether a request is refused. Those of administrators never are, and do not count. */
function isOverloaded(
  { config, inFlight, pending }: ApiServerState,
  user: AuthorizedUser | undefined,
  mutating: boolean,
): boolean {
  if (isAdministrator(user)) return false;
  const most = config[mutating ? 'max-mutating-requests-inflight' : 'max-requests-inflight'];
  const count = inFlight[mutating ? 'mutating' : 'reading'];
  if (most === 0 || count < most) return false;
  let exempt = 0;
  for (const { verb, parent, asker } of pending.values())
    if (parent === 0 && isMutating(verb) === mutating && isAdministrator(asker)) exempt++;
  return count - exempt >= most;
}

function isAdministrator(user: AuthorizedUser | undefined): boolean {
  return user?.user.groups?.includes(systemMasters) === true;
}
