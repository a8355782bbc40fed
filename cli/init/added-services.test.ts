/** The program of a `package.json` joins a Compose project as if it ran on the user's machine, after its migration. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { imageFolder, typeScriptModule } from '../../runtimes/node/image/places.ts';
import { formatServices, hostServicesOf } from './added-services.ts';

function servicesOf(scripts: object, files: Record<string, string>, composeFile = 'compose.yaml', taken = ['db']) {
  const at = temporaryTree({ 'package.json': JSON.stringify({ scripts }), ...files });
  return parse(formatServices(hostServicesOf(at(), at(composeFile), taken))).services;
}

test('paths begin at the Compose file, and Compose interpolates nothing', () => {
  const start = `A='$1' node --no-warnings a.js '$B'`;
  expect(servicesOf({ start }, { 'a.js': '', '.env': '' }, 'docker/compose.yaml')).toEqual({
    app: {
      image: 'node',
      working_dir: imageFolder,
      volumes: [{ type: 'bind', source: '..', target: imageFolder }],
      network_mode: 'host',
      env_file: '../.env',
      command: ['node', '--no-warnings', 'a.js', '$$B'],
      environment: { A: '$$1' },
    },
  });
});

test.each([
  ['tsx a.ts', ['node', `--require=${typeScriptModule}`, 'a.ts']],
  ['./run.sh', ['npm', 'start']],
])('the start script %s', (start, command) => {
  const { app } = servicesOf({ start }, { 'a.ts': '' });
  expect(app).toMatchObject({ command, volumes: [{ source: '.' }] });
  expect(Object.keys(app)).toEqual(['image', 'working_dir', 'volumes', 'network_mode', 'command']);
});

test('a package that starts nothing adds nothing', () => {
  expect(servicesOf({ migrate: 'a' }, {})).toBeNull();
});

test.each(['migrate', 'db:migrate', 'migration:run', 'migrations:up'])('the program waits for %s', (name) => {
  const scripts = { start: 'node a.js', 'migrate:down': 'a', [name]: 'a' };
  const services = servicesOf(scripts, { 'a.js': '' }, 'compose.yaml', ['app', 'migrate']);
  expect(Object.keys(services)).toEqual(['host-migrate', 'host-app']);
  expect(services['host-migrate'].command).toEqual(['npm', 'run', name]);
  expect(services['host-app'].depends_on).toEqual({ 'host-migrate': { condition: 'service_completed_successfully' } });
});
