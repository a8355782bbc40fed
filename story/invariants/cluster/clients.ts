/** The invariants of `workload.clients`. The clients check their history themselves, and report in their log. */

import { type Contradiction, clientLogs } from '../../../protocol/client-history.ts';
import { formatLength } from '../../../protocol/text/text-output.ts';
import type { Invariant } from './invariant.ts';

export const clientHistory: Invariant = {
  name: "the clients' history is consistent",
  checks: 'each read of a register, set or log, for linearizability; each item of a queue, for its delivery',
  watch({ keep }, { checked, violated }) {
    const seen = keep({ targets: new Set<unknown>(), isShared: false });
    return {
      logged(_address, message, fields = {}) {
        if (message === clientLogs.served) checked();
        if (message === clientLogs.started && seen.targets.size === seen.targets.add(fields.target).size) {
          seen.isShared = true;
          violated('it cannot be checked, since the clients have started twice: run one pod with restartPolicy: Never');
        }
        if (message !== clientLogs.contradicted || seen.isShared) return;
        const { anomaly, calls } = fields as unknown as Contradiction;
        violated(anomaly, calls);
      },
    };
  },
};

/** How far the clients of one container have come. Times are in ms since the epoch. */
interface ClientProgress {
  /** When they last began and ended to write and to read everything. */
  served?: { readonly fromMs: number; readonly untilMs: number };
  problem?: string;
}

/** Clients that are served log that every 3 s. */
const servedForMs = 5000;

export const clientsServed: Invariant = {
  name: 'in the end the clients are served',
  checks: 'a write that begins after the last fault is acknowledged, and everything can be read after it',
  watch({ keep, now, faultFreePeriods }, { checked }) {
    const progress = keep(new Map<string, ClientProgress>());
    const describe = ({ served, problem = 'no call has ended' }: ClientProgress) => {
      if (served === undefined) return `they were never served: ${problem}`;
      if (served.fromMs >= faultFreePeriods.lastFaultMs && now() - served.untilMs <= servedForMs) return undefined;
      return `they have not been served for ${formatLength(now() - served.untilMs)}: ${problem}`;
    };
    return {
      logged(address, message, fields = {}) {
        if (message === clientLogs.started) progress.set(address, {});
        else if (message === clientLogs.contradicted) progress.delete(address);
        else if (message === clientLogs.unserved)
          progress.set(address, { ...progress.get(address), problem: String(fields.problem) });
        else if (message === clientLogs.served)
          progress.set(address, { served: { fromMs: now() - Number(fields.lengthMs), untilMs: now() } });
      },
      ended({ address }) {
        const known = progress.get(address);
        if (known !== undefined) progress.set(address, { problem: 'their container has ended', ...known });
      },
      missing() {
        if (progress.size > 0) checked();
        return [...progress.values()].map(describe).find((what) => what !== undefined);
      },
    };
  },
};
