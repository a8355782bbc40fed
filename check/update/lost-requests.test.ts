/** When an update loses more requests than an ordinary rollout, and what is blamed for it. */

import { expect, test } from 'vitest';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { ScenarioResult } from '../report/check-report.ts';
import { findLostRequests } from './lost-requests.ts';
import { losing, resultOf, trialOf } from './testing/made-up-trials.ts';
import {
  callingApi,
  type Edits,
  narrowerService,
  newImage,
  noRefusals,
  objectOf,
  renamed,
  shortIdOf,
  updateOf,
  workload,
} from './testing/small-releases.ts';
import type { UpdateRun } from './update-player.ts';

interface Measured {
  readonly harsh: Partial<Trial>;
  /** By default as under the harsh guesses. */
  readonly kind?: Partial<Trial>;
  readonly usual?: readonly ScenarioResult[];
}

async function harmsOf(base: Edits, change: Edits, { harsh, kind = harsh, usual = [] }: Measured) {
  const player = updateOf(base, { ...base, ...change }, () => harsh);
  const run = (await player.update(noRefusals)) as UpdateRun;
  let kindRuns = 0;
  const harms = await findLostRequests(player, run, usual, async () => {
    kindRuns++;
    return { ...run, trial: trialOf(kind) };
  });
  expect(kindRuns).toBe(harms.length > 0 ? 1 : 0);
  return harms;
}

const replicas = (count: number) => ({ 'web.spec.replicas': count });
const usual = [
  resultOf('rollout/web', 4),
  resultOf('rollout/web', 1),
  resultOf('pod/web', 5),
  resultOf('rollout/api', 50),
];

test.each<[string, number, Edits, Edits, ScenarioResult[]]>([
  ['a rollout that usually loses nothing', 10, {}, newImage, []],
  ['a rollout that usually loses 4 seconds', 22, {}, newImage, usual],
  ['an unmeasured rollout of a pod that costs 5 seconds', 25, {}, newImage, [resultOf('pod/web', 5)]],
  ['the removal of two such pods', 40, replicas(3), replicas(1), usual],
  ['the addition of pods', 10, {}, replicas(3), usual],
  ['a known cause', 1, {}, narrowerService, []],
  ['a known cause beside a usual loss of 4 seconds', 6, {}, narrowerService, usual],
])('%s may lose %i seconds, and no more', async (_, seconds, base, change, usual) => {
  expect(await harmsOf(base, change, { harsh: losing({ web: seconds }), usual })).toHaveLength(0);
  expect(await harmsOf(base, change, { harsh: losing({ web: seconds + 0.2 }), usual })).toHaveLength(1);
});

test.each<[string, Record<string, number>, string[]]>([
  ['only the first Service of a chain is blamed', { web: 11, api: 60 }, ['deployment/web: web']],
  ['a Service is not blamed for what its caller loses', { web: 5, api: 25 }, []],
  ['it is blamed for what goes beyond that', { web: 5, api: 26 }, ['deployment/api: web,api']],
])('%s', async (_, seconds, blamed) => {
  const harms = await harmsOf(callingApi, newImage, { harsh: losing(seconds) });
  expect(harms.map(({ subject, chain }) => `${shortIdOf(subject)}: ${chain}`)).toEqual(blamed);
});

const during = (range: string) => `During this update, requests to web fail for ${range} seconds.`;

test.each<[string, Measured, object]>([
  ['equal losses give one figure', { harsh: losing({ web: 11.2 }, 95) }, { headline: during('12'), isLasting: false }],
  [
    'different losses give a range',
    { harsh: losing({ web: 20 }), kind: losing({ web: 100 }) },
    { headline: during('20 to 100'), isLasting: false },
  ],
  [
    'a loss in the last four seconds lasts',
    { harsh: losing({ web: 20 }, 96) },
    { headline: 'After this update, requests to web keep failing.', isLasting: true },
  ],
  [
    'a loss under the harsh guesses only is a question',
    { harsh: losing({ web: 20 }), kind: {} },
    {
      headline: during('0 to 20'),
      isLasting: false,
      question: 'Do the new pods take more than a few seconds to start?',
    },
  ],
])('%s', async (_, measured, said) => {
  const harms = await harmsOf({}, newImage, measured);
  expect(harms.map(({ headline, isLasting, question }) => ({ headline, isLasting, question }))).toEqual([said]);
});

