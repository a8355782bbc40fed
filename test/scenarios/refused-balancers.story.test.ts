/** Load balancers are created and deleted only when the cloud agrees. */

import { expect, test } from 'vitest';
import { deployment, play, service } from '../../story/assumptions/testing/small-app.ts';

const manifests = [deployment('web'), service('old', { type: 'LoadBalancer' })];
const hasAddress = (name: string) =>
  `services.exists(s, s.metadata.name == "${name}" && has(s.status.loadBalancer.ingress))`;

test.each([
  { failCloud: 'everywhere' },
  { failCloud: { silent: true } },
  { slowCloud: { by: '50s' } },
  { cut: { from: 'kube-controller-manager', to: 'cloud' } },
])('with %j a new Service gets no address and a deleted one stays, until the fault ends', (fault) => {
  const outcome = play(manifests, {
    story: [
      { at: '10s', ...fault, for: '40s' },
      { at: '11s', apply: service('new', { type: 'LoadBalancer' }) },
      { at: '12s', delete: 'service/old' },
      { at: '45s', say: 'the fault still lasts' },
      { within: '1s', when: { cel: `${hasAddress('old')} && !${hasAddress('new')}` } },
    ],
    end: '150s',
    expect: [{ cel: `!${hasAddress('old')} && ${hasAddress('new')}` }],
  });
  expect(outcome.passed).toBe(true);
});
