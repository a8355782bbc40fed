/**
 * The shipped experiments that find published Kubernetes bugs, with a component that still behaves as before the fix.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { reasonsOf } from '../lab/runs/trial/reasons.ts';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import { type OldBehaviourName, oldBehaviours } from '../protocol/old-behaviours.ts';
import { loadStory } from '../story/load-story.ts';

const root = join(import.meta.dirname, '..');
const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

/** For each old behaviour: its experiment, the component that is set to it, and the first failure it must cause. */
const expectedFailures: Readonly<
  Record<OldBehaviourName, readonly [experiment: string, component: string, reason: RegExp]>
> = {
  'kubernetes#24597': ['control-plane-cut-off', 'kube-controller-manager', /^no pod was evicted: 6 such Events$/],
  'kubernetes#48638': [
    'outages/dead-connections',
    'kubelet',
    /^nine out of ten pods get requests: Service shop has \d+ addresses$/,
  ],
  'kubernetes#50813': ['node-replaced', 'kube-scheduler', /^the third pod runs on the new node: /],
  'kubernetes#56261': [
    'missed-deletion',
    'kube-scheduler',
    /^every informer's cache .* has node-3, which does not exist$/,
  ],
  'kubernetes#59848': ['stale-api-server', 'kubelet', /^the old db-0 was not started again: 3 such Events$/],
  'kubernetes#65013': ['outages/cordoned-ingress', 'kube-controller-manager', /^clients do not notice/],
  'kubernetes#125467': ['outages/dns-pod-gone', 'kube-proxy', /^no event from clients is lost/],
  'kubernetes#125761': ['clock-jump', 'kube-scheduler', /^at most one leader acts: /],
};

test.each(Object.entries(expectedFailures))(
  '%s is found by its experiment',
  (name, [experiment, component, reason]) => {
    const file = join(root, 'experiments', `${experiment}.yaml`);
    // Elsewhere the traffic is only for people who watch, and costs half the time.
    const isAboutTraffic = reason.source.includes('clients');
    const set = [`cluster.settings.${component}.old-behaviours=${name}`, ...(isAboutTraffic ? [] : ['traffic=[]'])];
    const [first] = reasonsOf(runOnce(loadStory([file], { set }), silentReporter));
    expect(first?.what).toMatch(reason);
  },
);

test('docs/reference/old-behaviours.md lists all old behaviours, with their effects and the versions that fixed them', () => {
  const page = readFileSync(join(root, 'docs', 'reference', 'old-behaviours.md'), 'utf8');
  const cells = page.split('\n').map((line) => line.split('|').map((cell) => cell.trim()));
  const rows = cells
    .filter(([, name]) => name?.startsWith('[kubernetes#'))
    .map(([, name, ...rest]) => [name, ...rest.slice(0, 3)]);
  const expectedRows = Object.entries(oldBehaviours).map(([name, { components, does, mendedIn }]) => {
    const report = `https://github.com/kubernetes/kubernetes/issues/${name.split('#')[1]}`;
    return [`[${name}](${report})`, components.map((one) => `\`${one}\``).join(', '), does, mendedIn];
  });
  expect(rows).toEqual(expectedRows);
});
