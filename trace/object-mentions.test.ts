/**
 * Tests which messages concern an API object: those that contain it, request it, or name it in any way that components
 * use.
 */

import { describe, expect, test } from 'vitest';
import { findByAnyName, type ResourceKind } from '../protocol/kubernetes/resources.ts';
import { ObjectMentions } from './object-mentions.ts';

const kindOf = (word: string) => findByAnyName(word) as ResourceKind;
const web = { kind: 'Pod', apiVersion: 'v1', metadata: { name: 'web', namespace: 'default' } };
const isAbout = (body: unknown, sought: Partial<ConstructorParameters<typeof ObjectMentions>[0]> = {}) =>
  new ObjectMentions({ kind: kindOf('pod'), namespace: 'default', name: 'web', ...sought }).isIn(body);

describe('a message concerns the pod default/web when it', () => {
  test.each<[string, unknown]>([
    ['contains it', { object: web }],
    ['contains it in a list', { items: [{ ...web, metadata: { name: 'db' } }, web] }],
    ['requests it', { resource: 'pods', namespace: 'default', name: 'web' }],
    ['watches only this pod', { resource: 'pods', namespace: 'default', fieldSelector: 'metadata.name=web' }],
    ['stores it', { success: [{ op: 'put', key: '/registry/pods/default/web' }] }],
    ['contains an Event about it', { object: { kind: 'Event', involvedObject: { kind: 'Pod', name: 'web' } } }],
    ['starts its sandbox', { podUid: 'x', namespace: 'default', name: 'web' }],
    ['starts its container', { namespace: 'default', pod: 'web', name: 'c' }],
    ['refuses it', { kind: 'Status', metadata: {}, details: { kind: 'pods', name: 'web' } }],
  ])('%s', (_, body) => expect(isAbout(body)).toBe(true));
});

describe('a message does not concern the pod when it', () => {
  test.each<[string, unknown]>([
    ['concerns one in another namespace', { object: { ...web, metadata: { name: 'web', namespace: 'other' } } }],
    ['concerns one whose name only begins with web', { resource: 'pods', namespace: 'default', name: 'web-1' }],
    ['stores one whose name only begins with web', { key: '/registry/pods/default/web-1' }],
    ['concerns a Service of that name', { resource: 'services', namespace: 'default', name: 'web' }],
    ['contains its name only as text', { message: 'web' }],
    ['has no body', undefined],
  ])('%s', (_, body) => expect(isAbout(body)).toBe(false));
});

test('a name may have a *, and without a name all objects of the kind match', () => {
  const other = { resource: 'pods', namespace: 'default', name: 'web-1' };
  expect(isAbout(other, { name: 'web-*' })).toBe(true);
  expect(isAbout(other, { name: '*-2' })).toBe(false);
  expect(new ObjectMentions({ kind: kindOf('pod') }).isIn(other)).toBe(true);
});

test('a custom object is found by its resource and group, whatever its kind is called', () => {
  const kind = { resource: 'policies', group: 'example.com', kind: '' };
  const object = { kind: 'Policy', apiVersion: 'example.com/v1', metadata: { name: 'strict' } };
  expect(isAbout({ object }, { kind, name: 'strict' })).toBe(true);
  expect(isAbout({ object: { ...object, apiVersion: 'other.com/v1' } }, { kind, name: 'strict' })).toBe(false);
  expect(isAbout({ resource: 'policies.example.com', name: 'strict' }, { kind, name: 'strict' })).toBe(true);
});
