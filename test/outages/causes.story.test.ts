/**
 * Goal: `troupe trace why` names what has caused the lost requests of each outage and of each finding of `troupe check`.
 *
 * Method: the run is repeated without the named fault or change, and the largest group of failures must be gone.
 */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readApplication } from '../../check/sources/read-application.ts';
import { checkHere } from '../../check/testing/small-shop.ts';
import { shippedOutages } from '../../lab/runs/outages/shipped-outages.ts';
import type { FailureGroup } from '../../replay/why/failed-requests.ts';
import { recordFailures } from '../../replay/why/testing/recorded-failures.ts';
import { loadStory } from '../../story/load-story.ts';
import { parseStory } from '../../story/parse-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { sample } from '../sample.ts';

/** The causes, by each outage's story. */
const causes: Readonly<Record<string, RegExp>> = {
  'cordoned-ingress': /^cordon nodes\/old-1/,
  'cronjob-pile-up': /cronjobs\/export/,
  'dns-out-of-memory': /^hang .*reviews/,
  'dns-pod-gone': /^scale deployments\/coredns/,
  'empty-service': /^patch daemonsets\/linkerd/,
  'empty-template': /^delete deployments\/site/,
  'expired-certificate': /^cordon nodes\/node-1/,
  'greedy-job': /^power off pool-/,
  'images-always-pulled': /^leak /,
  'label-removed': /nodes\/control-/,
  'no-new-machines': /spot-1|sold out|machines/,
  priorities: /deployments\/second/,
  'replicas-reset': /deployments\/shop/,
  'rollout-race': /^patch deployments\/api/,
  'routes-deleted': /^flush the routes/,
  'slow-backend': /^hang .*reports/,
  'small-requests': /^patch deployments\/flags/,
  'telemetry-rollout': /daemonsets\/telemetry/,
  'two-versions': /^patch deployments\/jobs/,
  webhook: /^hang .*opa/,
};

/** Returns the cause that a rerun confirms for the largest group. If the trace shows one, it must be that one. */
function provenCause(story: PreparedStory): string | undefined {
  const { failed, groups, prove } = recordFailures(story);
  const largest = groups[0] as FailureGroup;
  const [proven] = prove(largest);
  const { cause } = largest;
  const shown = failed.events.find(({ kind, atMs }) => kind === cause?.kind && atMs === cause.atMs);
  if (cause !== undefined) expect(proven).toBe(shown?.what);
  return proven;
}

test('the outages with traffic are those of the table', () => {
  const names = shippedOutages().flatMap(({ name, file }) =>
    loadStory([file]).story.traffic === undefined ? [] : [name],
  );
  expect(names.sort()).toEqual(Object.keys(causes));
});

const played = sample([...Object.keys(causes), 'examples/shop']);

for (const [name, cause] of Object.entries(causes).filter(([name]) => played.includes(name)))
  test(name, () => expect(provenCause(loadStory([name]))).toMatch(cause));

/** The causes in the stories of findings, by their scenarios. */
const causesOfScenarios: Readonly<Record<string, RegExp>> = {
  rollout: /^patch (deployments|statefulsets)\//,
  pod: /^(evict|delete) pods\//,
  drain: /^(cordon nodes|evict pods)\//,
  node: /^power off /,
};

if (played.includes('examples/shop'))
  test('the findings of examples/shop', async () => {
    const { findings } = await checkHere({
      ...readApplication([join(packageFolder, 'examples', 'shop')]),
      triesFixes: false,
    });
    // Lost data is no lost request.
    const losing = findings.filter(({ scenario }) => scenario !== 'data');
    expect(losing.length).toBeGreaterThan(2);
    for (const { key, scenario, story = '' } of losing)
      expect(provenCause(parseStory(story, { file: 'finding.yaml', folder: '' })), key).toMatch(
        causesOfScenarios[scenario] as RegExp,
      );
  });
