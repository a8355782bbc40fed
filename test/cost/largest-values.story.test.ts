/**
 * Goal: no number in an object makes the cluster work in proportion to it, or keeps the object from being deleted.
 *
 * Method: the schema tables name every field that holds a number. Each is set to 1,000 and to its largest valid value
 * on a live object, and V8 counts how often each block of code runs for both.
 */

import { afterAll, expect, test } from 'vitest';
import { resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { playsAllCases, sample } from '../sample.ts';
import { callCounting, endCounting } from './counting-process.ts';
import { numericFieldsOf } from './numeric-fields.ts';
import type { playSample } from './play-sample.ts';
import { samples } from './samples.ts';

const played = new Set<string>();

afterAll(endCounting);

const names = sample(Object.keys(samples));

test.each(names)('%s costs no more with the largest values', async (name) => {
  const { fields, growth } = await callCounting<typeof playSample>('play-sample.ts', 'playSample', name);
  for (const field of fields) played.add(field);
  expect(fields).not.toEqual([]);
  expect(growth).toEqual([]);
});

/** The fields that no sample plays, by the reason. */
const unplayed: Readonly<Record<string, readonly string[]>> = {
  'admission fills it in from a class, whose field is played': ['PodSpec.overhead', 'PodSpec.priority'],
  'it is converted to a field that is played': [
    'Event.deprecatedCount',
    'HorizontalPodAutoscalerSpec.targetCPUUtilizationPercentage',
    'HorizontalPodAutoscalerStatus.currentCPUUtilizationPercentage',
  ],
  'it is only compared and added': [
    'CapacityRequestPolicyRange.min',
    'DeviceRequestAllocationResult.consumedCapacity',
    'ExemptPriorityLevelConfiguration.nominalConcurrencyShares',
  ],
  'no actor reads it': [
    'CertificateSigningRequestSpec.expirationSeconds',
    'ExemptPriorityLevelConfiguration.lendablePercent',
    'ValidatingAdmissionPolicyStatus.observedGeneration',
  ],
};

// It needs the runs of all objects.
if (playsAllCases())
  test('every field that holds a number is played, or left out for a reason', () => {
    const all = resourceKinds.flatMap(({ group, version, kind }) =>
      numericFieldsOf({ apiVersion: group === '' ? version : `${group}/${version}`, kind }).map(({ name }) => name),
    );
    const left = [...new Set(all)].filter((name) => !played.has(name));
    expect(left.sort()).toEqual(Object.values(unplayed).flat().sort());
  });
