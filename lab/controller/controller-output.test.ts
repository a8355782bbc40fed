/** Goal: what is kept of a controller's output tells why it has ended. */

import { expect, test } from 'vitest';
import { ControllerOutput } from './controller-output.ts';

const numbered = (word: string) => Array.from({ length: 40 }, (_, i) => `${word} ${i}`);

test('of a Go crash the head is kept, and otherwise the last lines', () => {
  const output = new ControllerOutput();
  output.add('stderr', `${numbered('line').join('\n')}\n`);
  expect(output.lines).toEqual(numbered('line').slice(-12));
  output.add('stderr', `panic: no such key\n\ngoroutine 1 [running]:\n${numbered('frame').join('\n')}\n`);
  expect(output.lines.slice(0, 3)).toEqual(['panic: no such key', 'goroutine 1 [running]:', 'frame 0']);
  expect(output.lines).toHaveLength(12);
});

test('a line that comes in parts is one line', () => {
  const output = new ControllerOutput();
  expect(output.add('stdout', 'one\nt')).toEqual(['one']);
  expect(output.add('stderr', 'error\n')).toEqual(['error']);
  expect(output.add('stdout', 'wo')).toEqual([]);
  expect(output.end()).toEqual(['two']);
  expect(output.lines).toEqual(['one', 'error', 'two']);
});
