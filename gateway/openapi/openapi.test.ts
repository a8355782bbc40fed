import { beforeAll, describe, expect, it } from 'vitest';
import { resourceKinds } from '../../protocol/kubernetes/resources.ts';
import { readDocument } from '../../protocol/kubernetes/schema/generate/document/openapi-document.ts';
import { schemaOf } from '../../protocol/kubernetes/schema/schema.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { customResources } from '../../protocol/rest/discovery/custom-resources.ts';
import { groupResources, type ServedGroup } from '../../protocol/rest/discovery/group-priority.ts';
import type { GroupVersionKind, JsonSchema } from '../../protocol/rest/discovery/json-schema.ts';
import { servedResource } from '../../protocol/rest/discovery/served-resource.ts';
import { cronTabs } from '../discovery/testing/cron-tabs.ts';
import { FieldDocs, type TypeDocs } from './field-docs.ts';
import { readInstalledDocs } from './installed-docs.ts';
import { encodeV2, messagesV2 } from './protobuf/v2-message.ts';
import { encodeV3, messagesV3 } from './protobuf/v3-message.ts';
import { readMessage } from './testing/read-message.ts';
import { type DocumentV2, openApiV2 } from './v2.ts';
import { type DocumentV3, openApiV3 } from './v3.ts';

const core = 'io.k8s.api.core.v1';
let groups: readonly ServedGroup[];
let v2: DocumentV2;
let v3: Map<string, DocumentV3>;

beforeAll(async () => {
  groups = groupResources([...resourceKinds.map(servedResource), ...customResources(cronTabs as KubernetesObject)]);
  const docs = new FieldDocs(readInstalledDocs);
  v2 = await openApiV2(groups, 'v1.36.0', docs);
  v3 = new Map();
  for (const [path, { make }] of openApiV3(groups, 'v1.36.0', docs)) v3.set(path, await make());
});

/** Returns all references in a document. */
function referencesIn(part: unknown, found: Set<string> = new Set()): Set<string> {
  if (typeof part !== 'object' || part === null) return found;
  for (const [name, value] of Object.entries(part)) {
    if (name === '$ref' && typeof value === 'string') found.add(value);
    else referencesIn(value, found);
  }
  return found;
}

function resolves(document: object, reference: string): boolean {
  const path = reference.slice(2).split('/');
  return (
    path.reduce<unknown>((part, name) => (part as Record<string, unknown> | undefined)?.[name], document) !== undefined
  );
}

function definitionOf(kind: GroupVersionKind, definitions: Readonly<Record<string, JsonSchema>>): string[] {
  return Object.entries(definitions)
    .filter(([, schema]) =>
      (schema['x-kubernetes-group-version-kind'] as GroupVersionKind[] | undefined)?.some(
        (one) => one.group === kind.group && one.version === kind.version && one.kind === kind.kind,
      ),
    )
    .map(([name]) => name);
}

