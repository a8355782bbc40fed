// A lease among replicas. Once a majority has granted it, a replica holds it for five seconds.
// It is an ordinary XState machine. It finds the others by their system IDs.

import { assign, setup } from 'xstate';

export interface LeaseInput {
  readonly address: string;
  readonly peers: readonly string[];
}

type LeaseEvent =
  { type: 'ask'; candidate: string; ballot: number } | { type: 'grant'; granter: string; ballot: number };

export interface LeaseContext extends LeaseInput {
  ballot: number;
  grants: string[];
  /** The time until which it may act as the holder. A paused process learns late that a timer has ended. */
  until: number;
}

const termMs = 5000;

export const lease = setup({
  types: {
    input: {} as LeaseInput,
    context: {} as LeaseContext,
    events: {} as LeaseEvent,
  },
  actions: {
    newBallot: assign({ ballot: () => Math.floor(Math.random() * 1e9), grants: [] }),
    startTerm: assign({ until: () => Date.now() + termMs }),
    askAll: ({ context: { address, peers, ballot }, system }) => {
      for (const one of [address, ...peers]) system.get(one).send({ type: 'ask', candidate: address, ballot });
    },
    grant: ({ context, event, system }) => {
      if (event.type !== 'ask') return;
      system.get(event.candidate).send({ type: 'grant', granter: context.address, ballot: event.ballot });
    },
    count: assign({
      grants: ({ context, event }) => (event.type === 'grant' ? [...context.grants, event.granter] : context.grants),
    }),
  },
  guards: {
    isForBallot: ({ context, event }) => event.ballot === context.ballot,
    hasMajority: ({ context }) => context.grants.length > (context.peers.length + 1) / 2,
  },
  delays: {
    term: termMs,
    restOfTerm: ({ context }) => context.until - Date.now(),
    backOff: () => 500 + Math.random() * 2000,
  },
}).createMachine({
  id: 'lease',
  context: ({ input: { address, peers } }) => ({ address, peers, ballot: 0, grants: [], until: 0 }),
  type: 'parallel',
  states: {
    granter: {
      // After a crash it does not know what it has promised, so it begins as if it had.
      initial: 'promised',
      states: {
        promised: { after: { term: 'free' } },
        free: { on: { ask: { target: 'promised', actions: 'grant' } } },
      },
    },
    candidate: {
      initial: 'waiting',
      states: {
        waiting: { after: { backOff: 'trying' } },
        trying: {
          entry: ['newBallot', 'askAll'],
          initial: 'asking',
          states: {
            asking: {
              on: { grant: { guard: 'isForBallot', actions: 'count' } },
              always: { guard: 'hasMajority', target: 'holding' },
              after: { 3000: '#lease.candidate.waiting' },
            },
            holding: { entry: 'startTerm', after: { restOfTerm: '#lease.candidate.waiting' } },
          },
        },
      },
    },
  },
});
