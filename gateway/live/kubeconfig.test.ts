/** The kubeconfig: it merges like kubectl's, is private to its owner, and works for a TLS handshake. */

import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { makeCredentials } from './credentials.ts';
import { KubeconfigError, mergeKubeconfig, writeKubeconfig } from './kubeconfig.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-kubeconfig-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const access = {
  name: 'troupe',
  server: 'https://127.0.0.1:6443',
  authority: 'CA',
  user: { certificate: 'CERT', key: 'KEY' },
};

test('a new file has the cluster, its user and its context, and only its owner may read it', () => {
  const path = join(folder, 'new', 'config');
  writeKubeconfig(path, access);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readFileSync(path, 'utf8')).toBe(mergeKubeconfig('', access));
});

const existing = `# mine
apiVersion: v1
kind: Config
clusters:
- name: work # the real one
  cluster: {server: https://work}
- name: troupe
  cluster: {server: https://old, insecure-skip-tls-verify: true}
contexts: []
users: null
current-context: work
preferences: {}
`;

test('other entries in the file stay, and old entries of this cluster are replaced', () => {
  const merged = mergeKubeconfig(existing, access);
  expect(merged).toContain('# mine');
  expect(merged).toContain('- name: work # the real one');
  expect(parse(merged)).toMatchObject({
    clusters: [
      { name: 'work', cluster: { server: 'https://work' } },
      { name: 'troupe', cluster: { server: access.server, 'certificate-authority-data': btoa('CA') } },
    ],
    contexts: [{ name: 'troupe', context: { cluster: 'troupe', user: 'troupe' } }],
    users: [{ name: 'troupe', user: { 'client-key-data': btoa('KEY') } }],
    'current-context': 'troupe',
  });
  expect(merged).not.toContain('insecure');
  expect(mergeKubeconfig(merged, access)).toBe(merged);
});

test('a file that is no kubeconfig, or is locked by kubectl, is not changed', () => {
  const path = join(folder, 'broken');
  writeFileSync(path, 'a: [1');
  expect(() => writeKubeconfig(path, access)).toThrow(KubeconfigError);
  expect(readFileSync(path, 'utf8')).toBe('a: [1');
  writeFileSync(path, existing);
  writeFileSync(`${path}.lock`, '');
  expect(() => writeKubeconfig(path, access)).toThrow(`${path} is locked`);
});

test('a lock that a host has left behind is taken over, unless that host still runs', () => {
  const path = join(folder, 'after-a-power-cut');
  symlinkSync(`troupe-${process.pid}-`, `${path}.lock`);
  expect(() => writeKubeconfig(path, access)).toThrow('is locked');
  rmSync(`${path}.lock`);
  // No system has a process with this number.
  symlinkSync(`troupe-${2 ** 30}-`, `${path}.lock`);
  writeKubeconfig(path, access);
  expect(readFileSync(path, 'utf8')).toContain(access.server);
});

test.each([
  ['a manifest', 'apiVersion: v1\nkind: Pod\n', 'its kind is Pod'],
  ['a story', 'name: short\nend: 10s\n', 'it has the field name'],
])('%s is not merged with', (_, text, what) => {
  expect(() => mergeKubeconfig(text, access)).toThrow(`is not a kubeconfig: ${what}`);
});

test('a file with only a comment keeps it', () => {
  expect(mergeKubeconfig('# mine\n', access)).toMatch(/^# mine\n.*name: troupe/s);
});

test('it is written through a link, and a draft beside it stays', () => {
  const at = (name: string) => join(folder, `linked-${name}`);
  writeFileSync(at('real'), existing, { mode: 0o644 });
  writeFileSync(at('config.new'), 'a draft');
  symlinkSync(at('real'), at('config'));
  writeKubeconfig(at('config'), access);
  expect(readFileSync(at('real'), 'utf8')).toContain(btoa('KEY'));
  expect([statSync(at('real')).mode & 0o777, readFileSync(at('config.new'), 'utf8')]).toEqual([0o600, 'a draft']);
});

describe('two clusters in one file', () => {
  const first = { ...access, cluster: 'c' };
  const second = { ...first, authority: 'another CA', server: 'https://127.0.0.1:7443' };
  /** Returns the file of the first cluster, as a process with that number has written it. */
  const writtenBy = (pid: number) => mergeKubeconfig('', first).replace(/pid: \d+\n.*startedTicks: .*/, `pid: ${pid}`);
  const ended = 2 ** 30;

  test.each([
    ['another name', writtenBy(ended), { ...second, cluster: 'b' }, ['troupe', 'troupe-b']],
    ['the same name, while the first runs', writtenBy(process.ppid), second, ['troupe', 'troupe-c']],
    ['the same name, after the first has ended', writtenBy(ended), second, ['troupe']],
    ['the same authority', writtenBy(process.ppid), { ...second, authority: first.authority }, ['troupe']],
  ])('with %s', (_, text, next, names) => {
    const merged = mergeKubeconfig(text, next);
    const { contexts, clusters, 'current-context': current } = parse(merged);
    expect(contexts).toMatchObject(names.map((name) => ({ name, context: { cluster: name } })));
    expect(current).toBe(names.at(-1));
    expect(clusters.at(-1)).toMatchObject({ name: current, cluster: { server: second.server } });
    expect(mergeKubeconfig(merged, next)).toBe(merged);
  });

  test('a real cluster of the same name keeps its entry', () => {
    const { clusters } = parse(mergeKubeconfig(existing, { ...access, name: 'work' }));
    expect(clusters).toMatchObject([{ cluster: { server: 'https://work' } }, { name: 'troupe' }, { name: 'work-2' }]);
  });
});

test('stored keys are used again, and the authority issues new certificates', async () => {
  const storedKeys = new Map<string, string>();
  const store = {
    readKey: (name: string) => storedKeys.get(name),
    storeKey: (name: string, pem: string) => void storedKeys.set(name, pem),
  };
  const options = { store };
  const first = await makeCredentials(Date.now(), options);
  const second = await makeCredentials(Date.now(), options);
  expect(second.authority).toEqual(first.authority);
  expect(second.serviceAccountKey).toBe(first.serviceAccountKey);
  expect(second.admin.certificate).not.toBe(first.admin.certificate);
  expect([...storedKeys.keys()].sort()).toEqual(['ca.crt', 'ca.key', 'sa.key']);
});
