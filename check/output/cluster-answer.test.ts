/** What the answer of a cluster's check puts first, and what shares a line. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import { reportOf } from '../cluster/cluster-report.ts';
import { findLostData } from '../cluster/data-losses.ts';
import {
  edited,
  factsOf,
  type Happenings,
  localDisk,
  type Objects,
  poolOf,
  web,
} from '../cluster/testing/made-up-runs.ts';
import { runningWorkload } from '../dump/testing/made-up-cluster.ts';
import type { ClusterRehearsal } from '../report/check-report.ts';
import { printClusterAnswer } from './cluster-answer.ts';

/** Returns the lines before the remedies. */
function answerOf(objects: Objects, happenings: Happenings = {}): string[] {
  const facts = factsOf(objects, happenings);
  const problems = [...facts.problems, ...findLostData(facts.runs[0], facts.pools)];
  const report = reportOf({ ...facts, problems }, { resolved: new Map(), failed: new Map() });
  const lines: string[] = [];
  const print = (line: string) => lines.push(line.trim().replace(/ +/g, ' '));
  printClusterAnswer(
    { print, width: 120, colours: pc.createColors(false) },
    report,
    report.rehearsal as ClusterRehearsal,
  );
  return lines.slice(0, lines.indexOf(''));
}

const local = web(['n1'], { disks: [localDisk] });

test('lost data comes first, one cause has one row, and add-ons have one line unless they block', () => {
  const own = ['cart', 'api'].map((name) => runningWorkload(name, ['n2']));
  const addOns = ['dns', 'metrics', 'tunnel'].map((name) =>
    runningWorkload(name, ['n2'], { namespace: 'kube-system' }),
  );
  const evictions = ['cart', 'api', 'dns', 'metrics'].map((of) => ({ of, to: 'n3' }));
  expect(answerOf([poolOf('gke'), ...addOns, ...own, local], { evictions, blocks: { tunnel: ['n2'] } })).toEqual([
    'Upgrading the 3 nodes of general loses the data of 1 workload, and stops at 1 of the nodes.',
    'data shop/web its local volume goes with the machine n1',
    'blocked kube-system/tunnel its budget needs 2 of 2 pods n2',
    'down shop/cart its only pod, for about 20 s n2',
    'Likewise shop/api.',
    'Affected add-ons of the cluster: kube-system/dns and kube-system/metrics.',
  ]);
});

test('an unknown provider is named first, and nothing is promised while a question is open', () => {
  expect(answerOf(local)).toEqual([
    expect.stringContaining('The provider is unknown'),
    'Upgrading the 3 nodes takes about 10 minutes at best. Whether it is safe depends on the questions below.',
  ]);
});

test('a node that Karpenter may not disrupt blocks the upgrade', () => {
  const nodes = edited(poolOf('karpenter'), 'n2', {
    'metadata.annotations': { 'karpenter.sh/do-not-disrupt': 'true' },
  });
  expect(answerOf([nodes, web()])).toEqual([
    'Upgrading the 3 nodes of general stops at 1 of them.',
    'blocked node/n2 it has karpenter.sh/do-not-disrupt n2',
  ]);
});
