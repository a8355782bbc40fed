/** The invariants of `workload.clients`. The checkers of their history are in `story/invariants/clients/`, and of outages in `service/`. */

import { clientLogs, shiftCalls } from '../../../protocol/client-history.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';

export const clientHistory: Invariant = {
  name: "the clients' history is consistent",
  checks: "reads, for linearizability; a queue's items, for their delivery; a watch's events, for order and gaps",
  watch({ clients }, { checked, violated }) {
    return {
      logged(address, message, fields) {
        if (message === clientLogs.started && clients.isShared)
          violated('it cannot be checked, since the clients have started twice: run one pod with restartPolicy: Never');
        if (message !== clientLogs.completed || clients.isShared) return;
        if (fields?.seen !== undefined) checked();
        const contradiction = clients.runs.get(address)?.history.contradiction;
        if (contradiction !== undefined)
          violated(contradiction.anomaly, shiftCalls(contradiction.calls, -Number(fields?.atMs)));
      },
    };
  },
};

/** It is judged after the run, when it is known how long each outage has lasted. */
export const serviceKept: Invariant = {
  name: 'healthy servers keep serving',
  checks: 'during the faults that the system tolerates, a write is acknowledged again within a bound',
  watch({ service, elapsed }, { checked }) {
    if (!service.hasClients) return {};
    return {
      wrote({ resource, now, before }) {
        if (resource === 'pods') service.pods.handlePod((now ?? before) as Pod, now === undefined, elapsed());
      },
      spawned: (actor) => service.pods.handleSpawned(actor, elapsed()),
      ended: (actor) => service.pods.handleEnded(actor, elapsed()),
      logged(address, message, fields = {}) {
        service.handleLog(address, message, fields, elapsed());
        if (message === clientLogs.prepared && service.hasPromise) checked();
      },
    };
  },
};

export const clientsServed: Invariant = {
  name: 'in the end the clients are served',
  checks: 'after the story, a write is acknowledged, and everything is read at each server that serves without faults',
  watch({ clients }, { checked }) {
    return {
      wrote({ resource, now }) {
        if (resource === 'pods' && now !== undefined) clients.handlePod(now.metadata.name);
      },
      missing() {
        if (clients.evidence !== undefined) checked();
        return clients.findUnserved();
      },
    };
  },
};

export const clientsTested: Invariant = {
  name: 'each kind of call succeeds',
  checks: 'the clients have started, and each call of their adapter has succeeded at least once',
  watch({ clients }, { checked }) {
    return {
      missing() {
        if (clients.evidence !== undefined) checked();
        // `clientsServed` already reports clients that are not served.
        return clients.findUnserved() === undefined ? clients.findUntested() : undefined;
      },
    };
  },
};
