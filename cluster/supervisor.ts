/**
 * The supervisor that restarts crashed components: it stands in for systemd on each node, and for the kubelet's static
 * pods.
 */

import type { Engine } from '../engine/engine.ts';
import { externalActorKind } from '../engine/external-actor.ts';
import { keep } from '../engine/saved-state.ts';
import type { StopReason } from '../protocol/actor.ts';
import { hollowNodeKind } from '../protocol/hollow-nodes.ts';

/** The agents of a node that its systemd restarts; everything else is a pod. */
const nodeAgents: readonly string[] = ['kubelet', hollowNodeKind, 'container-runtime', 'network'];
/** As `RestartSec` in kubeadm's kubelet.service. */
const agentDelayMs = 10_000;
/**
 * Delay of the first restart of a container, in ms; then the kubelet's back-off (`initialBackOff`,
 * `MaxContainerBackOff`).
 */
const firstDelayMs = 1_000;
const backOffMs = 10_000;
const backOffMaxMs = 300_000;
/** A container that has run this long starts again without back-off: twice the longest back-off, as in the kubelet. */
const backOffResetMs = 2 * backOffMaxMs;

interface CrashRecord {
  readonly machine: string;
  crashes: number;
  startedMs: number;
}

/** Called for a component that has ended by itself: how it ended, and in how many ms it is restarted. */
export type OnCrash = (address: string, how: string, restartInMs: number) => void;

/** Which ends of processes a supervisor answers with a restart, and whom it tells. */
export interface Supervision {
  readonly needsRestart: (kind: string, reason: StopReason) => boolean;
  readonly onCrash?: OnCrash | undefined;
}

/**
 * Supervises the processes that the host has started. This is a part of the run's set-up, so a rerun has a supervisor
 * too. Returns a function that ends it.
 */
export function superviseProcesses(engine: Engine, name: string, { needsRestart, onCrash }: Supervision): () => void {
  const records = keep(engine, new Map<string, CrashRecord>());
  const lastingFaults = keep(engine, new Set<string>());
  const staysDown = (address: string) => lastingFaults.has(staysDownId(address));
  return engine.record({
    faultReported: (_what, _atMs, boundary) => {
      if (boundary?.is === 'begin') lastingFaults.add(boundary.id);
      else if (boundary !== undefined) lastingFaults.delete(boundary.id);
    },
    spawned: ({ address, kind, parent, machine }, atMs) => {
      if (parent !== '' || kind === externalActorKind) return;
      const record = records.get(address) ?? { machine, crashes: 0, startedMs: atMs };
      record.startedMs = atMs;
      records.set(address, record);
    },
    ended: ({ address, kind, reason, error }, atMs) => {
      const record = records.get(address);
      if (record === undefined || !needsRestart(kind, reason) || staysDown(address)) return;
      if (atMs - record.startedMs > backOffResetMs) record.crashes = 0;
      const delayMs = nodeAgents.includes(kind) ? agentDelayMs : delayAfter(record.crashes);
      record.crashes++;
      const description = reason === 'crashed' ? `has crashed${error === undefined ? '' : `: ${error}`}` : 'has ended';
      // A machine without power starts its processes when the power is back, which is not known here.
      if (engine.isUp(record.machine)) onCrash?.(address, description, delayMs);
      const restart = () => {
        // A machine that boots starts only those of its processes that have crashed.
        if (isOutOfMemory(kind, reason) && !engine.isUp(record.machine)) engine.after(firstDelayMs, name, restart);
        else restartIfDown(engine, address);
      };
      engine.after(delayMs, name, restart);
    },
  });
}

/** Returns the ID of a lasting fault during which a process is not restarted. A story decides that itself. */
export function staysDownId(address: string): string {
  return `down/${address}`;
}

/** Returns whether a process has crashed or ended by itself. As in the kubelet, one that was stopped stays down. */
export function hasFailed(_kind: string, reason: StopReason): boolean {
  return reason === 'crashed' || reason === 'done';
}

/** Returns whether the kernel has killed an API server for its memory. No fault does that, so none ends it either. */
export function isOutOfMemory(kind: string, reason: StopReason): boolean {
  return kind === 'kube-apiserver' && reason === 'done';
}

function delayAfter(crashes: number): number {
  return crashes === 0 ? firstDelayMs : Math.min(backOffMs * 2 ** (crashes - 1), backOffMaxMs);
}

/**
 * Restarts a process, unless it runs already or its machine is off. A machine starts all its processes when it boots.
 */
function restartIfDown(engine: Engine, address: string): void {
  const actor = engine.inspectActor(address);
  if (actor === undefined || actor.isAlive || !engine.isUp(actor.machine)) return;
  engine.restart(address);
}