describe('the OpenAPI documents', () => {
  it('contain everything they refer to', () => {
    for (const document of [v2, ...v3.values()]) {
      expect([...referencesIn(document)].filter((reference) => !resolves(document, reference))).toEqual([]);
    }
  });

  it('define every kind of discovery and its list once', () => {
    for (const { name, versions } of groups) {
      for (const { version, resources } of versions) {
        const path = name === '' ? `api/${version}` : `apis/${name}/${version}`;
        const schemas = v3.get(path)?.components.schemas ?? {};
        for (const resource of resources) {
          expect([resource.kind, definitionOf(resource, v2.definitions)]).toEqual([
            resource.kind,
            [expect.any(String)],
          ]);
          expect(definitionOf(resource, schemas)).toEqual(definitionOf(resource, v2.definitions));
          const list = definitionOf({ ...resource, kind: resource.listKind }, v2.definitions);
          expect([resource.kind, list.length]).toEqual([resource.kind, resource.verbs.includes('list') ? 1 : 0]);
        }
      }
    }
  });

  it('have unique operation IDs', () => {
    for (const document of [v2, ...v3.values()]) {
      const paths: readonly object[] = Object.values(document.paths);
      const operations = paths.flatMap((path) => Object.values(path) as { operationId?: string }[]);
      const ids = operations.map(({ operationId }) => operationId).filter((id) => id !== undefined);
      expect(new Set(ids).size).toBe(ids.length);
    }
  });

  it('have a path for each verb of each resource', () => {
    expect(Object.keys(v2.paths['/api/v1/namespaces/{namespace}/pods/{name}'] ?? {}).sort()).toEqual([
      'delete',
      'get',
      'parameters',
      'patch',
      'put',
    ]);
    expect(v2.paths['/api/v1/namespaces/{namespace}/pods']?.get).toMatchObject({
      operationId: 'listCoreV1NamespacedPod',
      'x-kubernetes-action': 'list',
      'x-kubernetes-group-version-kind': { group: '', kind: 'Pod', version: 'v1' },
      responses: { 200: { schema: { $ref: `#/definitions/${core}.PodList` } } },
    });
    expect(v2.paths['/api/v1/pods']?.get?.operationId).toBe('listCoreV1PodForAllNamespaces');
    expect(v2.paths['/api/v1/namespaces/{namespace}/bindings']).not.toHaveProperty('get');
    expect(v2.paths['/api/v1/namespaces']).not.toHaveProperty('delete');
    expect(v2.paths['/api/v1/namespaces/{namespace}/pods/{name}/eviction']?.post).toMatchObject({
      'x-kubernetes-group-version-kind': { group: 'policy', kind: 'Eviction', version: 'v1' },
    });
    expect(v2.paths['/api/v1/namespaces/{namespace}/pods/{name}/exec']?.post).toMatchObject({
      operationId: 'connectCoreV1PostNamespacedPodExec',
      'x-kubernetes-action': 'connect',
    });
    expect(v2.paths['/apis/apps/v1/namespaces/{namespace}/deployments/{name}/scale']?.put).toMatchObject({
      operationId: 'replaceAppsV1NamespacedDeploymentScale',
      responses: { 200: { schema: { $ref: '#/definitions/io.k8s.api.autoscaling.v1.Scale' } } },
    });
  });

  it('show kubectl that the server supports validation and dry runs, by parameters of the operation itself', () => {
    const patch = v2.paths['/apis/apps/v1/namespaces/{namespace}/deployments/{name}']?.patch;
    expect(patch?.parameters?.map(({ name }) => name)).toEqual(expect.arrayContaining(['dryRun', 'fieldValidation']));
    expect(patch?.consumes).toContain('application/apply-patch+yaml');
    const inV3 = v3.get('apis/apps/v1')?.paths['/apis/apps/v1/namespaces/{namespace}/deployments/{name}']?.patch;
    expect(inV3?.parameters?.map(({ name }) => name)).toEqual(expect.arrayContaining(['dryRun', 'fieldValidation']));
  });

  it('describe fields, required fields and how lists merge', () => {
    const spec = v2.definitions[`${core}.PodSpec`];
    expect(spec?.required).toEqual(['containers']);
    expect(spec?.properties?.containers).toMatchObject({
      type: 'array',
      items: { $ref: `#/definitions/${core}.Container` },
      'x-kubernetes-patch-merge-key': 'name',
      'x-kubernetes-patch-strategy': 'merge',
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
    });
    expect(spec?.properties?.volumes).toMatchObject({ 'x-kubernetes-patch-strategy': 'merge,retainKeys' });
    expect(spec?.properties?.nodeSelector).toMatchObject({
      additionalProperties: { type: 'string' },
      'x-kubernetes-map-type': 'atomic',
    });
    expect(v2.definitions['io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector']).toMatchObject({
      'x-kubernetes-map-type': 'atomic',
    });
    expect(v2.definitions[`${core}.Secret`]?.properties?.data).toMatchObject({
      additionalProperties: { format: 'byte', type: 'string' },
    });
    expect(v2.definitions[`${core}.EndpointPort`]?.properties).toHaveProperty('port');
    expect(v2.definitions['io.k8s.api.discovery.v1.EndpointPort']?.properties).toHaveProperty('port');
  });

  it('define shared types once', () => {
    const named = (name: string) => Object.keys(v2.definitions).filter((definition) => definition.endsWith(`.${name}`));
    const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';
    expect(named('ObjectMeta')).toEqual([`${meta}.ObjectMeta`]);
    expect(named('LabelSelector')).toEqual([`${meta}.LabelSelector`]);
    expect(named('PodTemplateSpec')).toEqual([`${core}.PodTemplateSpec`]);
    expect(named('PersistentVolumeClaim')).toEqual([`${core}.PersistentVolumeClaim`]);
    expect(named('Time')).toEqual([`${meta}.Time`]);
  });

  it('list the allowed values of enum fields', () => {
    const policy = v3.get('api/v1')?.components.schemas?.[`${core}.PodSpec`]?.properties?.restartPolicy;
    expect(policy?.enum).toEqual(['Always', 'Never', 'OnFailure']);
    expect(policy?.description).toMatch(/Possible enum values:\n - `"Always"`/);
  });

  it('write values of several types in the form of each version', () => {
    const intOrString = 'io.k8s.apimachinery.pkg.util.intstr.IntOrString';
    expect(v2.definitions[intOrString]).toMatchObject({ type: 'string', format: 'int-or-string' });
    expect(v3.get('api/v1')?.components.schemas?.[intOrString]).toMatchObject({
      oneOf: [{ type: 'integer' }, { type: 'string' }],
    });
  });

  it('have no fields beside a reference in version 3', () => {
    const schemas = v3.get('api/v1')?.components.schemas ?? {};
    const fields = Object.values(schemas).flatMap(({ properties }) => Object.values(properties ?? {}));
    const mixed = fields.filter((field) => field.$ref !== undefined && Object.keys(field).length > 1);
    expect(mixed).toEqual([]);
    expect(schemas[`${core}.Pod`]?.properties?.spec).toMatchObject({
      allOf: [{ $ref: `#/components/schemas/${core}.PodSpec` }],
    });
  });
});

