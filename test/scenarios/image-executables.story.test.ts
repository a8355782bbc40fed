/**
 * Goal: the executables of a user's image run as the container's first process, and as commands beside it.
 *
 * Method: one program does what its first argument says, and writes its results to stderr, which the timeline shows.
 */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import type { World } from '../../cli/testing/world/world.ts';
import type { Pod } from '../../protocol/objects.ts';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-executables-')));
afterAll(() => rmSync(folder, { recursive: true }));

const source = `import { defineProgram } from 'troupe/actors';
export default defineProgram({
  initialState: () => ({}),
  onStart(p) {
    const [verb, ...rest] = p.args;
    if (verb === 'say') p.log([p.argv0, ...rest].join(' '), 'stderr');
    if (verb === 'env') p.print(p.env.A);
    if (verb === 'throw') throw new Error('broken');
    if (verb === 'skip') p.notSimulated('tool skip');
    if (verb === 'serve') p.listen(80);
    else if (verb === 'late') p.setTimer(2000, 0);
    else p.exit(verb === 'env' ? 3 : 0);
  },
  onTimer(p) { p.writeFile('/tmp/late', 'written'); p.exit(0) },
  onRequest(p, request) { p.respond(request, { body: p.args[1] }); if (request.headers.token) p.log('got ' + request.headers.token, 'stderr') },
});`;

const agnhost = 'registry.k8s.io/e2e-test-images/agnhost';
const script = (text: string) => ({ command: ['sh', '-c', text] });
const cases: [name: string, container: object, said: string][] = [
  ['defaults', {}, '/usr/bin/tool default'],
  ['args', { args: ['say', 'given'] }, '/usr/bin/tool given'],
  ['command', { command: ['tool', 'say'] }, 'tool'],
  ['output', script('export A=a; x=$(tool env); tool say $? $x'), 'tool 3 a'],
  ['waits', script('tool late; tool say $(cat /tmp/late)'), 'tool written'],
  ['killed', script('tool late & kill $!; sleep 3; tool say $(cat /tmp/late || echo none)'), 'tool none'],
  ['port-in-use', script('tool serve a & sleep 1; tool serve b; tool say $?'), 'tool 1'],
  [
    'probed',
    {
      args: ['serve'],
      startupProbe: { httpGet: { port: 80, httpHeaders: [{ name: 'Token', value: 'a' }] }, periodSeconds: 1 },
    },
    'got a',
  ],
  ['crash', script('tool throw 2>/dev/null; tool say $?'), 'tool 1'],
  ['server', script('tool serve hello & sleep 1; tool say $(wget -qO- localhost)'), 'tool hello'],
  [
    'restart',
    script('tool serve a & sleep 1; kill $!; tool serve b & sleep 1; tool say $(wget -qO- localhost)'),
    'tool b',
  ],
];
let world: World;

beforeAll(() => {
  const tool = join(folder, 'tool.ts');
  writeFileSync(tool, source);
  const workload = { executables: { '/usr/bin/tool': tool }, entrypoint: ['/usr/bin/tool'], cmd: ['say', 'default'] };
  world = cluster({
    nodes: 1,
    allowPanics: ['broken'],
    images: [
      { image: 'tool', workload },
      { image: `${agnhost}:own`, workload: { exitAfterMs: 1, exitCode: 9 } },
    ],
  });
  const others = [
    ['skip', { args: ['skip'] }],
    ['own', { image: `${agnhost}:own` }],
    ['missing', { image: `${agnhost}:2.63.0`, args: ['audit-proxy'] }],
  ] as const;
  world.apply(
    [...cases, ...others].map(([name, container]) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name },
      spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'tool', ...container }] },
    })),
  );
  world.runFor('20s');
});

test.each(cases)('%s', (name, _, said) => {
  const lines = world.timeline.filter(({ who, text }) => who === 'program' && text.startsWith(`${name}: `));
  expect(lines.at(-1)?.text).toBe(`${name}: ${said}`);
});

test("a user's description of agnhost wins", () => {
  expect(world.find<Pod>('pod/own')?.status?.containerStatuses?.[0]?.state?.terminated?.exitCode).toBe(9);
});

test('the run names what a program does not simulate, and assumes nothing else about its image', () => {
  const assumptions = JSON.stringify(world.assumptions);
  expect(assumptions).toContain('tool skip is not simulated');
  expect(assumptions).toContain('agnhost audit-proxy is not simulated');
  expect(assumptions).not.toContain('catalogue-images');
});
