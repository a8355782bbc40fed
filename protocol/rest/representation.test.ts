import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { failure, success } from '../kubernetes/status.ts';
import type { KubernetesList, ObjectChanged } from '../messages/api.ts';
import type { KubernetesObject } from '../objects.ts';
import { includeObjectOption, type Representation, representEvents, toRepresentation } from './representation.ts';
import { StatusError } from './status-error.ts';
import type { Table } from './table.ts';

const nowMs = Date.UTC(2024, 4, 1, 12);
const pod: KubernetesObject & { spec: object } = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'a', resourceVersion: '7', labels: { app: 'web' } },
  spec: {},
};
const pods: KubernetesList = {
  apiVersion: 'v1',
  kind: 'PodList',
  metadata: { resourceVersion: '42', continue: 'more' },
  items: [pod],
};

const form = (as: string, asVersion = 'v1', rest: Partial<Representation> = {}): Representation => ({
  as,
  asVersion,
  includeObject: 'Metadata',
  kind: { group: '', version: 'v1', kind: 'Pod' },
  ...rest,
});

/** Returns the Status of the thrown error. */
function refusalOf(run: () => unknown) {
  try {
    run();
  } catch (error) {
    if (error instanceof StatusError) return error.status;
    throw error;
  }
  throw new Error('nothing was refused');
}

describe('a response is returned', () => {
  test('without conversion by default', () => {
    expect(toRepresentation(pod, form(''), nowMs)).toBe(pod);
  });

  test('with the items of a list, which have a kind only if it is custom', () => {
    const { kind, apiVersion, ...item } = pod;
    expect(toRepresentation(pods, form(''), nowMs)).toEqual({ ...pods, items: [item] });
    expect(toRepresentation(pods, form('', 'v1', { columns: [] }), nowMs)).toBe(pods);
  });

  test('as a table on request', () => {
    expect(toRepresentation(pods, form('Table'), nowMs)).toMatchObject({
      kind: 'Table',
      rows: [{ cells: expect.any(Array) }],
    });
  });

  test('as its metadata on request', () => {
    expect(toRepresentation(pod, form('PartialObjectMetadata', 'v1beta1'), nowMs)).toEqual({
      kind: 'PartialObjectMetadata',
      apiVersion: 'meta.k8s.io/v1beta1',
      metadata: pod.metadata,
    });
  });

  test('as the metadata of a list on request', () => {
    expect(toRepresentation(pods, form('PartialObjectMetadataList'), nowMs)).toEqual({
      kind: 'PartialObjectMetadataList',
      apiVersion: 'meta.k8s.io/v1',
      metadata: { resourceVersion: '42', continue: 'more' },
      items: [{ kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata: pod.metadata }],
    });
  });

  test.each(['Table', 'PartialObjectMetadata', 'PartialObjectMetadataList'])(
    'without conversion if it is a Status and the client requests %s',
    (as) => {
      const done = success({ name: 'a', kind: 'pods' });
      expect(toRepresentation(done, form(as), nowMs)).toBe(done);
    },
  );
});

describe('an impossible conversion is refused', () => {
  test('of an object to a list', () => {
    expect(refusalOf(() => toRepresentation(pod, form('PartialObjectMetadataList'), nowMs))).toMatchObject({
      status: 'Failure',
      reason: 'NotAcceptable',
      code: 406,
      message: 'you requested PartialObjectMetadataList, but the requested object is not a list (*core.Pod)',
    });
  });

  test('of a list to an object', () => {
    const kind = { group: 'rbac.authorization.k8s.io', version: 'v1', kind: 'Role' };
    expect(refusalOf(() => toRepresentation(pods, form('PartialObjectMetadata', 'v1', { kind }), nowMs)).message).toBe(
      'you requested PartialObjectMetadata, but the requested object is a list (*rbac.RoleList)',
    );
    expect(
      refusalOf(() => toRepresentation(pods, form('PartialObjectMetadata', 'v1', { columns: [] }), nowMs)).message,
    ).toBe('you requested PartialObjectMetadata, but the requested object is a list (*unstructured.UnstructuredList)');
  });
});

