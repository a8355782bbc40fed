// Machines that know nothing of Troupe.
import { assign, createActor, createMachine, fromPromise, sendTo, toPromise } from 'xstate';

const payment = createMachine({
  id: 'payment',
  initial: 'charging',
  states: {
    charging: { invoke: { src: fromPromise(async () => 7), onDone: 'paid' } },
    paid: { type: 'final' },
  },
});

const order = createMachine({
  id: 'order',
  context: { items: new Set(), socket: new AbortController() },
  initial: 'open',
  states: {
    open: {
      on: { add: { actions: assign({ items: ({ event }) => new Set([event.item]) }) } },
      after: { 1000: 'paying' },
    },
    paying: { invoke: { id: 'pay', src: payment, onDone: 'done' } },
    done: { type: 'final' },
  },
});

export async function orders() {
  const [first, second] = [createActor(order).start(), createActor(order).start()];
  first.send({ type: 'add', item: 'tea' });
  second.stop();
  await toPromise(first);
}

const holder = createMachine({
  id: 'holder',
  initial: 'waiting',
  states: {
    waiting: { on: { take: 'holding' } },
    holding: { on: { give: { target: 'waiting', actions: sendTo(({ event }) => event.to, { type: 'take' }) } } },
  },
});

/** One actor hands a lock to another. If it is careless, both have it within one callback. */
export function locks(isCareless) {
  const [first, second] = [createActor(holder).start(), createActor(holder).start()];
  first.send({ type: 'take' });
  setTimeout(() => {
    if (isCareless) second.send({ type: 'take' });
    first.send({ type: 'give', to: second });
  }, 1500);
  setInterval(() => {}, 1000);
}

class Charge {
  #secret = 1;
  constructor(order) {
    this.order = order;
  }
  get secret() {
    return this.#secret;
  }
}

const ledger = createMachine({
  id: 'ledger',
  context: () => ({ charged: Array.from({ length: 3000 }, (_, i) => new Charge(i)), byOrder: new Map([[1, 'paid']]) }),
  initial: 'open',
  states: { open: {} },
  on: {
    assign: { actions: assign({ charged: ({ context }) => [...context.charged, new Charge(2999)] }) },
    push: { actions: ({ context }) => context.charged.push(new Charge(2999)) },
    guard: { guard: ({ event }) => event.job.size > 0 },
  },
});

/** A ledger, to which something happens after a second: an event, or one of two things outside any step. */
export function charges(what) {
  const actor = createActor(ledger);
  actor.subscribe({ error() {} });
  const { charged } = actor.start().getSnapshot().context;
  setTimeout(() => {
    if (what === 'stop') actor.stop();
    else if (what === 'outside') charged.push(new Charge(2999));
    else actor.send({ type: what });
    // A claim that is only checked once a second would miss it.
    setTimeout(() => charged.splice(3000), 1);
  }, 1000);
  setInterval(() => {}, 60_000);
}
