/** A script of `package.json` has the commands, words and variables that npm and a shell would give it. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the shell expands them.

import { expect, test } from 'vitest';
import { commandsOf } from './script-commands.ts';

const others = { serve: 'B=2 node a', build: 'tsc', loop: 'npm run loop' };
const read = (start: string) => commandsOf({ ...others, start }, 'start', { PORT: '80' });

test.each<[string, string[][]]>([
  ['a 1 && b; c', [['a', '1'], ['b'], ['c']]],
  [`a 'b c' "d e" f\\ g`, [['a', 'b c', 'd e', 'f g']]],
  [`a $PORT "x\${PORT}" '$PORT' "\\$PORT"`, [['a', '80', 'x80', '$PORT', '$PORT']]],
  ['a ${UNSET:-1} ${PORT:-1}', [['a', '1', '80']]],
  ['exec npx a env B=1', [['a', 'env', 'B=1']]],
  ['a | pretty && b > log; c', [['a'], ['b'], ['c']]],
  ['PORT=1 a $PORT', [['a', '80']]],
  ['export PORT=1 && a $PORT', [['a', '1']]],
  ['npm run serve', [['node', 'a']]],
  ['yarn serve', [['node', 'a']]],
  ['npm run build', [['npm', 'run', 'build']]],
  ['npm run missing', [['npm', 'run', 'missing']]],
  ['npm run loop', [['npm', 'run', 'loop']]],
])('%s', (script, commands) => {
  expect(read(script).map(({ words, obstacle }) => obstacle ?? words)).toEqual(commands);
});

test.each<[string, object[]]>([
  ['A=1 B="x y" a && b', [{ A: '1', B: 'x y' }, {}]],
  ['export A=1; a; b', [{ A: '1' }, { A: '1' }]],
  ['cross-env A=1 B=1 npm run serve', [{ A: '1', B: '2' }]],
])('the variables of %s', (script, envs) => {
  expect(read(script).map(({ env }) => env)).toEqual(envs);
});

test.each([
  ['a $UNSET', '$UNSET'],
  ['a || b', '||'],
  ['a & b', '&'],
  ['npm run serve -- --port', '-- --port'],
  ['A=$UNSET npm run serve', 'A=$UNSET'],
])('%s needs a shell for %s', (script, obstacle) => {
  expect(read(script).map((one) => one.obstacle)).toEqual([obstacle]);
});

test('npm runs prestart first', () => {
  expect(commandsOf({ start: 'b', prestart: 'a' }, 'start', {}).map(({ words }) => words)).toEqual([['a'], ['b']]);
});
