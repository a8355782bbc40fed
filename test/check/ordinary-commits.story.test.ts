/** Ordinary commits pass the built `troupe check --base`, and a strict check asks for a review of them. */

import { expect, onTestFinished, test } from 'vitest';
import { manifestOf, wellBuilt } from '../../check/testing/well-built-shop.ts';
import { claimSpec, type Edits, objectOf } from '../../check/update/testing/small-releases.ts';
import { withEdits } from '../../check/update/testing/small-updates.ts';
import { ShopRepository } from './shop-repository.ts';

/** With one pod, it has findings at every commit. */
const web = wellBuilt('web', 1);

/** Commits some versions, and leaves the last in the work tree. */
function historyOf(first: Edits, ...later: Edits[]) {
  const repository = new ShopRepository(withEdits(web, first));
  onTestFinished(() => repository.remove());
  for (const [i, edits] of later.entries()) {
    if (i > 0) repository.git('commit', '--all', '--message=next');
    repository.write(manifestOf(withEdits(web, edits)));
  }
  const check = (...words: string[]) =>
    repository.troupe('check', 'k8s', '--base=main', '--jobs=1', '--nodes=2', ...words);
  return { repository, check };
}

test('a new version of ingress-nginx passes, but with --strict only once images are accepted', () => {
  const version = (tag: string) => ({ 'container.image': `registry.k8s.io/ingress-nginx/controller:${tag}` });
  const { repository, check } = historyOf(version('v1.14.3'), version('v1.15.1'));
  expect(check()).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('\nNot simulated, please review: Deployment web image.\n'),
  });
  expect(check('--strict')).toMatchObject({ status: 3, stdout: expect.stringContaining('field/image: YOUR REASON') });
  repository.write('accept: { field/image: Tested in staging. }', 'troupe-app.yaml');
  expect(check('--strict').status).toBe(0);
});

const port = (nodePort: number) => ({ 'service/web.spec.ports.0.nodePort': nodePort });

test('the repair of an invalid base is compared with the last valid commit', () => {
  expect(historyOf({}, port(80), port(81), port(30_080)).check()).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('compared with the earlier commit'),
  });
});

test('such a repair does not hide that it deletes a claim of the invalid base', () => {
  const claim = objectOf('PersistentVolumeClaim', 'files', { spec: claimSpec() });
  expect(historyOf({}, { ...port(80), claim }, {}).check()).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('delete/default/persistentvolumeclaim/files'),
  });
});
