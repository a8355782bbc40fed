/** Upgrades in stories: what gets which version, in which order, and what changes with it. */

import { expect, test } from 'vitest';
import { upgrade } from '../../actions/upgrade.ts';
import { parseStory } from '../../parse-story.ts';
import { ClusterInvariants } from '../cluster-invariants.ts';
import { playStory } from '../play-story.ts';
import { silentReporter } from '../run-reporter.ts';
import { setUpRun } from '../set-up-run.ts';

/** A cluster with a node of the control plane and two others. */
const cluster = (version: string) => `
name: a
cluster:
  version: "${version}"
  controlPlane: { kube-apiserver: 2 }
  nodes:
    - count: 1
      prefix: control-
      labels: { node-role.kubernetes.io/control-plane: "" }
      taints: [{ key: node-role.kubernetes.io/control-plane, effect: NoSchedule }]
    - { count: 2 }
story:
  - when: { nodes: { status: Ready, count: 3 } }
`;

/** Plays steps. Returns what users and nodes did, and each table of nodes in one line. */
function play(text: string): string[] {
  const told: string[] = [];
  const outcome = playStory(parseStory(text, { file: 'a.yaml', folder: '' }), {
    begin: () => {},
    line: (line) => line.who === 'story' && told.push(line.text),
    table: ({ rows }) => told.push(rows.map(([name, , roles, , version]) => `${name} ${version} ${roles}`).join('; ')),
    end: () => {},
  });
  if (outcome.stop !== undefined) told.push(outcome.stop.what);
  return told;
}

const title = 'NAME VERSION ROLES';

test('upgrades everything as kubeadm does: the control plane with its labels, then node by node', () => {
  const steps = `
  - show: nodes
  - upgrade: { to: 1.24 }
  - show: nodes`;
  expect(play(cluster('1.23') + steps)).toEqual([
    `${title}; control-1 v1.23.0 control-plane,master; node-1 v1.23.0 <none>; node-2 v1.23.0 <none>`,
    'upgrade the cluster to 1.24',
    'kubeadm: kubectl label node/control-1 node-role.kubernetes.io/master-',
    'kubeadm: kubectl taint node control-1 node-role.kubernetes.io/control-plane:NoSchedule',
    ...['control-1', 'node-1', 'node-2'].flatMap((node) => [
      `kubectl drain ${node} --ignore-daemonsets --delete-emptydir-data`,
      `${node} is drained`,
      `${node}: kubelet and kube-proxy are 1.24 now`,
    ]),
    `${title}; control-1 v1.24.0 control-plane; node-1 v1.24.0 <none>; node-2 v1.24.0 <none>`,
  ]);
});

test('replaces nodes by new machines, which begin with the version', () => {
  const steps = `
  - upgrade: { component: kube-apiserver, to: "1.25" }
  - upgrade: { node: node-1, to: "1.25", replace: true }
  - show: nodes`;
  expect(play(cluster('1.24') + steps).slice(1)).toEqual([
    'upgrade node-1 to 1.25',
    'kubectl drain node-1 --ignore-daemonsets --delete-emptydir-data',
    'node-1 is drained',
    'node-3 with 1.25 in place of node-1',
    `${title}; control-1 v1.24.0 control-plane; node-2 v1.24.0 <none>; node-3 v1.25.0 <none>`,
  ]);
});

test('stops at what the version skew policy forbids, unless it is forced', () => {
  const steps = (rest: string) => `
  - upgrade: { component: kubelet, node: node-2, to: "1.25"${rest} }
  - show: nodes`;
  expect(play(cluster('1.24') + steps(''))).toEqual([
    'the version skew policy forbids the upgrade to 1.25: kubelet 1.25 of node-2 would be newer than kube-apiserver ' +
      '1.24 (add "force: true" to upgrade anyway)',
  ]);
  expect(play(cluster('1.24') + steps(', force: true'))).toEqual([
    'upgrade kubelet of node-2 to 1.25',
    `${title}; control-1 v1.24.0 control-plane; node-1 v1.24.0 <none>; node-2 v1.25.0 <none>`,
  ]);
});

test('gives components the defaults of their version, and keeps the settings of the user', () => {
  const graceOf = (settings: string) => {
    const text = `name: a\ncluster: { nodes: 1, version: "1.31"${settings} }\nstory: []`;
    const { stage } = setUpRun(parseStory(text, { file: 'a.yaml', folder: '' }), {
      begin: () => {},
      line: () => {},
      table: () => {},
      end: () => {},
    });
    const address = 'c.master.controller-manager.0';
    const grace = () =>
      (stage.engine.inputOf(address) as { config: Record<string, unknown> }).config['node-monitor-grace-period'];
    const before = grace();
    upgrade.perform(
      stage,
      { component: 'control-plane', to: '1.32' },
      { manifests: [], leftOut: [], pod: undefined, changes: undefined },
    );
    return [before, grace()];
  };
  expect(graceOf('')).toEqual([40_000, 50_000]);
  expect(graceOf(', settings: { kube-controller-manager: { node-monitor-grace-period: 40s } }')).toEqual([
    40_000, 40_000,
  ]);
});

test.each([
  ['{ to: "1.19" }', '"1.19" is not a known version'],
  ['{ to: 1.30 }', 'write it in quotes: "1.30"'],
  ['{ to: "1.24", component: kube-scheduler, node: node-1 }', 'kube-scheduler does not run on a node'],
  ['{ to: "1.24", component: kubelet, replica: 1 }', 'only applies to a control plane component'],
  ['{ to: "1.24", component: kubelet, replace: true }', 'only applies to whole nodes'],
  ['{ node: node-1 }', 'to'],
])('refuses %s', (step, message) => {
  expect(() => parseStory(`${cluster('1.23')}  - upgrade: ${step}`, { file: 'a.yaml', folder: '' })).toThrow(message);
});

test('later steps can name a replacement, and the recovery is checked without the old machine', () => {
  const triedIn = (steps: string) => {
    const text = `{ name: a, cluster: { nodes: [{ count: 1, names: [node-1] }] }, story: [${steps}] }`;
    const invariants = new ClusterInvariants();
    const outcome = invariants.addResults(
      playStory(parseStory(text, { file: 'a.yaml', folder: '' }), silentReporter, invariants),
    );
    expect(outcome.passed).toBe(true);
    return outcome.invariants?.tried ?? 0;
  };
  const replacing = '{ upgrade: { to: "1.36", node: node-1, replace: true } }, { cordon: node-2 }';
  expect(triedIn(replacing)).toBeGreaterThanOrEqual(triedIn('{ cordon: node-1 }'));
});
