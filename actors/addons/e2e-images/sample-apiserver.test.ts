/** `sample-apiserver` stores flunders. */

import { expect, test } from 'vitest';
import type { HttpRequest, HttpResponse, Process } from '../../programs/program.ts';
import { sampleApiserver } from './sample-apiserver.ts';

const state = sampleApiserver.initialState();

/** Returns the status and the object of the response to a request. */
function ask(method: string, path: string, object?: object) {
  const response: HttpResponse = {};
  const respond = (_: HttpRequest, given: HttpResponse) => Object.assign(response, given);
  const process = { state, respond, now: () => 0, random: () => 0.5, notSimulated() {} } as unknown as Process<
    typeof state
  >;
  const request = { method, path: `/apis/wardle.example.com/v1alpha1${path}`, body: JSON.stringify(object) };
  sampleApiserver.onRequest?.(process, request as HttpRequest);
  return { code: response.status, ...JSON.parse(response.body ?? '') };
}

test('creates, lists, replaces and deletes objects by namespace', () => {
  const flunders = '/namespaces/a/flunders';
  const { code, ...created } = ask('POST', flunders, { metadata: { name: 'x', labels: { k: 'v' } } });
  expect([code, created.kind, created.metadata.namespace]).toEqual([201, 'Flunder', 'a']);
  expect(ask('POST', flunders, created).reason).toBe('AlreadyExists');
  ask('POST', '/namespaces/b/flunders', { metadata: { name: 'x' } });
  const paths = ['/flunders', flunders, '/flunders?labelSelector=k=v', '/flunders?labelSelector=k=w', '/fischers'];
  expect(paths.map((path) => ask('GET', path).items.length)).toEqual([2, 1, 1, 0, 0]);
  expect([1, 2].map(() => ask('PUT', `${flunders}/x`, created).code)).toEqual([200, 409]);
  expect([1, 2].map(() => ask('DELETE', `${flunders}/x`).code)).toEqual([200, 404]);
  expect(ask('GET', `${flunders}?watch=true`).message).toContain('does not simulate watch');
});
