/** Generates scripts of socket calls and faults for the two ends of one connection. Plays them in Troupe. */

import { join } from 'node:path';
import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import { streamOf } from '../../engine/statechart/testing/chart-test-run.ts';
import type { Pod } from '../../protocol/objects.ts';
import { beginFaultIn } from '../fault-words.ts';
import { start, startCluster } from './probe-cluster.ts';

/** The program that plays one end. */
export const folder = join(import.meta.dirname, 'socket-script');

type Side = 'client' | 'server';

/** A call of a side, or a fault, whose `what` is the side that it hits. */
export interface ScriptStep {
  readonly atMs: number;
  readonly who: Side | 'pause' | 'resume' | 'kill' | 'cut' | 'heal' | 'end';
  readonly what: string;
}

const stepCount = 14;
/** Steps are so far apart that a real machine keeps their order. */
const gapMs = 400;
/** Outlasts the short keep-alive and user timeout of a script. */
const timersMs = 3600;
const calls = [
  ...['write', 'write', 'write', 'write', 'read', 'read', 'read', 'read', 'drain', 'drain', 'flood', 'flood'],
  ...['keepAlive', 'userTimeout', 'dial'],
];
const endings = ['closeWrite', 'close', 'close', 'abort'];

/** Returns the script of a seed. No step comes at about the time of a timer, so that Linux always gives the same results. */
export function scriptOf(seed: number): ScriptStep[] {
  const random = streamOf(`socket script ${seed}`);
  const oneOf = <Item>(items: readonly Item[]) => items[Math.floor(random.next() * items.length)] as Item;
  const steps: ScriptStep[] = [];
  let alive: Side[] = ['client', 'server'];
  let paused: Side | undefined;
  let cutAtMs: number | undefined;
  let hasTimers = false;
  let atMs = 0;
  const add = (who: ScriptStep['who'], what: string, thenMs = gapMs) => {
    steps.push({ atMs, who, what });
    atMs += thenMs;
  };
  while (steps.length < stepCount) {
    const side = oneOf(alive.filter((one) => one !== paused));
    const draw = random.next();
    if (paused !== undefined && (draw < 0.25 || side === undefined)) {
      add('resume', paused);
      paused = undefined;
    } else if (cutAtMs !== undefined && draw > 0.75) {
      // Lost packets are sent again after at most as long as the cut has lasted.
      add('heal', 'both', Math.max(timersMs, 1.2 * (atMs - cutAtMs)));
      cutAtMs = undefined;
    } else if (draw < 0.08) {
      paused = side;
      add('pause', side);
    } else if (draw > 0.92) {
      cutAtMs = atMs;
      add('cut', 'both', hasTimers ? timersMs : gapMs);
    } else if (draw > 0.88 && alive.length === 2) {
      alive = alive.filter((one) => one !== side);
      add('kill', side);
    } else {
      const call = random.next() < 0.1 ? oneOf(endings) : oneOf(calls);
      const setsTimer = call === 'keepAlive' || call === 'userTimeout';
      // The pod of a killed server loses its address.
      if (call === 'dial' && (side === 'server' || !alive.includes('server'))) continue;
      hasTimers ||= setsTimer;
      const mayTimeOut = setsTimer || call === 'flood' || (cutAtMs !== undefined && call !== 'read');
      add(side, call, hasTimers && mayTimeOut ? timersMs : gapMs);
    }
  }
  add('end', 'both');
  return steps;
}

/** Returns a script in which the client reads after the server has made these calls and was killed. */
function killAfter(...calls: string[]): ScriptStep[] {
  const steps: Omit<ScriptStep, 'atMs'>[] = [
    ...calls.map((what) => ({ who: 'server', what }) as const),
    { who: 'kill', what: 'server' },
    { who: 'client', what: 'read' },
    { who: 'end', what: 'both' },
  ];
  return steps.map((step, i) => ({ ...step, atMs: i * gapMs }));
}

/** Scripts for what no seed draws. */
export const writtenScripts = {
  'a kill': killAfter(),
  'a kill after SetLinger(0)': killAfter('noLinger'),
};

export function formatStep({ atMs, who, what }: ScriptStep): string {
  return `${Math.round(atMs)}:${who}:${what}`;
}

export function inOrder(lines: readonly string[]): string[] {
  return lines.filter((line) => line !== '').sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10));
}

/** Returns the results of the calls. `faults` are in force from the first step on. */
export function playInTroupe(
  programs: BuiltInProgram[],
  script: readonly ScriptStep[],
  faults: readonly string[] = [],
): string[] {
  const cluster = startCluster({ programs });
  const startMs = Math.round(cluster.engine.now()) + 30_000;
  const startSide = (side: string, host: string) =>
    start(cluster, [side, host, String(startMs), ...script.map(formatStep)]);
  startSide('server', 'any');
  cluster.until('the server is Ready', () => cluster.readyPods().length === 1);
  startSide('client', cluster.get<Pod>('pods', 'server').status?.podIP ?? '');
  const lastLogs = new Map<string, string[]>();
  const lasting = new Map<string, { end(): void }>();
  cluster.advance(startMs - 1000 - cluster.engine.now());
  for (const fault of faults) beginFaultIn(cluster, fault);
  for (const { atMs, who, what } of script) {
    cluster.advance(startMs + atMs - cluster.engine.now());
    if (who === 'pause') lasting.set('pause', beginFaultIn(cluster, `pause pod/${what} --for 1h`));
    else if (who === 'cut') lasting.set('cut', beginFaultIn(cluster, 'cut pod/client pod/server'));
    else if (who === 'resume') lasting.get('pause')?.end();
    else if (who === 'heal') lasting.get('cut')?.end();
    else if (who === 'kill') {
      lastLogs.set(what, cluster.logs(what));
      beginFaultIn(cluster, `crash pod/${what}`);
    }
  }
  lasting.get('pause')?.end();
  return inOrder(['client', 'server'].flatMap((side) => lastLogs.get(side) ?? cluster.logs(side)));
}
