/** Node.js speaks HTTP/1.1 to the API server, so no ping tells it that the server has gone silent. */

import { expect, onTestFinished, test } from 'vitest';
import { mainScript, NodePods } from './pods.ts';

/** Starts a pod for each list of arguments. Returns a function that tells how their watches have ended. */
function watching(...args: string[][]) {
  const pods = new NodePods(mainScript);
  onTestFinished(() => pods.release());
  const group = 'rbac.authorization.k8s.io';
  const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
  const roleRef = { apiGroup: group, kind: 'ClusterRole', name: 'view' };
  pods.create('RoleBinding', 'view', { roleRef, subjects }, `${group}/v1`);
  const names = args.map((own) => pods.start(['main.mjs', 'watches', 'watch', ...own]));
  const { engine } = pods.cluster;
  const endingsAfter = (ms: number) => {
    engine.runFor(ms);
    return names.map((name) => pods.cluster.logs(name).at(-1)?.replaceAll('"', ''));
  };
  expect(endingsAfter(15_000)).toEqual(args.map(() => 'status 200'));
  return { engine, endingsAfter };
}

test('a watch hangs after its server has lost power, unless a keep-alive meets the new kernel', () => {
  const { engine, endingsAfter } = watching([], ['120']);
  engine.powerOff('master-0');
  engine.runFor(100);
  engine.powerOn('master-0');
  expect(endingsAfter(80_000)).toEqual(['status 200', 'status 200']);
  expect(endingsAfter(120_000)).toEqual(['status 200', 'ECONNRESET']);
});

test('during a cut only keep-alives end a watch, and after it the server does', () => {
  const { engine, endingsAfter } = watching([], ['30']);
  const isOnLink = (...ends: string[]) => ['.container.main', '.apiserver'].every((part) => `${ends}`.includes(part));
  engine.intercept(({ from, to }) => (isOnLink(from, to) ? 'drop' : 'pass'));
  expect(endingsAfter(120_000)).toEqual(['status 200', 'ETIMEDOUT']);
  engine.healAll();
  expect(endingsAfter(10_000)).toEqual(['complete', 'ETIMEDOUT']);
});
