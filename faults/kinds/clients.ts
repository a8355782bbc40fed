/** The faults of single clients of the API: they see the past, and their writes get no answer or an error. */

import { parseWriteSelector } from '../../protocol/kubernetes/client-requests.ts';
import { statusOf } from '../api-errors.ts';
import type { ClientFaults, WithheldWrite } from '../client-faults.ts';
import { type ActiveFault, activeFaultOn, type FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { affectPodClients } from '../pod-client-faults.ts';

const writeParameter = {
  format: 'clientWrite',
  says: 'The write: its verb, its object, and which occurrence.',
  isNeeded: true,
} as const;

export const clientFaults = {
  freeze: defineFault({
    says: "Freezes a client's view of one kind of object: its watches and its cached lists go stale.",
    aim: 'clients',
    parameters: {
      resource: { format: 'text', says: 'The kind.', isNeeded: true, example: 'deployments' },
      revision: { format: 'text', says: 'Freezes them at this resourceVersion instead of now.' },
      skip: {
        format: 'yes',
        says: 'Forces a relist when healed, so the client misses everything that came and went in between.',
      },
    },
    examples: [
      'freeze manager --resource deployments --for 30s',
      'freeze pods/app=operator --resource deployments --skip --for 30s',
    ],
    apply(context, client, { resource, revision, skip = false }, { id }) {
      const options = { isSkipped: skip, ...(revision && { revision: Number(revision) }) };
      if (typeof client !== 'string') return affectPodClients(context, client, id, { resource, ...options });
      const clients = clientFaultsOf(context, client);
      return activeFaultOn([client], clients.freeze(client, resource, options));
    },
    describe: ({ resource, revision }, client) =>
      `freeze ${resource} for ${client}${revision === undefined ? '' : ` at ${revision}`}`,
    heading: ({ resource, revision, skip }) =>
      `freeze ${resource}${revision === undefined ? '' : ` at ${revision}`}${skip ? ', with a relist,' : ''} for`,
    endedBy: 'heal',
    impact: 'requests',
  }),

  withhold: defineFault({
    says: "Applies a client's write, but withholds the response until the fault is healed or the client disconnects.",
    aim: 'clients',
    parameters: { write: { ...writeParameter, example: 'delete statefulsets/web #2' } },
    examples: ["withhold manager --write 'delete statefulsets/web #2' --for 1m"],
    apply: (context, client, { write }, { id }) =>
      typeof client === 'string'
        ? affectWrite(context, client, write, (selected) => clientFaultsOf(context, client).withhold(selected))
        : affectPodClients(context, client, id, { write, isCarriedOut: true }),
    describe: ({ write }, client) => `withhold the answer to "${write}" from ${client}`,
    endedBy: 'heal',
    impact: 'requests',
  }),

  failWrite: defineFault({
    says: 'Fails one write of a client with an error, without applying it.',
    aim: 'clients',
    parameters: {
      write: { ...writeParameter, example: 'update statefulsets/web #2' },
      error: { format: 'error', says: 'The HTTP status code of the response.', isNeeded: true },
      done: { format: 'yes', says: 'Applies the write anyway, as if only the response were lost.' },
    },
    examples: ["fail-write manager --write 'update statefulsets/web' --error 409 --for 1m"],
    apply: (context, client, { write, error, done = false }, { id }) =>
      typeof client === 'string'
        ? affectWrite(context, client, write, (selected) =>
            clientFaultsOf(context, client).failWrite({ ...selected, error, isCarriedOut: done }),
          )
        : affectPodClients(context, client, id, { write, error: statusOf(error), isCarriedOut: done }),
    describe: ({ write, error }, client) => `answer "${write}" of ${client} with ${error}`,
    heading: ({ write, error, done }) => `${done ? 'apply but ' : ''}answer "${write}" with ${error} for`,
    endedBy: 'heal',
    impact: 'requests',
  }),
};

/** Returns the faults of the gateway's clients. @throws FaultError where none serves the client */
function clientFaultsOf({ clientFaults, engine }: FaultContext, client: string): ClientFaults {
  clientFaults?.checkIsOutside(client, engine);
  if (clientFaults !== undefined) return clientFaults;
  throw new FaultError(
    'fault.client',
    'faults of a client outside the cluster need a live cluster',
    'start one with troupe up, or name a pod: pod/NAME',
  );
}

/** Begins a fault of one write. */
function affectWrite(
  { counter }: FaultContext,
  client: string,
  write: string,
  begin: (selected: WithheldWrite) => () => void,
): ActiveFault {
  const selector = parseWriteSelector(write);
  if (selector === undefined) throw new Error(`the write was not checked: ${write}`);
  let count = 0;
  const onDone = () => {
    count++;
  };
  const end = begin({ ...selector, client, onDone, counter });
  return { targets: [], affectedCount: () => count, end };
}
