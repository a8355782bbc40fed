/** Tests that a run names the plugins of CoreDNS that it leaves out, and does not pass if they could change an answer. */

import { expect, test } from 'vitest';
import { coreDnsManifests } from '../../cluster/manifests/core-dns.ts';
import { runTrial } from '../../lab/runs/trial/run-trial.ts';
import { deployment, service } from '../../story/assumptions/testing/small-app.ts';
import { parseStory } from '../../story/parse-story.ts';
import { verdictOf } from '../../story/verdict.ts';

const rewrite = 'rewrite name web.default.svc.cluster.local other.default.svc.cluster.local';
const traffic = [{ name: 'users', to: 'http://web/', rate: '1/s', from: '20s' }];

test.each([
  ['', traffic, 'passed', undefined],
  [rewrite, traffic, 'incomplete', 'rewrite'],
  [rewrite, [], 'passed', 'rewrite'],
  ['dnstap /tmp/dnstap.sock', traffic, 'passed', 'dnstap'],
])('a Corefile with "%s" and the traffic %j: %s', (line, flows, verdict, plugin) => {
  const dns = coreDnsManifests('cluster.local').map(({ object }) =>
    JSON.parse(JSON.stringify(object).replace('errors\\n', `errors\\n${line}\\n`)),
  );
  const manifests = [...dns, deployment('web'), service('web')];
  const story = { name: 'a', cluster: { nodes: 1 }, manifests, traffic: flows, end: '25s' };
  const outcome = runTrial(parseStory(JSON.stringify(story), { file: 'a.yaml', folder: '' }));
  expect(verdictOf(outcome), JSON.stringify(outcome.incomplete)).toBe(verdict);
  const listed = outcome.assumptions?.find(({ name }) => name === 'dns')?.text;
  expect(listed).toEqual(plugin && expect.stringContaining(plugin));
});
