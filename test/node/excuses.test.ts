/** Which uncaught exceptions are no crash: the error of a server that a program awaits at its start, or of a faulty disk. */

import { afterAll, describe, expect, test } from 'vitest';
import { play } from '../../story/assumptions/testing/small-app.ts';
import { mainScript, NodePods, withVolume } from './pods.ts';

describe('after a server has refused it', () => {
  const pods = new NodePods(mainScript);
  afterAll(() => pods.release());
  let panics = 0;
  pods.cluster.engine.record({ reported: (_address, { type }) => type === 'program.panicked' && panics++ });

  test.each([
    ['refused', 'ECONNREFUSED', 0],
    ['unknownName', 'ENOTFOUND', 0],
    ['bothFamilies', 'ECONNREFUSED', 0],
    ['fetches', 'fetch failed', 0],
    ['hasCause', 'cannot start', 0],
    ['hasParent', 'DriverError', 0],
    ['quotes', 'Selection', 0],
    ['givesUp', 'max retries', 0],
    ['besideOptional', ':5432', 0],
    ['typeError', "reading 'connection'", 1],
    ['ownError', 'no customer', 1],
    ['lateTimeout', 'job timed out', 1],
    ['otherServer', ':6379', 1],
    ['lateServer', 'ECONNREFUSED', 1],
    ['forClient', 'ECONNREFUSED', 1],
  ])('the program %s ends with "%s", and has %i crashes', (name, words, count) => {
    panics = 0;
    const { code, log } = pods.run(['main.mjs', 'excuses', name]);
    expect([code, log.join('\n'), panics]).toEqual([1, expect.stringContaining(words), count]);
  });
});

describe('after a fault of the disk', () => {
  const [mounts, volumes] = withVolume('/data');
  const fill = (pod: string) => ({ fill: { pod }, for: '2s' });
  const decay = (pod: string) => ({ decay: { pod, damage: 'truncate', file: 'state' } });

  test.each([
    ['fullDisk', fill, 0],
    ['wrapsFullDisk', fill, 0],
    ['mistakeInHandler', fill, 1],
    ['errorAfterFullDisk', fill, 1],
    ['neverWrites', fill, 1],
    ['parses', decay, 0],
    ['checksLater', decay, 0],
    ['errorAfterDamage', decay, 1],
    ['mistakeWhilePolling', decay, 1],
    ['readsOther', decay, 1],
  ])('the exception of the program %s counts as a crash or not', (name, fault, count) => {
    const containers = [{ name: 'main', image: 'program', args: ['excuses', name], ...mounts }];
    const metadata = { name: 'app', labels: { app: 'app' } };
    const { passed, verdicts } = play([{ apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers, ...volumes } }], {
      cluster: { images: [{ image: 'program', workload: { node: mainScript } }] },
      story: [{ at: '12s', ...fault('app') }],
      end: '28s',
      expect: [{ panics: { count } }, { pods: { matching: 'app=app', restarts: 1, count: 1 } }],
    });
    expect(passed, JSON.stringify(verdicts)).toBe(true);
  });
});
