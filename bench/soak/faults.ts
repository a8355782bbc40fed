/** Carries out the plan of a soak: begins each fault when its time has come, and ends it. */

import { setTimeout as pause } from 'node:timers/promises';
import type { SoakHost } from './hosts.ts';
import { type FaultKind, faultKinds, type PlannedFault } from './plan.ts';

/** How a fault begins, and how it ends. */
interface FaultActions {
  begin(host: SoakHost, fault: PlannedFault): Promise<unknown> | undefined;
  end(host: SoakHost, fault: PlannedFault): Promise<unknown> | undefined;
}

const lostShare = 0.2;
const slowKbit = 1_000;

const startHost = async ({ nats, host }: SoakHost) => {
  nats?.start();
  host.start();
};
const power: FaultActions = {
  begin: ({ machine }) => machine.losePower(),
  end: (host) => host.machine.join().then(() => startHost(host)),
};

const actions: Record<FaultKind, FaultActions> = {
  kill: { begin: ({ host }) => host.end('SIGKILL'), end: startHost },
  freeze: { begin: async ({ host }) => host.signal('SIGSTOP'), end: async ({ host }) => host.signal('SIGCONT') },
  'kill-nats': { begin: ({ nats }) => nats?.end('SIGKILL'), end: startHost },
  'restart-nats': { begin: ({ nats }) => nats?.end('SIGTERM'), end: startHost },
  power,
  'power-all': power,
  cut: { begin: ({ machine }) => machine.cut(), end: ({ machine }) => machine.join() },
  deaf: { begin: ({ machine }) => machine.lose(1), end: ({ machine }) => machine.loseNothing(1) },
  lose: { begin: ({ machine }) => machine.lose(lostShare), end: ({ machine }) => machine.loseNothing(lostShare) },
  slow: { begin: ({ machine }) => machine.slow(slowKbit), end: ({ machine }) => machine.speedUp() },
  clock: {
    begin: async (host, { clockSeconds = 0 }) => host.setClock(clockSeconds),
    end: async (host) => host.setClock(0),
  },
};

/** A fault that was in force, by the clock of this process. */
export interface PastFault {
  readonly text: string;
  readonly begunMs: number;
  endedMs: number;
}

/** Carries out a plan, and returns when its last fault has ended. `print` gets a line for each begin and end. */
export async function carryOut(
  plan: readonly PlannedFault[],
  hosts: readonly SoakHost[],
  print: (line: string) => void,
): Promise<PastFault[]> {
  const startedMs = performance.now();
  const past: PastFault[] = [];
  const until = (seconds: number) => pause(Math.max(0, startedMs + seconds * 1000 - performance.now()));
  await Promise.all(
    plan.map(async (fault) => {
      const { kind, machine, at, seconds } = fault;
      const targets = hosts.filter((host) => machine === 'all' || host.machine.name === machine);
      const text = `${machine}: ${describeFault(fault)}`;
      await until(at);
      print(`${text}, for ${seconds} s`);
      const one = { text, begunMs: performance.now(), endedMs: Number.POSITIVE_INFINITY };
      past.push(one);
      await Promise.all(targets.map((host) => actions[kind].begin(host, fault)));
      await until(at + seconds);
      await Promise.all(targets.map((host) => actions[kind].end(host, fault)));
      one.endedMs = performance.now();
      print(`${text}: over`);
    }),
  );
  return past;
}

function describeFault({ kind, clockSeconds = 0 }: PlannedFault): string {
  if (kind !== 'clock') return faultKinds[kind];
  return `${faultKinds.clock} ${Math.abs(clockSeconds)} s ${clockSeconds > 0 ? 'ahead' : 'back'}`;
}
