/** Which exceptions count as a crash, if the program has a handler for them. */

import { expect, test } from 'vitest';
import { type ProcessEnds, watchCrashes } from './crashes.ts';

type Step = 'thrown' | 'handled' | 'rejected' | 'exit' | 'done' | 'done with 1' | number;

function crashesOf(steps: readonly Step[]): string[] {
  const crashes: string[] = [];
  let seconds = 0;
  let hasHandler = false;
  const own: ProcessEnds = {
    _fatalException: () => hasHandler || own.emit('exit', 1),
    emit: () => false,
    uptime: () => seconds,
  };
  watchCrashes((error) => crashes.push(String(error)), own);
  for (const [i, step] of steps.entries()) {
    hasHandler = step === 'handled';
    if (typeof step === 'number') seconds += step;
    else if (step === 'thrown' || step === 'handled') own._fatalException(new Error(`step ${i}`), false);
    else if (step === 'rejected') own.emit('unhandledRejection', new Error(`step ${i}`));
    else if (step === 'exit') own.emit('exit', 0);
    else for (const event of ['beforeExit', 'exit']) own.emit(event, step === 'done' ? 0 : 1);
  }
  return crashes;
}

test.each<[Step[], number[]]>([
  [['thrown'], [0]],
  [['exit'], []],
  [['handled'], []],
  [['handled', 'exit'], [0]],
  [['handled', 5, 'exit'], [0]],
  [['handled', 6, 'exit'], []],
  [['handled', 'done'], []],
  [['handled', 'done with 1'], [0]],
  [['handled', 'handled', 'exit'], [1]],
  [['handled', 6, 'thrown'], [2]],
  [['rejected', 'exit'], [0]],
  [['rejected', 'thrown'], [1]],
])('%j is a crash in the steps %j', (steps, crashed) => {
  expect(crashesOf(steps)).toEqual(crashed.map((i) => `Error: step ${i}`));
});