describe('the option includeObject', () => {
  const option = (query: string) => includeObjectOption(new URLSearchParams(query));

  test('is Metadata by default', () => {
    expect(option('')).toBe('Metadata');
    expect(option('includeObject=')).toBe('Metadata');
    expect(option('includeObject=None')).toBe('None');
    expect(option('includeObject=Object')).toBe('Object');
  });

  test('has no other values than None, Metadata and Object', () => {
    expect(refusalOf(() => option('includeObject=All'))).toMatchObject({
      code: 400,
      reason: 'BadRequest',
      message:
        "Unable to convert to Table as requested: includeObject: Invalid value: \"All\": must be 'Metadata', 'Object', 'None', or empty",
    });
  });
});

describe('watch events', () => {
  const event = (type: ObjectChanged['body']['type'], object: unknown = pod) =>
    ({ type, object }) as ObjectChanged['body'];

  test('can be tables of one row, where only the first has columns', () => {
    const represent = representEvents(form('Table'));
    const represented = [event('ADDED'), event('MODIFIED'), event('DELETED')].map((one) => represent(one, nowMs));
    expect(represented.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'DELETED']);
    const tables = represented.map(({ object }) => object as Table);
    expect(tables.map(({ columnDefinitions }) => columnDefinitions?.length ?? null)).toEqual([9, null, null]);
    expect(tables.map(({ rows, metadata }) => [rows.length, metadata.resourceVersion])).toEqual([
      [1, '7'],
      [1, '7'],
      [1, '7'],
    ]);
  });

  test('have a row for bookmarks too, with the resource version', () => {
    const bookmark = { apiVersion: 'v1', kind: 'Pod', metadata: { resourceVersion: '99' } };
    const { object } = representEvents(form('Table'))(event('BOOKMARK', bookmark), nowMs);
    expect(object).toMatchObject({
      metadata: { resourceVersion: '99' },
      rows: [{ object: { metadata: bookmark.metadata } }],
    });
  });

  test('are not converted if they are errors', () => {
    const expired = failure.expired('too old resource version: 1 (2)');
    expect(representEvents(form('Table'))(event('ERROR', expired), nowMs)).toEqual({ type: 'ERROR', object: expired });
  });

  test('can be reduced to metadata', () => {
    const { object } = representEvents(form('PartialObjectMetadata'))(event('ADDED'), nowMs);
    expect(object).toMatchObject({ kind: 'PartialObjectMetadata', metadata: pod.metadata });
  });

  test('are not converted if that is impossible, since the response has already begun', () => {
    const { object } = representEvents(form('PartialObjectMetadataList'))(event('ADDED'), nowMs);
    expect(object).toBe(pod);
  });
});

test('any stored object is either converted to the requested representation or refused', async () => {
  const loose = fc.record(
    {
      apiVersion: fc.oneof(fc.constantFrom('v1', 'apps/v1', ''), fc.jsonValue()),
      kind: fc.oneof(fc.constantFrom('Pod', 'PodList', 'Scale', 'Status'), fc.jsonValue()),
      metadata: fc.oneof(fc.record({ name: fc.jsonValue(), annotations: fc.jsonValue() }), fc.jsonValue()),
      items: fc.oneof(fc.array(fc.object()), fc.string(), fc.object(), fc.constant(null)),
    },
    { requiredKeys: [] },
  );
  const includeObject = fc.constantFrom('None', 'Metadata', 'Object') as fc.Arbitrary<Representation['includeObject']>;
  const as = fc.constantFrom('', 'Table', 'PartialObjectMetadata', 'PartialObjectMetadataList');
  const columns = fc.constantFrom(undefined, [], [{ name: 'X', type: 'string', jsonPath: '.metadata.name' }]);
  await fc.assert(
    fc.property(loose, as, includeObject, columns, (answer, requested, include, custom) => {
      const rest = { includeObject: include, ...(custom && { columns: custom }) };
      try {
        JSON.stringify(toRepresentation(answer as unknown as KubernetesObject, form(requested, 'v1', rest), nowMs));
      } catch (error) {
        expect(error).toBeInstanceOf(StatusError);
      }
    }),
    { numRuns: 1_000 },
  );
});
