/** A checked Secret loses its values, and keeps what decides how it is deployed. */

import { expect, test } from 'vitest';
import { readManifestText } from '../../cluster/manifests/manifests.ts';
import { withoutSecretValues } from './blank-secrets.ts';

function blanked(fields: object) {
  const text = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, ...fields });
  return readManifestText(text, { file: 'db.json' }).manifests.map(withoutSecretValues)[0]?.object;
}

test.each([
  ['password', ''],
  ['.dockerconfigjson', btoa('{}')],
  ['ssh-privatekey', btoa('{}')],
])('the key %s stays, with the value "%s"', (key, value) => {
  for (const field of ['data', 'stringData']) {
    const secret = blanked({ [field]: { [key]: 'hush' } });
    expect(secret).toMatchObject({ data: { [key]: value } });
    expect(JSON.stringify(secret)).not.toContain('hush');
  }
});

test.each([
  ['kubernetes.io/service-account.name', true],
  ['helm.sh/resource-policy', true],
  ['meta.helm.sh/release-name', true],
  ['argocd.argoproj.io/sync-wave', true],
  ['argocd.argoproj.io/hook', true],
  ['argocd.argoproj.io/sync-options', true],
  ['kustomize.toolkit.fluxcd.io/prune', true],
  ['kubectl.kubernetes.io/last-applied-configuration', false],
  ['kapp.k14s.io/original', false],
])('the annotation %s is kept: %s', (key, isKept) => {
  const annotations = { [key]: 'value' };
  expect(blanked({ metadata: { name: 'db', annotations } })?.metadata.annotations).toEqual(isKept ? annotations : {});
});

test('a ConfigMap keeps its values', () => {
  expect(blanked({ kind: 'ConfigMap', data: { pool: '7' } })).toMatchObject({ data: { pool: '7' } });
});
