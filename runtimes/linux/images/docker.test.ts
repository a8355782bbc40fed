/** What Docker and Podman are asked for an image, and what their answers lead to. Both are pretended, and no process starts. */

import { syncBuiltinESMExports } from 'node:module';
import { afterEach, expect, test, vi } from 'vitest';
import { buildDockerImage, inspectDockerImage, readDockerImage } from './docker.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

type EngineState = 'has it' | 'can pull it' | 'cannot pull it' | 'is down';

/** Returns the commands that pull or build. An engine without a state is not installed. */
function pretend(engines: Record<string, EngineState>): string[] {
  const commands: string[] = [];
  const run = (engine: string, args: string[]) => {
    const line = args.join(' ');
    const print = (text: string) => ({ status: 0, stdout: `${text}\n` });
    const failure = { status: 1, stderr: 'a warning\nno daemon\n' };
    if (/^(pull|build) /.test(line)) commands.push(`${engine} ${line.replace(/ --platform \S+/, '')}`);
    if (engines[engine] === undefined) return { error: { code: 'ENOENT' } };
    if (engines[engine] === 'is down') return failure;
    if (args[0] === 'pull' && engines[engine] === 'can pull it') engines[engine] = 'has it';
    if (args[0] === 'version' || args[0] === 'build') return print('');
    if (engines[engine] !== 'has it') return failure;
    if (args[0] === 'pull' || line === 'image inspect --format {{.Id}} app:1') return print('sha256:ab');
    return line === 'image inspect --format {{json .Config}} sha256:ab' ? print(`{"User":"${engine}"}`) : failure;
  };
  vi.spyOn(process.getBuiltinModule('node:child_process'), 'spawnSync').mockImplementation(run as never);
  syncBuiltinESMExports();
  return commands;
}

test.each<[Record<string, EngineState>, string, string[]]>([
  [{ docker: 'has it', podman: 'has it' }, 'docker', []],
  [{ docker: 'can pull it', podman: 'has it' }, 'podman', []],
  [{ docker: 'can pull it' }, 'docker', ['docker pull docker.io/library/app:1']],
  [{ docker: 'is down', podman: 'can pull it' }, 'podman', ['podman pull docker.io/library/app:1']],
])('with %j, the image is that of %s', (engines, engine, expected) => {
  const commands = pretend({ ...engines });
  expect(inspectDockerImage('app:1')).toEqual({ User: engine });
  expect(commands).toEqual(expected);
});

test.each<[Record<string, EngineState>, string, string]>([
  [{}, 'app:1', 'needs Docker or Podman, and neither is installed'],
  [{ docker: 'is down' }, 'app:1', 'docker does not answer: no daemon'],
  [{ docker: 'cannot pull it' }, 'app:1', 'docker does not have this image, and could not pull it'],
  [{ docker: 'has it' }, 'app', 'needs the name of one image'],
  [{ docker: 'has it' }, 'app:*', 'needs the name of one image'],
])('with %j, %s is refused: %s', (engines, name, what) => {
  pretend(engines);
  expect(() => readDockerImage(name)).toThrow(what);
});

test.each<[EngineState, string]>([
  ['can pull it', ''],
  ['has it', ' --quiet'],
])('a build shows no value of an argument in its command, and is quiet the second time: %s', (docker, quiet) => {
  const commands = pretend({ docker });
  buildDockerImage('app:1', { context: '/src', dockerfile: { text: '' }, target: 'prod', args: { TOKEN: 'secret' } });
  expect(commands).toEqual([`docker build --tag app:1 --file - --target prod${quiet} --build-arg TOKEN /src`]);
});
