/** Generates scripts of socket calls and faults for the two ends of one connection. `socket-script/` plays them. */

import { streamOf } from '../../engine/statechart/testing/chart-test-run.ts';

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
      // A process that is killed with unread data ends its connections in order here, and resets them on Linux.
      add(side, 'drain');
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

export function formatStep({ atMs, who, what }: ScriptStep): string {
  return `${Math.round(atMs)}:${who}:${what}`;
}
