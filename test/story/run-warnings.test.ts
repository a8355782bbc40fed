/** What a verdict alone would hide: workloads that never came up, clients that stay refused, and the logs of crashes. */

import { createColors } from 'picocolors';
import { describe, expect, test } from 'vitest';
import { junitOf } from '../../lab/runs/trial/junit.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { summarize } from '../../lab/runs/trial/summary.ts';
import { refusalMessage } from '../../protocol/rest/logged-refusal.ts';
import { deployment, play } from '../../story/assumptions/testing/small-app.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import { parseStory } from '../../story/parse-story.ts';
import { lastLinesOf } from '../../story/play/warnings/crash-logs.ts';
import { StuckClients } from '../../story/play/warnings/stuck-clients.ts';
import { consoleReporter } from '../../story/report/console-reporter.ts';

const script = (text: string) => ({ image: 'busybox', command: ['sh', '-c', text] });
const crashing = deployment('web', script('echo "no recipe"; exit 1'));
const textsOf = ({ warnings = [] }: RunOutcome) => warnings.map(({ text }) => text);

function print(outcome: RunOutcome): string[] {
  const lines: string[] = [];
  consoleReporter({ print: (line) => lines.push(line), width: 200, colours: createColors(false) }).end(outcome);
  return lines;
}

describe('a workload that never came up', () => {
  const images = [{ image: 'example.com/gone', failure: 'not-found' }];
  const pending = deployment('web', {}, { nodeSelector: { a: 'b' } });
  const waiting = { initContainers: [{ name: 'wait', ...script('sleep 999') }] };

  test.each<[string, object]>([
    ['container app exited with 1 soon after each start', crashing],
    ['container app exited with 1 soon after each start', deployment('web', script('sleep 3; exit 1'))],
    ['not scheduled (0/1 nodes are available', pending],
    ['the image was never pulled', deployment('web', { image: 'example.com/gone' })],
    ['stuck in Init:0/1', deployment('web', {}, waiting)],
    [
      'running, but never ready',
      deployment('web', { ...script('sleep 999'), readinessProbe: { tcpSocket: { port: 1 } } }),
    ],
    ['1 pod was wanted, but none was created (error looking up', deployment('web', {}, { serviceAccountName: 'x' })],
  ])('is named beside the verdict: %s', (reason, web) => {
    const outcome = play([web, deployment('other')], { end: '70s', cluster: { images } });
    expect(outcome.passed).toBe(true);
    expect(textsOf(outcome)).toEqual([
      expect.stringContaining(`Deployment/web never came up, so nothing about it was tested: ${reason}`),
    ]);
    expect(print(outcome).at(-1)).toMatch(/^PASSED {3}with 1 warning/);
  });

  test('is not one that has run until a fault kept it from starting again', () => {
    const story = [{ at: '20s', failPod: { pod: { matching: 'app=web' } } }];
    expect(textsOf(play([deployment('web', script('sleep 999'))], { story, end: '60s' }))).toEqual([]);
  });

  test.each<[boolean, object, object]>([
    [false, pending, { pods: { status: 'Pending' } }],
    [false, pending, { event: { reason: 'FailedScheduling' } }],
    [false, pending, { cel: "pods.exists(p, p.status.phase == 'Pending')" }],
    [false, crashing, { pods: { matching: 'app=web', restarts: '>= 1' } }],
    [false, crashing, { pods: { matching: 'app=web', status: 'Running', count: 0 }, within: '1m' }],
    [true, crashing, { pods: { status: 'Pending', count: 0 } }],
    [true, crashing, { pods: { matching: 'app=other', restarts: '>= 1', count: 0 } }],
    [
      true,
      crashing,
      { cel: "pods.all(p, p.metadata.labels.app != 'other' || p.status.containerStatuses[0].restartCount == 0)" },
    ],
  ])('has a warning: %s, if the story expects this (%#)', (isWarned, web, expectation) => {
    const outcome = play([web, deployment('other')], { end: '40s', expect: [expectation] });
    expect([outcome.passed, textsOf(outcome).length]).toEqual([true, Number(isWarned)]);
  });

  test('is not one that has served for a while, that a fault has killed, or that is new', () => {
    const story = [
      { when: { ready: 'all' }, crash: { pod: { matching: 'app=killed' } } },
      { at: '40s', apply: [deployment('new')] },
    ];
    const objects = [deployment('old', script('sleep 15; exit 1')), deployment('killed')];
    expect(textsOf(play(objects, { story, end: '40s' }))).toEqual([]);
  });

  test('is named once for a lab, also in JUnit', () => {
    const story = parseStory(JSON.stringify({ name: 'a', manifests: [crashing], end: '30s' }), {
      file: 'a',
      folder: '',
    });
    const trials = [1, 2].map((seed) => runTrial({ ...story, seed }));
    expect(summarize(trials).warnings?.map(({ name }) => name)).toEqual(['never-served']);
    expect(junitOf(story, trials)).toContain('Warning: Deployment/web never came up');
  });
});

