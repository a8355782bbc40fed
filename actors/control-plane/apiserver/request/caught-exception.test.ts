/** An exception in one request ends this request, and the API server lives on. */

import { expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { TestApiServers } from '../testing/test-api-servers.ts';

// Regression: a CertificateSigningRequest without its request ended the process, for everybody.
it('answers a request that ends in an exception with an internal error', () => {
  const world = new TestApiServers(new Engine({ seed: 1, definitions: [etcd, apiserver] }));
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default' } };
  // No client can send this: the gateway refuses a request without an object.
  const refusal = world.expectRefusal('object.create', { resource: 'configmaps', namespace: 'default' });
  expect(refusal).toMatchObject({ code: 500, reason: 'InternalError' });
  expect(refusal.message).toMatch(
    /^Internal error occurred: the API server could not create this ConfigMap: Cannot read/,
  );
  expect(world.create('configmaps', map).metadata.name).toBe('a');
});
