/** What the instructions of a Dockerfile say about its image, as Docker's reference defines them. */

import { expect, test } from 'vitest';
import { type DockerfileStage, readStage } from './dockerfile.ts';

test.each<[string, object]>([
  ['CMD ["node", "$A"]', { Cmd: ['node', '$A'] }],
  ['CMD a\nCMD node \\\nmain.js', { Cmd: ['/bin/sh', '-c', 'node main.js'] }],
  ['ENTRYPOINT ["tini", "--"]', { Entrypoint: ['tini', '--'] }],
  ['ENTRYPOINT run', { Entrypoint: ['/bin/sh', '-c', 'run'] }],
  ['WORKDIR /srv\nWORKDIR "my app"', { WorkingDir: '/srv/my app' }],
  ['USER 1000:1000\nSTOPSIGNAL SIGINT', { User: '1000:1000', StopSignal: 'SIGINT' }],
  ['ENV P=81\nEXPOSE 80 53/udp\nEXPOSE $P', { ExposedPorts: { 80: {}, '53/udp': {}, 81: {} } }],
  ['VOLUME ["/a"]\nVOLUME b', { Volumes: { '/a': {}, '/b': {} } }],
  ['HEALTHCHECK NONE', { Healthcheck: { Test: ['NONE'] } }],
  ['HEALTHCHECK CMD ["a"]', { Healthcheck: { Test: ['CMD', 'a'], Interval: 0, Timeout: 0 } }],
  [
    'HEALTHCHECK --interval=5s --timeout=2s CMD a || b',
    { Healthcheck: { Test: ['CMD-SHELL', 'a || b'], Interval: 5e9, Timeout: 2e9 } },
  ],
])('%j', (lines, config) => {
  expect(readStage(`FROM node\n${lines}`, undefined, {})?.config).toEqual(config);
});

test.each<[string, Record<string, string>]>([
  ['FROM a\nENV A=1\nENV B=$A C=\'$A\' D="x y"', { A: '1', B: '1', C: '$A', D: 'x y' }],
  ['FROM a\nARG GIVEN=no\nARG OTHER=usual\nENV A=$GIVEN B=$OTHER', { A: 'given', B: 'usual' }],
  ['FROM a\nENV A=$GIVEN', { A: '' }],
  ['ARG V=1\nFROM a\nENV A=$V\nARG V\nENV B=$V', { A: '', B: '1' }],
  ['FROM a\nENV V=env\nARG V=arg\nENV A=$V', { V: 'env', A: 'env' }],
])('the variables of %j', (text, env) => {
  expect(readStage(text, undefined, { GIVEN: 'given' })?.env).toEqual(env);
});

const stages = `ARG V=26
FROM node:$V AS Base
WORKDIR /app
COPY package.json a.txt ./
FROM base AS build
ADD src lib
FROM alpine
COPY --from=1 /app /app
COPY --from=busybox /bin/sh /bin/
COPY . .`;
const base = ['package.json', 'a.txt'].map((source) => ({ source, target: '/app/' }));
const built = [...base, { source: 'src', target: '/app/lib' }];

test.each<[string | undefined, Partial<DockerfileStage>]>([
  ['base', { base: 'node:26', copies: base, earlierCopies: [] }],
  ['BUILD', { base: 'node:26', copies: built, config: { WorkingDir: '/app' } }],
  [undefined, { base: 'alpine', copies: [{ source: '.', target: '/' }], earlierCopies: built }],
])('the stage %s has what the stages below it have', (target, stage) => {
  expect(readStage(stages, target, {})).toMatchObject(stage);
});

test('an unknown target has no stage', () => {
  expect(readStage(stages, 'test', {})).toBeUndefined();
});
