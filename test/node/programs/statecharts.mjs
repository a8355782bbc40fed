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