test('a loss at a Service that nobody is known to call is a question', async () => {
  expect(await harmsOf(workload('api'), newImage, { harsh: losing({ api: 20 }) })).toMatchObject([
    { question: 'Do clients need api?' },
  ]);
});

const unknown = 'far more than a rollout loses';
const policy = (ingress: object[]) => ({
  policy: objectOf('NetworkPolicy', 'guard', {
    apiVersion: 'networking.k8s.io/v1',
    spec: { podSelector: {}, ingress },
  }),
});
const labels = { app: 'web', track: 'canary' };
const withCanary = {
  ...workload('canary'),
  'service/canary': null,
  'deployment/canary.spec.selector.matchLabels': labels,
  'deployment/canary.spec.template.metadata.labels': labels,
};
const withoutCanary = Object.fromEntries(Object.keys(withCanary).map((path) => [path, null]));
const newPort = { 'service/api.spec.ports.0.port': 81, 'container.env.0.value': 'http://api:81' };
const namedPort = { 'container.ports.0.name': 'http', 'service/web.spec.ports.0.targetPort': 'http' };
const headless = {
  ...callingApi,
  'service/api.spec.clusterIP': 'None',
  'service/api.spec.ports.0.port': 8080,
  'container.env.0.value': 'http://api:8080',
};

test.each<[string, Edits, Edits, string, string]>([
  ['a renamed workload', {}, renamed, 'web', 'Helm deletes the Deployment web while it still gets requests.'],
  ['a removed workload beside one that stays', withCanary, withoutCanary, 'web', unknown],
  [
    'a renamed workload beside one without pods',
    { ...withCanary, 'deployment/canary.spec.replicas': 0 },
    renamed,
    'web',
    'deletes the Deployment web',
  ],
  [
    'a Service that old pods still call',
    callingApi,
    { 'service/api': null, 'container.env': [] },
    'api',
    'deletes the Service api',
  ],
  [
    'a Service that new pods no longer call',
    callingApi,
    {
      'container.env.0.value': 'http://backend:80',
      backend: objectOf('Service', 'backend', {
        spec: { selector: { app: 'api' }, ports: [{ port: 80, targetPort: 8080 }] },
      }),
      'service/api.spec.selector.app': 'web',
    },
    'api',
    'selects app=web at once',
  ],
  [
    'a Service that goes with one of its workloads',
    {
      ...callingApi,
      ...withCanary,
      'deployment/canary.spec.selector.matchLabels.app': 'api',
      'deployment/canary.spec.template.metadata.labels.app': 'api',
    },
    { 'deployment/api': null, 'service/api': null, 'container.env': [] },
    'api',
    'deletes the Service api',
  ],
  ['a renamed entry', {}, { 'service/web.metadata.name': 'site' }, 'web', unknown],
  [
    'a renamed entry with a narrower selector',
    {},
    { 'service/web.metadata.name': 'site', ...narrowerService },
    'web',
    'selects app=web,tier=a at once',
  ],
  ['a selector that some old pods match', withCanary, { 'service/web.spec.selector.track': 'canary' }, 'web', unknown],
  [
    'a new port of a called Service',
    callingApi,
    newPort,
    'api',
    'loses port 80 at once, which the running pods of web still call',
  ],
  [
    'a further port',
    callingApi,
    {
      'service/api.spec.ports.0.name': 'http',
      'service/api.spec.ports.1': { name: 'admin', port: 81, targetPort: 8080 },
    },
    'api',
    unknown,
  ],
  ['a new port of a headless Service', headless, { 'service/api.spec.ports.0.port': 81 }, 'api', unknown],
  ['a new port of an entry', {}, { 'service/web.spec.ports.0.port': 81 }, 'web', unknown],
  [
    'a port name that some old pods lack',
    { ...withCanary, 'deployment/canary.spec.template.spec.containers.0.ports.0.name': 'http' },
    namedPort,
    'web',
    'The targetPort of the Service changes',
  ],
  [
    'a changed NetworkPolicy',
    policy([{}]),
    policy([{ from: [{ podSelector: {} }] }]),
    'web',
    'The new rules of the NetworkPolicy guard',
  ],
  ['a rollout under an unchanged NetworkPolicy', policy([{}]), newImage, 'web', unknown],
])('explains the loss from %s', async (_, base, change, service, cause) => {
  const harms = await harmsOf(base, change, { harsh: losing({ [service]: 20 }) });
  expect(harms.map(({ explanation }) => explanation)).toEqual([expect.stringContaining(cause)]);
});
