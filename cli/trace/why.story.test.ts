/** What the commands print about failed requests: `trace why`, a failed story, and a lab. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { summarize } from '../../lab/runs/trial/summary.ts';
import { images, smallStory, workload } from '../../story/testing/small-stories.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-why-'));
const file = join(folder, 'story.yaml');
const trace = join(folder, 'run.troupe');
const output = captureOutput();
const traffic = [{ name: 'users', to: 'http://web/', rate: '4/s', client: 'python-requests', timeout: '1s' }];
const story = {
  cluster: { nodes: 1 },
  manifests: workload('web'),
  traffic,
  story: [{ at: '15s', hang: { pod: { matching: 'app=web' } }, for: '4s' }],
  end: '25s',
  expect: [{ traffic: { failed: 0 } }],
};
let printedByRun = '';

beforeAll(() => writeFileSync(file, JSON.stringify({ name: 'a test', ...story })));
afterAll(() => rmSync(folder, { recursive: true }));

async function why(...args: string[]): Promise<string> {
  if (printedByRun === '') {
    expect(await runTroupe(['run', file, '--quiet', '--record', trace])).toBe(1);
    printedByRun = output.out;
  }
  output.out = '';
  expect(await runTroupe(['trace', 'why', trace, ...args])).toBe(0);
  return output.out;
}

test('a failed story and its trace name the same cause', async () => {
  const cause = / failed .*, because of a fault from 0:15\.0 to 0:19\.0\s\(hang container app of\sweb-\S+\)\.\n/;
  expect(await why()).toMatch(cause);
  expect(printedByRun).toMatch(cause);
});

test('without a rerun, a trace in which no request has failed is not taken for a run that has passed', async () => {
  const other = join(folder, 'other.yaml');
  const otherTrace = join(folder, 'other.troupe');
  const claims = [{ log: { line: 'never printed' } }];
  writeFileSync(other, JSON.stringify({ name: 'a test', manifests: workload('web'), end: '10s', expect: claims }));
  expect(await runTroupe(['run', other, '--quiet', '--record', otherTrace])).toBe(1);
  await runTroupe(['trace', 'why', otherTrace, '--no-prove']);
  expect(output.out).toMatch(/The story's claims were not checked, so the run may have failed\.\n$/);
});

test('--prove says how many fail without the cause', async () => {
  expect((await why('--prove')).replace(/\s+/g, ' ')).toMatch(
    /without the fault at 0:15\.0, 0 requests fail instead of \d+\. /,
  );
});

test('one request is a table, a diagram or JSON', async () => {
  expect(await why('--request', '1')).toMatch(/^GET \/ from users to web, .*\nTIME +HOP +WHAT +MESSAGE\n/s);
  expect(await why('--request', '1', '--mermaid')).toMatch(/^sequenceDiagram\n {2}participant p0 as users\n/);
  expect(JSON.parse(await why('--request', '1', '--json'))).toMatchObject({ number: 1, cause: { atMs: 15_000 } });
  expect(await runTroupe(['trace', 'why', trace, '--request', '9999'])).toBe(2);
  expect(output.err).toMatch(/write a number from 1 to \d+/);
});

test('an object is explained at a time, and a wrong name gets the right ones', async () => {
  expect(await why('deploy/web', '--at', '17s')).toMatch(
    /^pod\/web-\S+ counts as ready at 0:17\.0, but does not serve, because of a fault .*\(hang\s/,
  );
  expect(await why('node/node-1')).toContain('Nothing was found wrong with node/node-1');
  expect(JSON.parse(await why('--slow', '--json')).answers[0].mechanism[0].text).toMatch(/ in web\.$/);
  expect(JSON.parse(await why('--json'))).toMatchObject({
    groups: [{ cause: { atMs: 15_000 } }],
    incidents: [{ mechanism: [{ code: 'hung' }] }],
  });
  expect(await runTroupe(['trace', 'why', trace, 'pod/web'])).toBe(2);
  expect(output.err).toMatch(/the trace has no pod\/web\n.*choose among pod\/web-/);
});

test('a lab tells the causes of one failed expectation apart', () => {
  const failing = { ...story, story: [], cluster: { nodes: 1, images: images({ web: { errorRate: 1 } }) } };
  const trials = [story, story, failing].map((fields, seed) => runTrial(smallStory({ ...fields, seed })));
  expect(summarize(trials).failures).toMatchObject([
    {
      seeds: [0, 1, 2],
      causes: [
        { what: expect.stringMatching(/^most failed requests waited for .*web/), seeds: [0, 1] },
        { what: 'most failed requests failed because web answered with HTTP 500', seeds: [2] },
      ],
    },
  ]);
});

/** Records the story with other steps. Returns a function that runs a command on its trace. */
async function recordWith(steps: readonly object[], more: object = {}) {
  const other = join(folder, 'other.yaml');
  const otherTrace = join(folder, 'other.troupe');
  writeFileSync(other, JSON.stringify({ name: 'a test', ...story, story: steps, expect: undefined, ...more }));
  expect(await runTroupe(['run', other, '--quiet', '--record', otherTrace]), output.err).toBe(0);
  return async (command: string, ...args: string[]) => {
    output.out = '';
    await runTroupe(['trace', command, otherTrace, ...args]);
    return output.out;
  };
}

const pod = { matching: 'app=web' };

test('a leak ends in the trace with each container that has it, and is still the cause of its end', async () => {
  const manifests = workload('web', { container: { resources: { limits: { memory: '128Mi' } } } });
  const leaks = ['10s', '20s'].map((at) => ({ at, leak: { pod, rate: '50Mi/s' } }));
  const read = await recordWith(leaks, { manifests });
  expect(await read('info')).toMatch(/^10\.000s +12\.\d+s +leak .*\n20\.000s +22\.\d+s +leak /m);
  expect(await read('why', '--no-prove')).toMatch(/because of a fault from 0:20\.0 to .* \(leak /);
});

test('a proof names the registry', async () => {
  const manifests = workload('web', { container: { lifecycle: { preStop: { sleep: { seconds: 4 } } } } });
  const read = await recordWith(
    [
      { at: '10s', registry: 'unavailable' },
      { at: '12s', delete: { pod } },
    ],
    { manifests },
  );
  expect(await read('why', '--prove')).toMatch(
    /at 0:10\.0 \(registry unavailable\).*Proven with two seeds: without the fault at 0:10\.0/s,
  );
});

test('a reboot ends the faults of what ran on the node, but no cut', async () => {
  const steps = [
    { at: '10s', hang: { pod } },
    { flushRoutes: 'node-1' },
    { cut: 'node-1' },
    { at: '12s', restart: 'node-1' },
  ];
  const read = await recordWith(steps, { end: '13s' });
  expect(await read('info')).toMatch(/ 12\.000s +hang .*\n.* 12\.000s +flush .*\n.* no end +cut /);
});

test('whatif names all that it leaves out, and --only chooses among it', async () => {
  const read = await recordWith([{ at: '10s', slow: { pod, by: '1ms' } }, { hang: { pod } }], { end: '14s' });
  const without = (...args: string[]) => read('whatif', '--at', '10s', '--without-fault', ...args);
  expect(await without()).toMatch(/^at 0:10\.0 {2}without slow .*; hang /);
  expect(await without('--only', 'hang')).toMatch(/^at 0:10\.0 {2}without hang [^;]*?\n.*^users +\d+ of \d+ +0 of /ms);
  expect(output.err).toContain('still in the run: slow ');
  await without('--only', 'leak');
  expect(output.err).toMatch(/matches no fault or change of that time\n.*one of these: slow /);
});
