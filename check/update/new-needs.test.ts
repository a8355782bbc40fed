/** What new pods need that neither commit has, and when that counts as a mistake. */

import { expect, test } from 'vitest';
import { findNewNeeds } from './new-needs.ts';
import { mention } from './release.ts';
import {
  configMap,
  type Edits,
  early,
  job,
  needingConfig,
  needingProvider,
  objectOf,
  readingKey,
  releaseOf,
  withCertificate,
  withConfig,
  withProvider,
} from './testing/small-releases.ts';

const needingSecret = (name: string) => ({ 'container.envFrom': [{ secretRef: { name } }] });

test.each<[string, Edits, Edits, Record<string, boolean>]>([
  ['an object of the head is no new need', {}, withConfig('a'), {}],
  ['nor is an object of the base', { config: configMap('a') }, needingConfig('a'), {}],
  ['nor is a hook', {}, withConfig('a', early), {}],
  ['nor is what the base needed too', needingConfig('a'), needingConfig('a'), {}],
  ['nor is the Secret of a Certificate', {}, { ...needingSecret('tls'), ...withCertificate('tls') }, {}],
  ['nor is the ConfigMap that every namespace has', {}, needingConfig('kube-root-ca.crt'), {}],
  ['a further ConfigMap may be in the cluster', {}, needingConfig('b'), { 'the ConfigMap b': false }],
  ['so may that of a new hook', {}, { hook: job('migrate', early, readingKey('A')) }, { 'the ConfigMap a': false }],
  [
    'so may one that replaces another from outside',
    needingConfig('a'),
    needingConfig('b'),
    { 'the ConfigMap b': false },
  ],
  [
    'so may one that replaces a Secret',
    { secret: objectOf('Secret', 'a'), ...needingSecret('a') },
    needingConfig('b'),
    { 'the ConfigMap b': false },
  ],
  ['so may a Secret that replaces a ConfigMap', withConfig('a'), needingSecret('b'), { 'the Secret b': false }],
  [
    'a ConfigMap that replaces one of the files is missing',
    withConfig('a'),
    needingConfig('b'),
    { 'the ConfigMap b': true },
  ],
  [
    'so is such a SecretProviderClass, which no controller creates',
    withProvider('a'),
    { ...needingProvider('b'), ...withCertificate('b') },
    { 'the SecretProviderClass b': true },
  ],
])('%s', (_, base, head, missing) => {
  const needs = findNewNeeds(releaseOf(base), releaseOf(head));
  expect(Object.fromEntries(needs.map((one) => [mention(one), one.isMissing]))).toEqual(missing);
});
