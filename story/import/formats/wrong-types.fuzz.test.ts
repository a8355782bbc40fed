/** Records whose fields have other types than their tool writes are refused, or left out, with the reason. */

import { Packr } from 'msgpackr';
import { expect, test } from 'vitest';
import { InputError } from '../../../protocol/text/input-error.ts';
import { readRecording } from './formats.ts';

function read(from: string, content: string | Uint8Array) {
  const head = Buffer.from(content);
  async function* chunks() {
    yield head;
  }
  return readRecording({ path: 'a.log', head, chunks: chunks() }, from);
}

const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers: [{ name: 'c' }] } };
const time = '2026-01-02T03:04:05Z';
const line = (record: object) => JSON.stringify({ time, event: 'Add', resource: pod, ...record });

test.each([
  ['scheduler-simulator', 'a time that is a map', line({ time: { a: 1 } })],
  ['scheduler-simulator', 'a line that is no map', '5'],
  ['audit', 'a user with a list for a name', JSON.stringify({ auditID: 'a', user: { username: [] } })],
  ['audit', 'an entry of Google with a number for a name', JSON.stringify({ protoPayload: { resourceName: 5 } })],
  ['simkube', 'a trace that is nothing', new Packr().pack(null)],
  ['simkube', 'an event without a time', new Packr().pack({ version: 2, events: [null] })],
  ['kwok', 'a list of objects that is a map', '{"apiVersion":"v1","kind":"List","items":{}}'],
  ['kwok', 'a change of a list', 'apiVersion: action.kwok.x-k8s.io/v1alpha1\nkind: ResourcePatch\nresource: []\n'],
])('%s: %s', async (from, _, content) => {
  await expect(read(from, content)).rejects.toThrow(InputError);
});

test.each([
  ['containers that are a text', { ...pod, spec: { containers: 'nginx' } }, 'spec.containers'],
  ['labels that are a list', { ...pod, metadata: { name: 'a', labels: ['x'] } }, 'metadata.labels'],
  ['owners that are a number', { ...pod, metadata: { name: 'a', ownerReferences: 5 } }, 'metadata.ownerReferences'],
])('an object with %s is left out, with the name of the field', async (_, resource, field) => {
  const { versions, skipped } = await read('scheduler-simulator', line({ resource }));
  expect(versions).toEqual([]);
  expect(skipped.lines).toEqual([`1 Pod: because ${field} has the wrong type`]);
});

test('nulls count as fields that are not set', async () => {
  const resource = {
    ...pod,
    metadata: { name: 'a', labels: null },
    spec: { containers: [null, { name: 'c', env: null }] },
  };
  const { versions } = await read('scheduler-simulator', line({ resource }));
  expect(versions[0]?.object).toMatchObject({ metadata: { name: 'a' }, spec: { containers: [{ name: 'c' }] } });
});

test('nulls in what the control plane wrote count as fields that are not set, too', async () => {
  const status = { phase: 'Running', containerStatuses: [null] };
  const responseObject = { ...pod, metadata: { name: 'a', ownerReferences: [null] }, status };
  const event = {
    auditID: 'a',
    stage: 'ResponseComplete',
    stageTimestamp: time,
    verb: 'patch',
    user: { username: 'system:node:n1' },
    objectRef: { resource: 'pods', namespace: 'default', name: 'a', subresource: 'status' },
    responseObject,
  };
  const { podLifetimes } = await read('audit', JSON.stringify(event));
  expect(podLifetimes.recordedKinds).toEqual(new Set(['some']));
});
