/** Which changes follow from a manifest and its schema. */

import { expect, test } from 'vitest';
import { schemaOf, schemaOfType } from '../../../protocol/kubernetes/schema/schema.ts';
import { fieldChangesOf } from './field-changes.ts';
import { otherValuesOf } from './other-values.ts';

function changesOf(...args: Parameters<typeof fieldChangesOf>): string[] {
  return fieldChangesOf(...args).map(({ names, value }) => `${names.join('.')}=${value}`);
}

test.each([
  [true, false, [false]],
  ['false', false, ['true']],
  [0, false, [1]],
  [1, false, [4, 0, 2]],
  ['50%', false, ['100%', '12%', '25%']],
  ['2m', false, ['8m0s', '30s', '4m0s', '1m0s']],
  ['500m', true, ['2', '125m', '1', '250m']],
  ['1Gi', true, ['4Gi', '256Mi', '2Gi', '512Mi']],
  ['web', false, []],
])('other values for %s', (value, isQuantity, others) => {
  expect(otherValuesOf(value, isQuantity).map((other) => other.value)).toEqual(others);
});

test('enums and switches are tried without being written, but not with their stored values', () => {
  const changes = changesOf(
    { schedule: '@daily' },
    { concurrencyPolicy: 'Allow', suspend: true },
    schemaOfType('CronJobSpec'),
  );
  expect(changes).toEqual(['concurrencyPolicy=Forbid', 'concurrencyPolicy=Replace', 'suspend=false']);
});

test('a program and its probe stay, while the numbers of the probe change', () => {
  const container = { name: 'app', image: 'web', command: ['serve'], livenessProbe: { tcpSocket: { port: 80 } } };
  const stored = { containers: [{ name: 'app', livenessProbe: { timeoutSeconds: 1 } }] };
  const changes = changesOf({ containers: [container], subdomain: 'web' }, stored, schemaOfType('PodSpec'));
  expect(changes.filter((one) => /=null|\.port=/.test(one))).toEqual(['subdomain=null']);
  expect(changes).toContain('containers.[app].livenessProbe.timeoutSeconds=4');
});

test('no value is derived from a Secret or a variable', () => {
  const secret = changesOf({ stringData: { pin: '1111' } }, undefined, schemaOf('v1', 'Secret'));
  const variable = changesOf({ name: 'PIN', value: '1111' }, undefined, schemaOfType('EnvVar'));
  expect([...secret, ...variable].join()).not.toMatch(/\d/);
});

test('a custom resource is changed by its values', () => {
  expect(changesOf({ spec: { strict: true } }, undefined, undefined)).toEqual([
    'spec.strict=null',
    'spec.strict=false',
  ]);
});
