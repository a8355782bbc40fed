import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { filesInMemory } from '../files/files.ts';
import {
  formatProblem,
  loadManifests,
  locateIn,
  ManifestError,
  readLocated,
  readManifests,
  readManifestText,
  yamlOptions,
} from './manifests.ts';

const read = (text: string) => readManifestText(text, { file: 'a.yaml' });
const problemsOf = (text: string) => read(text).problems.map(formatProblem);
const pod = (name: string, rest = '') => `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}}\n${rest}`;

describe('a manifest', () => {
  test('has its object, kind and position, and is in the namespace default unless it names another', () => {
    const { manifests, problems } = read('# ours\n---\napiVersion: v1\nkind: Service\nmetadata:\n  name: web\n');
    expect(problems).toEqual([]);
    expect(manifests).toMatchObject([
      {
        object: { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web', namespace: 'default' } },
        resource: 'services',
        position: { file: 'a.yaml', line: 3, column: 1 },
      },
    ]);
  });

  test('of a kind without namespaces gets none', () => {
    const [manifest] = read('apiVersion: v1\nkind: Namespace\nmetadata: {name: shop}').manifests;
    expect(manifest?.object.metadata).toEqual({ name: 'shop' });
  });

  test('from a dump has no uid, version, age and owners, which only its own cluster knows', () => {
    const origin = 'uid: a-b, resourceVersion: "12", creationTimestamp: "2026-01-01T00:00:00Z", ownerReferences: []';
    const text = `apiVersion: v1\nkind: Namespace\nmetadata: {name: shop, ${origin}, labels: {a: b}}`;
    expect(read(text).manifests[0]?.object.metadata).toEqual({ name: 'shop', labels: { a: 'b' } });
  });

  test('comes from each document that is not empty, and from JSON as well', () => {
    const { manifests } = read(
      `---\n${pod('a')}---\n# nothing here\n---\n{"apiVersion": "v1",\n "kind": "Pod", "metadata": {"name": "b"}}`,
    );
    expect(manifests.map(({ object, position }) => [object.metadata.name, position.line])).toEqual([
      ['a', 2],
      ['b', 8],
    ]);
  });

  test('comes from each of several JSON objects that follow each other, with its own place', () => {
    const { manifests, problems } = read(
      '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "a"}, "spec": "}{"}\n{"apiVersion": "v1", "kind": "Pod",\n "metadata": {"name": "b"}}{"kind": "Pod"}\n---\n{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "c"}}\n',
    );
    expect(manifests.map(({ object, locate }) => [object.metadata.name, locate('metadata.name').line])).toEqual([
      ['a', 1],
      ['b', 3],
      ['c', 5],
    ]);
    expect(problems.map(({ line, column, what }) => `${line}:${column} ${what}`)).toEqual([
      '3:28 apiVersion not set',
      '3:28 Required value: name or generateName is required',
    ]);
  });

  test('comes from each item of a List, and of a list of one kind, whose items need not name their kind', () => {
    const list = 'apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: Pod\n  metadata: {name: a}\n';
    const pods =
      'apiVersion: v1\nkind: ReplicationControllerList\nitems:\n- metadata: {name: b}\n- metadata: {name: c}\n';
    const { manifests, problems } = read(`${list}---\n${pods}`);
    expect(problems).toEqual([]);
    expect(
      manifests.map(({ kind, object, position }) => `${kind.kind} ${object.metadata.name} ${position.line}`),
    ).toEqual(['Pod a 4', 'ReplicationController b 11', 'ReplicationController c 12']);
    expect(manifests[2]?.locate('metadata.name')).toEqual({ file: 'a.yaml', line: 12, column: 14 });
  });
});

describe('a field', () => {
  const text = `apiVersion: v1
kind: ReplicationController
metadata:
  name: web
  annotations:
    example.com/a.b: x
    example.com/a: y
spec:
  template: &template
    spec:
      containers:
      - name: one
        image: nginx
      - {name: two, image: redis, ports: [{containerPort: 80}]}
  copy: *template
  merged:
    <<: *template
    more: 1
`;
  const place = (field: string) => {
    const { line, column } = read(text).manifests[0]?.locate(field) ?? {};
    return [line, column];
  };

  test("is found by its path in Kubernetes's notation", () => {
    expect(place('spec.template.spec.containers[0].image')).toEqual([13, 9]);
    expect(place('spec.template.spec.containers[1].image')).toEqual([14, 21]);
    expect(place('spec.template.spec.containers[1].ports[0].containerPort')).toEqual([14, 44]);
    expect(place('spec.template.spec.containers[1]')).toEqual([14, 9]);
  });

  test('may have dots in its name', () => {
    expect(place('metadata.annotations[example.com/a.b]')).toEqual([6, 5]);
    expect(place('metadata.annotations[example.com/a]')).toEqual([7, 5]);
    expect(place('metadata.annotations.example.com/a.b')).toEqual([6, 5]);
  });

  test('that is missing has the position of the object that it belongs to', () => {
    expect(place('spec.template.spec.containers[0].ports[0].name')).toEqual([12, 9]);
    expect(place('spec.template.spec.containers[7].name')).toEqual([11, 7]);
    expect(place('status.phase')).toEqual([1, 1]);
  });

  test('is found behind an alias and in merged maps', () => {
    expect(place('spec.copy.spec.containers[0].name')).toEqual([12, 9]);
    expect(place('spec.merged.spec.containers[0].name')).toEqual([12, 9]);
    expect(place('spec.merged.more')).toEqual([18, 5]);
  });
});

describe('YAML', () => {
  test('is read as Kubernetes reads it', () => {
    const { manifests } = read(
      pod('a', 'spec: {a: yes, b: off, c: 0644, d: 80:80, e: 2024-05-01, f: "yes", g: 1e3, h: ~}'),
    );
    expect(manifests[0]?.object).toMatchObject({
      spec: { a: true, b: false, c: 0o644, d: '80:80', e: '2024-05-01', f: 'yes', h: null },
    });
  });

  test.each([
    ['e2', 'e2'],
    ['.', '.'],
    ['.e1', '.e1'],
    ['1e400', '1e400'],
    ['0o8', '0o8'],
    ['_1', '_1'],
    ['1.5.5', '1.5.5'],
    ['0x', '0x'],
    ['12:30', '12:30'],
    ['0o644', 0o644],
    ['0X1f', 31],
    ['-0b11', -3],
    ['0008', 8],
    ['1_000', 1000],
    ['+.5', 0.5],
    ['5.e3', 5000],
    ['-0', 0],
    ['18446744073709551616', 2 ** 64],
    ['0777777777777777777777777', 7.777777777777778e23],
    ['!!float 1', 1],
  ])('has the scalar %s as kubectl has it: %j', (scalar, value) => {
    expect(read(pod('a', `spec: [${scalar}]`)).manifests[0]?.object).toMatchObject({ spec: [value] });
  });

  test.each([
    [pod('a', 'spec: {a: .nan}'), 'a.yaml:4:11: .nan is not a valid JSON number', 'quote it if it is a string'],
    [
      pod('a', 'spec: {a: 9007199254740993}'),
      'a.yaml:4:11: 9007199254740993 is too large to be stored exactly (the maximum is 9007199254740991)',
      'quote it if it is a string',
    ],
    [
      'apiVersion: v1\nmetadata:\n\tname: a',
      'a.yaml:3:1: not valid YAML: a tab is used for indentation',
      'indent with spaces',
    ],
    [
      'metadata:\n   name: a\n  labels: {}',
      'a.yaml:3:1: not valid YAML: this line is indented differently from the lines around it',
      'indent all fields of a map equally',
    ],
    [
      'kind: Pod: x',
      'a.yaml:1:7: not valid YAML: a map begins in the middle of a line',
      'quote a string that contains ": ", or start a new line',
    ],
    [
      'kind: Pod\nspec: *spec',
      'a.yaml:2:7: not valid YAML: an alias names no anchor before it',
      'put the name of an anchor after the "*", or quote the string',
    ],
    ['a: &a [1]\nb: { <<: *a }', 'a.yaml:2:10: not valid YAML: "<<" can only merge maps', 'fix the YAML here'],
    [
      'a:\n  b: "open\n  c: "closed"\n',
      'a.yaml:2:11: not valid YAML: a character is missing',
      'look for a ":" without a space after it, or an unclosed quote or bracket',
    ],
  ])('%j is refused', (text, what, fix) => {
    expect(problemsOf(text)).toEqual([`${what}\n    fix: ${fix}`]);
  });
});

describe('a value that is not an API object is refused:', () => {
  test.each([
    ['- a', 'a.yaml:1:1: an object must be a map, not a list', 'add apiVersion, kind and metadata'],
    [
      'kind: Deployment\nmetadata: {name: a}',
      'a.yaml:1:1: Deployment "a": apiVersion not set',
      'add a line such as "apiVersion: apps/v1"',
    ],
    ['apiVersion: v1\nKind: Pod\nmetadata: {name: a}', 'a.yaml:2:1: a: kind not set', 'write "kind" instead of "Kind"'],
    [
      'apiVersion: v1\nkind: Pod',
      'a.yaml:1:1: Pod: metadata.name: Required value: name or generateName is required',
      'give it a name under "metadata:"',
    ],
    [
      'apiVersion: v1\nkind: Pod\nmetadata: {name: 3}',
      'a.yaml:3:12: Pod: metadata.name: must be a string, not a number',
      "quote it: name: '3'",
    ],
    [
      'apiVersion: v1\nkind: Pod\nmetadata: {name: {a: b}}',
      'a.yaml:3:12: Pod: metadata.name: must be a string, not a map',
      'give it a name under "metadata:"',
    ],
    [
      'apiVersion: v1\nkind: Pod\nmetadata:\n  generateName: web-',
      'a.yaml:4:3: Pod: metadata.generateName: from web-: cannot use generate name with apply',
      'give it a metadata.name instead',
    ],
    [
      'apiVersion: v1\nkind: Replicationcontroler\nmetadata: {name: a}',
      'a.yaml:2:1: Replicationcontroler "a": no matches for kind "Replicationcontroler" in version "v1"',
      'did you mean "ReplicationController"?',
    ],
    [
      'apiVersion: v1\nkind: Deploymnt\nmetadata: {name: a}',
      'a.yaml:2:1: Deploymnt "a": no matches for kind "Deploymnt" in version "v1"',
      'did you mean "Deployment" in "apiVersion: apps/v1"?',
    ],
    [
      'apiVersion: extensions/v1beta1\nkind: Deployment\nmetadata: {name: a}',
      'a.yaml:1:1: Deployment "a": apiVersion: no matches for kind "Deployment" in version "extensions/v1beta1"',
      'write "apiVersion: apps/v1"',
    ],
    [
      'apiVersion: example.com/v1\nkind: Unicorn\nmetadata: {name: a}',
      'a.yaml:2:1: Unicorn "a": no matches for kind "Unicorn" in version "example.com/v1"',
      'add the CustomResourceDefinition for this kind before it',
    ],
    [
      'apiVersion: chaos-mesh.org/v1alpha1\nkind: PodChaos\nmetadata: {name: a}',
      'a.yaml:2:1: PodChaos "a": no matches for kind "PodChaos" in version "chaos-mesh.org/v1alpha1"',
      'convert the file to a story with "troupe import"',
    ],
  ])('%j', (text, what, fix) => {
    expect(problemsOf(text)).toEqual([`${what}\n    fix: ${fix}`]);
  });

  test('every problem in all documents is reported, and the rest is read', () => {
    const { manifests, problems } = read(`kind: Pod\n---\n${pod('a')}---\n${pod('b', 'spec: {')}`);
    expect(manifests.map(({ object }) => object.metadata.name)).toEqual(['a']);
    expect(problems.map(({ line, what }) => `${line} ${what}`)).toEqual([
      '1 apiVersion not set',
      '1 Required value: name or generateName is required',
      '10 not valid YAML: this line is indented differently from the lines around it',
    ]);
  });

  test('the same object twice is reported', () => {
    expect(problemsOf(`${pod('a')}---\n${pod('b')}---\n${pod('a')}`)).toEqual([
      'a.yaml:9:1: Pod "a": metadata.name: the same object is already defined at a.yaml:1:1\n    fix: remove one of the two, or change its name or namespace',
    ]);
  });
});

test('a path that is a text of its own is refused', () => {
  // Regression: the system's error ended the program.
  const { problems } = readManifests(['kind: Pod\n'.repeat(1000), 'a\0b']);
  expect(problems.map(({ what }) => what)).toEqual([
    'the path cannot be read: ENAMETOOLONG',
    'the path cannot be read: ERR_INVALID_ARG_VALUE',
  ]);
});

describe('a text inside another file', () => {
  test('has positions in that file', () => {
    const { manifests, problems } = readManifestText(`${pod('a')}---\nkind: Pod\n`, {
      file: 'story.yaml',
      line: 10,
      indent: 4,
    });
    expect(manifests[0]?.position).toEqual({ file: 'story.yaml', line: 10, column: 5 });
    expect(problems[0]).toMatchObject({ file: 'story.yaml', line: 14, column: 5 });
  });

  test('can be read from parsed values', () => {
    const [document] = parseAllDocuments('apply:\n- apiVersion: v1\n  kind: Pod\n  metadata: {name: a}\n', yamlOptions);
    const node = (document as { getIn(path: unknown[], keep: boolean): unknown }).getIn(['apply', 0], true);
    const place = (offset: number) => ({ file: 'story.yaml', line: offset });
    const { manifests } = readLocated([locateIn(document as never, node as never, place)]);
    expect(manifests[0]?.object.metadata).toEqual({ name: 'a', namespace: 'default' });
    expect(manifests[0]?.locate('kind')).toEqual({ file: 'story.yaml', line: 26 });
  });
});

describe('manifests from paths', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'manifests-'));
    mkdirSync(join(folder, 'all', 'deeper'), { recursive: true });
    mkdirSync(join(folder, 'none'));
    writeFileSync(join(folder, 'all', 'b.yml'), pod('b'));
    writeFileSync(join(folder, 'all', 'a.yaml'), pod('a'));
    writeFileSync(join(folder, 'all', 'c.json'), '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "c"}}');
    writeFileSync(join(folder, 'all', 'readme.md'), '# no manifest');
    writeFileSync(join(folder, 'all', 'deeper', 'd.yaml'), pod('d'));
    writeFileSync(join(folder, 'pod.txt'), pod('t'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const names = (...paths: string[]) =>
    readManifests(paths, { from: folder }).manifests.map(({ object }) => object.metadata.name);

  test("come from a folder's YAML and JSON files in order, without its subfolders", () => {
    expect(names('all')).toEqual(['a', 'b', 'c']);
  });

  test('come from a file with any name, and only once if it is named twice', () => {
    expect(names('pod.txt', 'all/b.yml', 'all')).toEqual(['t', 'b', 'a', 'c']);
  });

  test.each([
    ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${pod('grüße')}`)],
    ['UTF-16 as PowerShell writes it', Buffer.from(`\uFEFF${pod('grüße')}`, 'utf16le')],
    ['UTF-16 without a mark', Buffer.from(pod('grüße'), 'utf16le')],
    ['UTF-16 of the other byte order', Buffer.from(`\uFEFF${pod('grüße')}`, 'utf16le').swap16()],
  ])('are read in %s', (_, bytes) => {
    writeFileSync(join(folder, 'encoded.txt'), bytes);
    expect(names('encoded.txt')).toEqual(['grüße']);
  });

  test('are refused where they are no text of any known encoding, with the line', () => {
    const file = join(folder, 'latin1.txt');
    writeFileSync(file, Buffer.from(pod('grüße'), 'latin1'));
    expect(readManifests([file]).problems.map(formatProblem)).toEqual([
      `${file}: the file is not valid UTF-8: see line 3\n    fix: save it as UTF-8`,
    ]);
  });

  test('are refused for a missing path, and for a folder without manifests', () => {
    const file = (name: string) => join(folder, name);
    expect(readManifests(['al', 'none', 'quite-another'], { from: folder }).problems.map(formatProblem)).toEqual([
      `${file('al')}: the path "al" does not exist\n    fix: did you mean "${file('all')}"?`,
      `${file('none')}: the folder contains no manifests: recognized file extensions are [.json .yaml .yml]\n    fix: pass the files themselves, or another folder`,
      `${file('quite-another')}: the path "quite-another" does not exist\n    fix: paths are relative to this file`,
    ]);
    expect(() => loadManifests(['al'], { from: folder })).toThrow(ManifestError);
  });
});

test('the Namespace of a folder comes first if an earlier file needs it', () => {
  const object = (kind: string, metadata: object) => JSON.stringify({ apiVersion: 'v1', kind, metadata });
  const files = filesInMemory({
    'k8s/a.yaml': object('ConfigMap', { name: 'a', namespace: 'shop' }),
    'k8s/b.yaml': object('Namespace', { name: 'unused' }),
    'k8s/c.yaml': object('Namespace', { name: 'shop' }),
  });
  expect(readManifests(['k8s'], { files }).manifests.map((one) => one.object.metadata.name)).toEqual([
    'shop',
    'a',
    'unused',
  ]);
});