describe('a client that is refused', () => {
  const kubectl = (text: string) => deployment('ops', { ...script(text), image: 'bitnami/kubectl' });
  const lister = kubectl('while true; do kubectl get secrets; sleep 5; done');
  const binding = {
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRoleBinding',
    metadata: { name: 'ops' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
  };

  test('by RBAC is named, unless a binding comes later', () => {
    expect(textsOf(play([lister], { end: '30s' }))).toEqual([
      expect.stringMatching(
        /^the service account default\/default .*RBAC does not allow it to list secrets \(\d times/,
      ),
    ]);
    expect(textsOf(play([lister], { story: [{ at: '20s', apply: [binding] }], end: '30s' }))).toEqual([]);
  });

  test('is not named if its description says that it may be', () => {
    const applies = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } }];
    const images = [{ image: 'example.com/ops', workload: { applies, mayBeRefused: true } }];
    expect(textsOf(play([deployment('ops')], { cluster: { images } }))).toEqual([]);
  });

  test('for a resource that does not exist is named', () => {
    const token = '$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)';
    const call = `curl -k -H "Authorization: Bearer ${token}" https://kubernetes.default/apis/a.io/v1/widgets`;
    expect(textsOf(play([kubectl(`while true; do ${call}; sleep 5; done`), binding], { end: '30s' }))).toEqual([
      expect.stringContaining('no such resource to list widgets.a.io'),
    ]);
  });

  test("is named if it is a user's add-on, whose errors are shown too", () => {
    const components = [{ name: 'watcher', token: 'watcher', on: 'control-plane' }] as const;
    const clients = new StuckClients([{ file: 'w.ts', sources: [], hash: '', names: ['watcher'], components }]);
    for (const component of ['watcher', 'controller-manager']) {
      const from = `c.master.${component}.0.informer.deployments`;
      const refusal = { from, verb: 'list', resource: 'deployments', isForbidden: false };
      clients.handleLog('c.master.apiserver.0', 'debug', refusalMessage, refusal, 5);
      clients.handleLog(`c.master.${component}.0`, 'error', 'no metrics', undefined, 6);
    }
    expect(clients.find().map(({ text }) => text)).toEqual([
      expect.stringMatching(/^the add-on watcher .* list deployments \(once; did you mean deployments.apps\?\)$/),
      'the add-on watcher logged errors: "no metrics"',
    ]);
  });
});

describe('the last lines of a crashed container', () => {
  test('are shown as text if the story fails', () => {
    const loud = deployment('web', script('printf "\\033[2Jno recipe\\n"; exit 1'));
    const lines = print(play([loud], { end: '30s', expect: [{ pods: { count: 2 } }] }));
    const heading = lines.findIndex((line) => /^The container app of pod\/web-.* exited with 1:$/.test(line));
    expect(lines[heading + 1]).toMatch(/^ {2}\| .*no recipe$/);
    expect(lines.join()).not.toContain('\u001b');
    expect(play([loud], { end: '30s' }).crashLogs).toBeUndefined();
  });

  test('begin with the reason of a panic', () => {
    const lines = ['started', 'panic: no recipe', ...Array(30).fill('main.go:1')].map((text) => ({ text }));
    expect(lastLinesOf(lines)[0]).toEqual({ text: 'panic: no recipe' });
  });
});
