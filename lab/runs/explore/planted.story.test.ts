/**
 * Exploring finds planted bugs without any hint.
 *
 * That takes minutes, so only one is tried here. To try those whose description matches, run
 * `PLANTED=. npx vitest run lab/runs/explore/planted.story.test.ts --disable-console-intercept`. SEEDS=3 repeats
 * each three times.
 */

import { expect, test } from 'vitest';
import type { actorDefinitions } from '../../../cluster/components.ts';
import { clusterMutants } from '../../../story/invariants/cluster/testing/wrong-clusters.ts';
import { parseStory } from '../../../story/parse-story.ts';
import { runTrial } from '../trial/run-trial.ts';
import { type BaseStory, scriptOf } from './base-story.ts';
import { Explorer } from './explorer.ts';

const { PLANTED, SEEDS = '1' } = process.env;
const soonFound = '^the runtime ends the pause container first';
const sought = clusterMutants.filter(({ wrong }) => new RegExp(PLANTED ?? soonFound).test(wrong));
/** Maximum number of runs. */
const runsMax = 200;

const pods = (name: string, more = '') => `
        metadata: { labels: { app: ${name} } }
        spec:
          containers:
            - { name: ${name}, image: "example/${name}", ports: [{ containerPort: 80 }], resources: { requests: { cpu: 400m } }${more} }`;

const text = `
name: a small shop
explore: { aim: kubernetes }
cluster:
  nodes: [{ count: 2, capacity: { cpu: 2, memory: 4Gi } }]
  controlPlane: { kube-scheduler: 2 }
  images: [{ image: example/task, workload: { exitAfterMs: 2000 } }]
  settings:
    kube-apiserver: { default-not-ready-toleration-seconds: 20, default-unreachable-toleration-seconds: 20 }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - apiVersion: v1
    kind: ReplicationController
    metadata: { name: web }
    spec:
      replicas: 2
      selector: { app: web }
      template:${pods('web', ', readinessProbe: { httpGet: { path: /healthz, port: 80 }, periodSeconds: 5 }')}
  - apiVersion: apps/v1
    kind: Deployment
    metadata: { name: api }
    spec:
      replicas: 2
      selector: { matchLabels: { app: api } }
      template:${pods('api')}
  - apiVersion: batch/v1
    kind: Job
    metadata: { name: once }
    spec:
      template:
        spec: { restartPolicy: Never, containers: [{ name: main, image: "example/task" }] }
`;

/** A small base story: its components have something to do, with few resources. */
const shop: BaseStory = {
  file: 'shop.yaml',
  aim: 'kubernetes',
  preparedStory: parseStory(text, { file: 'shop.yaml', folder: '' }),
  expect: [
    { ready: 'all', within: '10m' },
    { answers: 'all', within: '10m' },
  ],
  faultless: [],
  leftOut: [],
  paths: [],
  ignored: [],
  dropped: [],
};

/** Explores until a run fails that passes in a correct cluster. Returns the number of that run. */
function runsUntilFound(cast: typeof actorDefinitions, seed: number): number | undefined {
  const explorer = new Explorer(shop.preparedStory, { seed });
  for (let run = 1; run <= runsMax; run++) {
    const draft = run === 1 ? { schedule: [], seed: 1 } : explorer.next();
    const script = scriptOf(shop, draft);
    const trial = runTrial(script, { definitions: cast, soughtFailure: '' });
    const [reason] = trial.reasons;
    if (reason !== undefined && reason.isOfStory !== true && runTrial(script, { soughtFailure: '' }).passed) return run;
  }
  return undefined;
}

test.each(sought)('exploring finds that $wrong', { timeout: 7_200_000 }, ({ wrong, cast }) => {
  const seeds = Array.from({ length: Number(SEEDS) }, (_, i) => i + 1);
  const runs = seeds.map((seed) => runsUntilFound(cast, seed));
  if (PLANTED === undefined) return expect(runs).not.toContain(undefined);
  console.log(`| ${wrong} | ${runs.map((run) => run ?? `> ${runsMax}`).join(', ')} |`);
});
