/** No fix is offered that a repair's guess has shaped. */

import { expect, test } from 'vitest';
import { remedies } from '../../story/application/remedies/remedies.ts';
import { judge } from '../findings/judge.ts';
import { TestBed } from '../setup/test-bed.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { lossesOf } from '../testing/made-up-losses.ts';
import { ingressTo, learntShopOf, type ShopPart } from '../testing/small-shop.ts';

/** Returns the finding on a rollout that a readiness probe has resolved. */
function rolloutWith({ set, ...part }: Partial<ShopPart>) {
  const shop = learntShopOf(
    [{ name: 'tickets', set: { 'container.readinessProbe': null, ...set }, ...part }],
    [ingressTo('tickets')],
  );
  const { written, seen, checked } = repairApplication(shop);
  const bed = new TestBed(checked, 'harsh');
  const changes = remedies.readiness.changesFor({
    workload: bed.workloads[0]!,
    deployed: checked,
    troubles: new Set(),
  });
  const resolved = new Set(['rollout'] as const);
  const fixes = new Map([
    ['tickets', { resolved, changes, forRollout: changes, isReplicaUseless: false, hasStray: false }],
  ]);
  const harsh = lossesOf(bed, { 'rollout/tickets': 9 });
  const rest = { pods: [], abrupt: new Set<string>(), seed: 1, accepted: {}, flows: checked.flows };
  const { findings } = judge({ bed, losses: { kind: harsh, harsh }, fixes, mistakes: seen, written, ...rest });
  return findings.find(({ scenario }) => scenario === 'rollout');
}

const target = (targetPort: unknown) => ({ service: { ports: [{ port: 80, targetPort }] } });

test.each<[string, Partial<ShopPart>]>([
  ['the Service leads to a port that is not declared', target(4000)],
  ['the Service leads to a name that no port has', target('web')],
])('a probe is withheld if %s', (_, part) => {
  const finding = rolloutWith(part);
  expect(finding?.fix).toBeUndefined();
  expect(finding?.advice).toContain('needs a readiness probe, which would rest on a guess');
});

test.each<[string, Partial<ShopPart>, number]>([
  ['nothing is wrong', {}, 8080],
  ['only the selector is wrong', { service: { selector: { app: 'other' } } }, 8080],
  ['no port is declared at all', { ...target(4000), set: { 'container.ports': null } }, 4000],
  ['a variable has the port', { ...target(4000), set: { 'container.env': [{ name: 'PORT', value: '4000' }] } }, 4000],
])('a probe is offered if %s', (_, part, port) => {
  expect(rolloutWith(part)?.fix?.changes).toMatchObject([{ value: { tcpSocket: { port } } }]);
});
