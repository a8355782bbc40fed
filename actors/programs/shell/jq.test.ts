/** Tests of the simulated `jq`. */

import { expect, test } from 'vitest';
import { simulateCommand } from './testing/simulate-command.ts';

const pod = '{"name":"web","ports":[{"port":80},{"port":443}],"labels":{"app/name":"x"},"node":null}';
const surroundings = { env: {}, readFile: (path: string) => (path === '/pod.json' ? pod : undefined), answers: [] };
const jq = (...args: string[]) => simulateCommand(['jq', ...args, 'pod.json'], surroundings);

test.each([
  [['-r', '.name'], 'web\n'],
  [['.name'], '"web"\n'],
  [['-c', '.ports[1]'], '{"port":443}\n'],
  [['.ports[].port'], '80\n443\n'],
  [['.ports | length'], '2\n'],
  [['-c', 'keys'], '["labels","name","node","ports"]\n'],
  [['-r', '.labels["app/name"]'], 'x\n'],
  [['.node.name'], 'null\n'],
  [['-c', '.ports[0]', '--raw-output'], '{"port":80}\n'],
])('jq %j prints %j', (args, output) => {
  expect(jq(...args)).toMatchObject({ exitCode: 0, output });
});

test('fails as the real one does', () => {
  expect(jq('.name.first')).toMatchObject({ exitCode: 5, output: 'jq: error: Cannot index string with "first"\n' });
  expect(jq('-e', '.missing').exitCode).toBe(1);
  expect(
    simulateCommand(['jq', '.', 'f'], {
      ...surroundings,
      readFile: (path) => (path === '/f' ? 'Hostname: x' : undefined),
    }).exitCode,
  ).toBe(5);
  expect(jq('map(.x)').output).toContain('say what it answers with "commands"');
});
