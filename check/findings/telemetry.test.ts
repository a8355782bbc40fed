/** Telemetry is judged where there is nothing else, and never ranks above the product. */

import { expect, test } from 'vitest';
import { textOf, workload } from '../../story/application/testing/small-applications.ts';
import { reportOf } from '../output/testing/made-up-reports.ts';
import { joinReports } from '../report/joined-reports.ts';
import { read } from '../sources/testing/small-files.ts';
import { repairApplication } from '../start/repaired-application.ts';
import { bedOf, lossesOf, type MadeUpLosses } from '../testing/made-up-losses.ts';
import { judge } from './judge.ts';

const exposed = (name: string) => workload(name, { type: 'LoadBalancer' });
const inputOf = (...objects: object[][]) => read({ 'app.yaml': textOf(...objects) });

function reportFor(objects: object[][], given: MadeUpLosses) {
  const bed = bedOf(inputOf(...objects));
  const losses = { kind: lossesOf(bed, given), harsh: lossesOf(bed, given) };
  const rest = {
    pods: [],
    fixes: new Map(),
    abrupt: new Set<string>(),
    seed: 1,
    mistakes: [],
    flows: [],
    accepted: {},
  };
  return reportOf(judge({ bed, losses, ...rest }).findings);
}

test('a long outage of telemetry ranks below a short one of the product, also in another target', () => {
  const ofTelemetry = { 'rollout/grafana': 60, 'zone/grafana': 60 };
  const ofProduct = { 'zone/tickets': 2 };
  const byTarget = new Map([
    ['monitoring', reportFor([exposed('grafana')], ofTelemetry)],
    ['shop', reportFor([exposed('tickets')], ofProduct)],
  ]);
  expect(joinReports(byTarget)?.findings.map(({ key }) => key)).toEqual([
    'zone/tickets',
    'rollout/grafana',
    'zone/grafana',
  ]);
});

test('an agent is simulated only if it is alone', () => {
  const agent = workload('fluentd', { port: 0 });
  const simulated = (...objects: object[][]) => repairApplication(inputOf(...objects)).deployed.map(({ name }) => name);
  expect([simulated(agent), simulated(agent, exposed('tickets'))]).toEqual([['fluentd'], ['tickets']]);
});
