/** Tests which assumptions a check states without `--all`. */

import { expect, test } from 'vitest';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import { bedOf } from '../testing/made-up-losses.ts';
import { shopOf } from '../testing/small-shop.ts';
import { findAssumptions } from './caveats.ts';

function decisiveWith(set: Record<string, unknown>): string[] {
  const shop = shopOf([{ name: 'ui', set }]);
  return findAssumptions(bedOf(shop), shop.application, {} as Trial, new Set()).decisive;
}

const onOtherPort = { 'container.readinessProbe.httpGet.port': 8081 };

test.each([
  onOtherPort,
  { 'container.livenessProbe': { tcpSocket: { port: 8081 } } },
  { 'container.startupProbe': { grpc: { port: 8081 } } },
  { ...onOtherPort, 'container.livenessProbe': { tcpSocket: { port: 8081 } } },
])('names the port of a probe that the pod does not declare: %j', (set) => {
  expect(decisiveWith(set)).toEqual(['Probes pass on ports that their pods do not declare: ui:8081.']);
});

test.each([
  ['on a declared port', {}],
  ['on a named port', { 'container.ports.0.name': 'http', 'container.readinessProbe.httpGet.port': 'http' }],
  [
    'with a command',
    { 'container.ports.0.containerPort': 9090, 'container.readinessProbe': { exec: { command: ['ok'] } } },
  ],
  ['of a container that declares no port', { 'container.ports': null }],
  [
    'on the port of a sidecar',
    { ...onOtherPort, 'pod.containers.1': { name: 'proxy', image: 'proxy:1', ports: [{ containerPort: 8081 }] } },
  ],
])('says nothing of a probe %s', (_, set) => {
  expect(decisiveWith(set)).toEqual([]);
});
