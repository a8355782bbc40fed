/** The way virtual time passes while a user waits. */

import type { Engine } from '../../engine/engine.ts';

/** Lets `ms` pass, or less if `isOver` becomes true before. */
export type PassTime = (ms: number, isOver?: () => boolean) => void;

/** A command that takes time. It yields how many ms must pass before it goes on. */
export type Waits<Result> = Generator<number, Result, void>;

/** Runs a command to its end. */
export function finish<Result>(command: Waits<Result>, passTime: PassTime): Result {
  let step = command.next();
  for (; step.done !== true; step = command.next()) passTime(step.value);
  return step.value;
}

/** Returns a function that lets time pass by running the engine. */
export function passTimeOf(engine: Engine): PassTime {
  return (ms, isOver) => {
    if (isOver === undefined) engine.runFor(ms);
    else engine.runUntil(isOver, { withinMs: ms });
  };
}
