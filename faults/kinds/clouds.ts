/** The faults of the cloud: it has no more machines, its API is slow or fails, or one of its zones is off. */

import type { CloudFail, CloudRecover, CloudTrouble } from '../../protocol/messages/cloud.ts';
import { messageContent } from '../actor-faults.ts';
import type { ActiveFault, FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { msOf } from '../field-formats.ts';
import type { ImpactCounter } from '../impact-counter.ts';
import { affectActors, affectMachines, matchProcesses } from '../match-targets.ts';

const internalError = 'Internal error. Please try again.';

export const cloudFaults = {
  soldOut: defineFault({
    says: 'Makes the cloud run out of capacity: in a zone, for a node group, or everywhere.',
    aim: 'the cloud',
    parameters: {},
    examples: ['sold-out --group workers --for 30m', 'sold-out zone-a --for 30m', 'sold-out --for 1h'],
    apply: (context, part) => troubleCloud(context, { ...part, is: 'sold out' }),
    describe: (_, part) => `sold out: ${part}`,
    endedBy: 'heal',
    impact: 'requests',
    measure: countRefusals,
  }),

  failCloud: defineFault({
    says: 'Makes the cloud API fail: no machine, disk or load balancer can be created or changed. Running machines are not affected.',
    aim: 'the cloud',
    parameters: {
      share: { format: 'share', says: 'The share of calls that fail; all by default.', example: '80%' },
      failure: {
        format: 'text',
        says: 'The error that calls return.',
        example: 'RequestLimitExceeded: Request limit exceeded.',
      },
      silent: { format: 'yes', says: 'Calls get no response.' },
    },
    exclusive: ['failure', 'silent', 'a call without a response has no error'],
    examples: [
      'fail-cloud --for 3h',
      "fail-cloud --share 80% --failure 'RequestLimitExceeded: Request limit exceeded.' --for 30m",
    ],
    apply: (context, part, { share = '100%', failure = internalError, silent }) =>
      troubleCloud(context, {
        ...part,
        is: 'failing',
        share: Number.parseFloat(share) / 100,
        ...(!silent && { message: failure }),
      }),
    describe: ({ share = 'all', silent }, part) =>
      `the cloud's API ${silent ? 'does not answer' : 'refuses'} ${share === 'all' ? share : `${share} of the`} calls: ${part}`,
    endedBy: 'heal',
    impact: 'requests',
    measure: countRefusals,
  }),

  slowCloud: defineFault({
    says: 'Slows the cloud API: creating machines and changing disks or load balancers takes longer.',
    aim: 'the cloud',
    parameters: { by: { format: 'span', says: 'How much longer.', isNeeded: true, example: '5m' } },
    examples: ['slow-cloud --by 5m --for 1h', 'slow-cloud zone-a --by 90s --for 30m'],
    apply: (context, part, { by }) => troubleCloud(context, { ...part, is: 'slow', delayMs: msOf(by) }),
    describe: ({ by }, part) => `the cloud's API is slower by ${by}: ${part}`,
    endedBy: 'heal',
    impact: 'actors',
  }),

  outage: defineFault({
    says: 'Takes a zone down: its machines lose power, and the cloud cannot create machines or attach disks there.',
    aim: 'zones',
    parameters: {},
    examples: ['outage zone-a --for 30m'],
    apply(context, { zone }, _, { id }) {
      const cloud = troubleCloud(context, { is: 'off', zone });
      const machines = affectMachines(context, { zone }, id, { isOff: true });
      const end = () => {
        cloud.end();
        machines.end();
      };
      return { ...machines, end };
    },
    describe: (_, zone) => `outage ${zone}`,
    endedBy: 'heal',
    impact: 'actors',
    missing: 'has no machine now',
  }),
};

/** Tells the cloud what is wrong with it. */
function troubleCloud(context: FaultContext, trouble: CloudTrouble): ActiveFault {
  const fault = {
    kind: 'cloud',
    begin: messageContent<CloudFail>('cloud.fail', trouble),
    end: messageContent<CloudRecover>('cloud.recover', undefined),
    isCumulative: true,
  } as const;
  return affectActors(context, { address: '>' }, fault);
}

/** Counts the orders and calls that fail. */
function countRefusals(context: FaultContext): ImpactCounter {
  const [address] = matchProcesses(context, { address: '>' }, { kind: 'cloud' });
  const countNow = () => (address === undefined ? 0 : Number(context.engine.read(address, 'refusals') ?? 0));
  const before = countNow();
  return { count: () => countNow() - before };
}
