/** Tests which Services count as cut off by a change. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import { withField } from '../cluster/manifests/field-values.ts';
import { findLostServices } from './lost-services.ts';
import { readApplication } from './sources/read-application.ts';
import { shopOf } from './testing/small-shop.ts';
import { manifestOf, type ShopObjects, shop } from './testing/well-built-shop.ts';

const read = (objects: unknown) =>
  readApplication(['a.yaml'], { files: filesInMemory({ 'a.yaml': manifestOf(objects as ShopObjects) }) });
const base = read(shop);
const address = 'deployment/api.spec.template.spec.containers.0.env.0.value';

test.each<[Record<string, unknown>, string[]]>([
  // A wrong selector is a finding of its own.
  [{ 'service/stock.spec.selector.app': 'stok' }, []],
  [{ 'deployment/stock': null }, ['the Service stock no longer selects any pod']],
  [{ 'service/stock.metadata.name': 'store' }, ['the Service stock is gone, but api still has its address']],
  [{ 'service/stock.metadata.name': 'store', [address]: 'http://store' }, []],
  [{ 'deployment/stock': null, [address]: '' }, []],
  [{ 'deployment/stock': null, 'service/stock': null, [address]: '' }, []],
  [{ 'deployment/stock': null, 'service/stock': null }, ['the Service stock is gone, but api still has its address']],
  [{ 'service/stock': null, [address]: '' }, []],
  [{ 'deployment/stock': null, 'service/stock.spec': { type: 'ExternalName', externalName: 'example.com' } }, []],
])('after %j, the obstacles are %j', (fields, expected) => {
  const pathOf = (field: string) => field.split('.').map((step) => (step === '0' ? 0 : step));
  const head = read(
    Object.entries(fields).reduce<unknown>((all, [field, value]) => withField(all, pathOf(field), value), shop),
  );
  expect(head.mistakes).toEqual([]);
  expect(findLostServices(head, base).map(({ what }) => what)).toEqual(expected);
});

test.each([
  ['is deleted', [], ['the Service ui is gone, and clients have no other way to its pods']],
  ['has a successor', ['front'], []],
])('the Service by which clients enter %s', (_, successors, expected) => {
  const before = shopOf([{ name: 'ui' }, { name: 'cart' }]);
  const services = before.application.services.flatMap((one) =>
    one.name === 'ui' ? successors.map((name) => ({ ...one, name, object: { ...one.object, name } })) : one,
  );
  const manifests = before.manifests.filter(({ object }) => object.kind !== 'Service');
  const after = { manifests, application: { ...before.application, services } };
  expect(findLostServices(after, before).map(({ what }) => what)).toEqual(expected);
});
