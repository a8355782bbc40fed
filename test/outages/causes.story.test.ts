/**
 * Goal: `troupe trace why` names what has caused the lost requests of each outage and of each finding of `troupe check`.
 *
 * Method: the run is repeated without the named fault or change, and the largest group of failures must be gone.
 */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shippedOutages } from '../../lab/outages/shipped-outages.ts';
import { loadStory } from '../../lab/story/load-story.ts';
import type { FailureGroup } from '../../replay/requests/failed-requests.ts';
import { recordFailures } from '../../replay/requests/testing/recorded-failures.ts';
import { builtProgram } from '../built.ts';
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
function provenCause(file: string): string | undefined {
  const { failed, groups, prove } = recordFailures(loadStory([file]));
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

const played = sample('causes of outages', [...Object.keys(causes), 'examples/shop']);

for (const [name, cause] of Object.entries(causes).filter(([name]) => played.includes(name)))
  test(name, () => expect(provenCause(name)).toMatch(cause));

/** The causes in the stories of findings, by their scenarios. */
const causesOfScenarios: Readonly<Record<string, RegExp>> = {
  rollout: /^patch (deployments|statefulsets)\//,
  pod: /^(evict|delete) pods\//,
  drain: /^cordon nodes\//,
  node: /^power off /,
};

if (played.includes('examples/shop'))
  test('the findings of examples/shop', () => {
    const cwd = mkdtempSync(join(tmpdir(), 'troupe-causes-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const args = [join(builtProgram(), 'cli', 'main.js'), 'check', 'examples/shop/', '--json'];
    const { findings } = JSON.parse(spawnSync(process.execPath, args, { cwd, encoding: 'utf8' }).stdout) as {
      findings: { scenario: string; story: string }[];
    };
    // Lost data is no lost request.
    const losing = findings.filter(({ scenario }) => scenario !== 'data');
    expect(losing.length).toBeGreaterThan(2);
    for (const { scenario, story } of losing)
      expect(provenCause(join(cwd, story)), story).toMatch(causesOfScenarios[scenario] as RegExp);
  });