describe('a large document', () => {
  /** Does something, and returns its result with the number of times that other requests can be served meanwhile. */
  async function countTurns<T>(act: () => Promise<T>): Promise<{ result: T; turns: number }> {
    let isDone = false;
    const acting = act().finally(() => {
      isDone = true;
    });
    let turns = 0;
    for (; !isDone; turns++) await new Promise((resolve) => setImmediate(resolve));
    return { result: await acting, turns };
  }

  it('is made kind by kind, and encoded in pieces, while other requests are served', async () => {
    const made = await countTurns(() => openApiV2(groups, 'v1.36.0', new FieldDocs(() => undefined)));
    expect(made.turns).toBeGreaterThan(resourceKinds.length);
    const encoded = await countTurns(() => encodeV2(v2));
    expect(encoded.turns).toBeGreaterThan(encoded.result.length / 200_000);
  });
});

describe('the schema of a custom kind', () => {
  const name = 'com.example.stable.v1.CronTab';

  it('is the defined one in version 3, with the fields of all objects', () => {
    const schema = v3.get('apis/stable.example.com/v1')?.components.schemas?.[name];
    expect(schema?.required).toEqual(['spec']);
    expect(schema?.properties).toMatchObject({ apiVersion: { type: 'string' }, kind: { type: 'string' } });
    expect(schema?.properties?.spec?.properties).toMatchObject({
      port: { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }] },
      maybe: { type: 'string', nullable: true },
      replicas: { minimum: 1, maximum: 10, default: 1 },
      template: { properties: { metadata: {}, kind: {}, image: {} } },
    });
  });

  it('is looser in version 2 where that lacks a feature', () => {
    const spec = v2.definitions[name]?.properties?.spec;
    expect(spec?.required).toEqual(['cronSpec']);
    expect(spec?.properties?.port).not.toHaveProperty('anyOf');
    expect(spec?.properties?.maybe).not.toHaveProperty('type');
    expect(spec?.properties?.free).not.toHaveProperty('type');
    expect(spec?.properties?.names).not.toHaveProperty('required');
    expect(spec?.properties?.tags).toMatchObject({ type: 'array', 'x-kubernetes-list-type': 'set' });
    expect(v2.definitions['com.example.stable.v1beta1.CronTab']).toEqual({
      type: 'object',
      'x-kubernetes-group-version-kind': [{ group: 'stable.example.com', kind: 'CronTab', version: 'v1beta1' }],
    });
  });

  it('has no strategic merge patch', () => {
    const patch = v2.paths['/apis/stable.example.com/v1/namespaces/{namespace}/crontabs/{name}']?.patch;
    expect(patch?.consumes).not.toContain('application/strategic-merge-patch+json');
  });
});

