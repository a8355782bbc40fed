/** The requests and commands of a story end as they would for curl and `kubectl exec`. */

import { expect, test } from 'vitest';
import { images, runWithTimeline, workload } from '../../testing/small-stories.ts';
import { type CallResult, describeResult } from './call-result.ts';

const [, service] = workload('web');
const shell = (name: string) => ({
  name,
  image: 'busybox',
  command: ['sleep', '1000'],
  env: [{ name: 'ME', value: name }],
});
const tools = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'tools', annotations: { 'kubectl.kubernetes.io/default-container': 'second' } },
  spec: { containers: [shell('first'), shell('second')] },
};

function play(...steps: object[]) {
  const empty = { ...service, metadata: { name: 'empty' }, spec: { selector: { app: 'none' }, ports: [{ port: 80 }] } };
  return runWithTimeline({
    cluster: { nodes: 1, images: images({ web: {} }) },
    manifests: [...workload('web'), empty, tools],
    story: [{ when: { ready: ['deploy/web', 'pod/tools'] } }, { after: '2s' }, ...steps],
  });
}

const exec = (script: string, more = {}) => ({ exec: { pod: 'tools', command: ['sh', '-c', script], ...more } });

test('each call has a number and one result, and an abort of a later number stops the story', () => {
  const { timeline, stop } = play(
    { request: { url: 'http://web/a?b=1', method: 'POST', body: 'hi' } },
    { request: { url: 'http://web/' } },
    { abort: 2 },
    { request: { url: 'http://empty/' } },
    { request: { url: 'http://nowhere/' } },
    exec('echo $ME'),
    exec('echo $ME >&2; exit 3', { container: 'first' }),
    exec('cat', { stdin: 'typed' }),
    exec('sleep 3', { timeout: '2s' }),
    exec('sleep 1', { timeout: '2s' }),
    { after: '1s', abort: 1 },
    { after: '3s', abort: 10 },
  );
  const linesOf = (number: number) =>
    [...timeline.matchAll(new RegExp(`(?:request|command) ${number}: (.*)`, 'g'))].map(([, text]) => text);
  expect(stop?.what).toContain('there is no request 10 yet');
  expect(Array.from({ length: 9 }, (_, i) => linesOf(i + 1))).toEqual([
    ['POST http://web/a?b=1', expect.stringMatching(/^200/)],
    ['GET http://web/', 'aborted'],
    ['GET http://empty/', 'connection refused'],
    ['GET http://nowhere/', 'the name has no address'],
    ["sh -c 'echo $ME' in tools", 'exit code 0, second'],
    ["sh -c 'echo $ME >&2; exit 3' in tools", 'exit code 3, first'],
    ['sh -c cat in tools', 'exit code 0, typed'],
    ["sh -c 'sleep 3' in tools", 'no answer before the timeout'],
    ["sh -c 'sleep 1' in tools", 'exit code 0'],
  ]);
});

const response = (content: string): CallResult => ({ is: 'response', status: 201, headers: {}, content });

test.each<[CallResult, boolean, string]>([
  [response(''), true, '201'],
  [response(' a\n  b\n'), true, '201, a b'],
  [response('é'), false, '201, 2 bytes'],
  [response('\0'), true, '201, 1 byte'],
  [response('a'.repeat(200)), true, `201, ${'a'.repeat(200)}`],
  [response('a'.repeat(201)), true, `201, ${'a'.repeat(200)}…`],
  [{ is: 'exit', exitCode: 1, stdout: 'a', stderr: 'b' }, true, 'exit code 1, ab'],
])('the words for a result: %#', (result, showsContent, text) => {
  expect(describeResult(result, showsContent)).toBe(text);
});
