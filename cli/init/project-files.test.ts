/** `troupe init` finds the files that Compose would read, and the manifests and variables of a project. */

import { expect, test } from 'vitest';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { findComposeFiles, findEnvFile, findEnvStandIn, findManifests, isComposeFile } from './project-files.ts';

const treeOf = (names: string) => temporaryTree(Object.fromEntries(names.split(' ').map((name) => [name, ''])));

test.each<[string, string[]]>([
  ['README', []],
  ['docker-compose.yml compose.yml compose.yaml', ['compose.yaml']],
  ['docker-compose.yaml docker-compose.yml', ['docker-compose.yml']],
  ['compose.yaml compose.override.yml', ['compose.yaml', 'compose.override.yml']],
  ['compose.yaml compose.prod.yaml', ['compose.yaml']],
  ['docker-compose.dev.yml docker/compose.yaml', ['docker-compose.dev.yml']],
  ['infra/compose.yaml docker/compose.yaml', ['docker/compose.yaml']],
  ['deploy infra/compose.yaml', ['infra/compose.yaml']],
])('the Compose files among %s', (names, files) => {
  const at = treeOf(names);
  expect(findComposeFiles(at())).toEqual(files.map((file) => at(file)));
});

test('the user chooses between Compose files with unusual names', () => {
  expect(() => findComposeFiles(treeOf('compose.b.yml compose.a.yml')())).toThrow('compose.a.yml and compose.b.yml');
});

test('a Compose file is known by its name or its content', () => {
  const services = 'services: { a: { image: a } }';
  const at = temporaryTree({ 'compose.yml': '', 'a.yaml': services, 'a.txt': services, 'pod.yaml': 'kind: Pod' });
  const names = ['compose.yml', 'a.yaml', 'a.txt', 'pod.yaml', 'compose.yaml'];
  expect(names.filter((name) => isComposeFile(at(name)))).toEqual(['compose.yml', 'a.yaml']);
});

test.each([
  ['.env.example .env', '.env'],
  ['.env.dist .env.sample', '.env.sample'],
  ['env-example-b env-example-a', 'env-example-a'],
  ['.env/bin', undefined],
  ['.env.production', undefined],
])('the variables among %s', (names, file) => {
  const at = treeOf(names);
  expect(findEnvFile(at())).toBe(file && at(file));
});

test('of several examples, the one that the Dockerfile names counts', () => {
  const at = temporaryTree({ 'env-example-a': '', 'env-example-b': '', Dockerfile: 'COPY env-example-b .env' });
  expect(findEnvFile(at())).toBe(at('env-example-b'));
});

test.each([
  ['docker/.env .env', undefined],
  ['docker/.env.example .env', 'docker/.env.example'],
  ['.env', '.env'],
])('what stands in for docker/.env among %s', (names, file) => {
  const at = treeOf(names);
  expect(findEnvStandIn(at('docker/compose.yaml'), at())).toBe(file && at(file));
});

test('the manifests are in the first usual folder that has a workload', () => {
  const settings = { 'k8s/a.yaml': '{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }' };
  const at = temporaryTree({
    ...settings,
    'deploy/a.yaml': '{ apiVersion: apps/v1, kind: Deployment, metadata: { name: a } }',
  });
  expect(findManifests(at())).toBe(at('deploy'));
  expect(findManifests(temporaryTree(settings)())).toBeUndefined();
});