describe('field documentation', () => {
  it('exists for every field of a pod', () => {
    const docs = new FieldDocs(readInstalledDocs).of(`${core}.PodSpec`) as TypeDocs;
    expect(docs.description).toBe('PodSpec is a description of a pod.');
    expect([...docs.fields.keys()]).toEqual(Object.keys(schemaOf('v1', 'Pod')?.fields?.spec?.fields ?? {}));
  });

  it('exists for types and fields', () => {
    const pod = v2.definitions[`${core}.Pod`];
    expect(pod?.description).toMatch(/collection of containers/);
    expect(pod?.properties?.spec?.description).toMatch(/desired behavior of the pod/);
    expect(v2.definitions[`${core}.PodList`]?.properties?.items?.description).toMatch(/List of pods/);
    const custom = v2.definitions['com.example.stable.v1.CronTab'];
    expect(custom?.properties?.metadata?.description).toMatch(/^Standard object's metadata/);
  });

  it('is absent if the files of the types are', async () => {
    const bare = await openApiV2(groups, 'v1.36.0', new FieldDocs(() => undefined));
    expect(bare.definitions[`${core}.Pod`]).not.toHaveProperty('description');
    expect(Object.keys(bare.definitions)).toEqual(Object.keys(v2.definitions));
    expect([...referencesIn(bare)].filter((reference) => !resolves(bare, reference))).toEqual([]);
  });

  it('keeps line breaks, and text that looks like the end of a comment', () => {
    const text = [
      '/**',
      ' * Type has two',
      ' *',
      ' * paragraphs, and a star *\\/ in it.',
      ' */',
      'export interface Type {',
      '    /** One line. */',
      '    one?: string;',
      '    bare: number;',
      '    /**',
      '     * Several',
      '     * lines.',
      '     */',
      "    'two-words'?: string[];",
      '}',
      'export interface Next {',
      '    one: string;',
      '}',
    ].join('\n');
    const docs = new FieldDocs((file) => (file === 'core-v1' ? text : undefined));
    expect(docs.of(`${core}.Type`)?.description).toBe('Type has two\n\nparagraphs, and a star */ in it.');
    expect(docs.of(`${core}.Type`)?.fields).toEqual(
      new Map([
        ['one', 'One line.'],
        ['two-words', 'Several\nlines.'],
      ]),
    );
    expect(docs.of(`${core}.Next`)).toEqual({ description: undefined, fields: new Map() });
  });
});

describe('the OpenAPI documents in protobuf', () => {
  it('equal the JSON of version 2', async () => {
    const type = messagesV2.lookupType('Document');
    const read = readMessage(type.decode(await encodeV2(v2)), type) as Record<string, unknown>;
    expect(read.swagger).toBe('2.0');
    expect(read.paths).toEqual(plainJson(v2.paths));
    expect(read.parameters).toEqual(plainJson(v2.parameters));
    expect(read.definitions).toEqual(plainJson(v2.definitions));
  });

  it('equal the JSON of version 3', async () => {
    for (const [path, document] of v3) {
      const type = messagesV3.lookupType('Document');
      const read = readMessage(type.decode(await encodeV3(document)), type) as { paths: object; components: object };
      expect([path, read.paths]).toEqual([path, plainJson(document.paths)]);
      expect([path, read.components]).toEqual([path, plainJson(document.components)]);
    }
  });

  it('have the field numbers of gnostic', () => {
    const ids = (type: { fields: Readonly<Record<string, { id: number }>> }, ...names: string[]) =>
      names.map((name) => type.fields[name]?.id);
    const schemaV2 = messagesV2.lookupType('Schema');
    expect(ids(schemaV2, '_ref', 'description', 'type', 'items', 'properties', 'vendor_extension')).toEqual([
      1, 4, 22, 23, 25, 31,
    ]);
    expect(ids(messagesV2.lookupType('Document'), 'paths', 'definitions', 'parameters')).toEqual([8, 9, 10]);
    expect(ids(messagesV2.lookupType('PathItem'), 'get', 'put', 'post', 'delete', 'patch')).toEqual([2, 3, 4, 5, 8]);
    const schemaV3 = messagesV3.lookupType('Schema');
    expect(ids(schemaV3, 'type', 'all_of', 'items', 'properties', 'specification_extension')).toEqual([
      25, 26, 30, 31, 36,
    ]);
    expect(ids(messagesV3.lookupType('Operation'), 'parameters', 'specification_extension')).toEqual([6, 13]);
  });

  it('have the wire types that clients expect', async () => {
    // Field 1 of the document is `swagger`, which comes first: length-delimited, three bytes.
    expect([...(await encodeV2(v2)).subarray(0, 5)]).toEqual([0x0a, 3, ...Buffer.from('2.0')]);
    const version = await encodeV3(v3.get('version') as DocumentV3);
    expect([...version.subarray(0, 7)]).toEqual([0x0a, 5, ...Buffer.from('3.0.0')]);
  });
});

function plainJson(part: unknown): unknown {
  return JSON.parse(JSON.stringify(part));
}

const writtenOtherwise = new Set(['description', 'enum', 'x-kubernetes-unions', 'x-kubernetes-group-version-kind']);

/** Returns a schema without its texts, allowed values and unions, which the published document writes otherwise. */
function comparable(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(comparable);
  if (typeof schema !== 'object' || schema === null) return schema;
  const fields: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(schema)) {
    // A property may have one of these names too. Its value is a schema.
    const isKeyword = typeof value === 'string' || Array.isArray(value);
    if (name === 'required' && isKeyword) fields[name] = [...value].sort();
    else if (!(isKeyword && writtenOtherwise.has(name))) fields[name] = comparable(value);
  }
  return fields;
}

// CI names the published document if it has one.
const { KUBERNETES_OPENAPI } = process.env;
if (KUBERNETES_OPENAPI !== undefined) {
  it('define the types of the API as the published document does', () => {
    const types = readDocument(KUBERNETES_OPENAPI);
    const builtIn = Object.entries(v2.definitions).filter(([name]) => name.startsWith('io.k8s.'));
    for (const [name, schema] of builtIn) expect([name, comparable(schema)]).toEqual([name, comparable(types[name])]);
  });
}
