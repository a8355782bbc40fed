/** Goal: nothing in a checked repository makes Troupe read anything outside it, or read for ever. */

import { describe, expect, test } from 'vitest';
import { repositoryDisk } from '../../cluster/files/repository-disk.ts';
import { remoteAddressesOf } from '../../cluster/manifests/render/kustomize-references.ts';
import { type TreeContents, temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { textOf, workload } from '../../story/application/testing/small-applications.ts';
import { readApplication } from './read-application.ts';

const web = textOf(workload('web', { type: 'NodePort' }));
const outside = { 'outside/other.yaml': textOf(workload('other')), 'outside/kustomization.yaml': 'resources: []' };
const git = { 'repo/.git/config': textOf(workload('token')) };

function check(contents: TreeContents, named = 'repo/k8s') {
  const at = temporaryTree({ ...outside, 'repo/k8s/web.yaml': web, ...contents });
  const files = repositoryDisk([at(named)]);
  const { application, notes, mistakes } = readApplication([at(named)], {
    files,
    applicationFile: at('repo/troupe-app.yaml'),
  });
  const said = [...notes, ...mistakes.map(({ what }) => what)].join('\n').replaceAll(`${at()}/`, '');
  return { workloads: application.workloads.map(({ name }) => name), said };
}

describe.each([
  ['a git repository', git],
  ['a folder without git', {}],
])('in %s', (_, frame) => {
  test.each([
    ['a file outside', '../../outside/other.yaml'],
    ['a folder outside', '../../outside'],
    ['the files of git', '../.git/config'],
    ['a device', '/dev/zero'],
    ['itself', 'link.yaml'],
  ])('a link to %s is not read', (_, target) => {
    const { workloads, said } = check({ ...frame, 'repo/k8s/link.yaml': `-> ${target}` });
    expect(workloads).toEqual(['web']);
    if (target !== '/dev/zero') expect(said).toContain('or in a circle: repo/k8s/link.yaml');
  });

  test('each folder is read once, however many links lead to it', () => {
    const links = Object.fromEntries([...'abcdefgh'].map((name) => [`repo/k8s/${name}`, '-> .']));
    expect(check({ ...frame, ...links })).toEqual({ workloads: ['web'], said: '' });
  });

  test('troupe-app.yaml may not lead outside, even to a file that is not there yet', () => {
    expect(check({ ...frame, 'repo/troupe-app.yaml': '-> ../outside/new.yaml' }).said).toMatch(/leads out of/);
  });
});

test('a link may lead to any other file of its repository', () => {
  const contents = { ...git, 'repo/k8s/link.yaml': '-> ../db.yaml', 'repo/db.yaml': textOf(workload('db')) };
  expect(check(contents).workloads).toEqual(['web', 'db']);
});

test('the path that is checked may be a link of the user, but not one that the repository has brought', () => {
  expect(check({ link: '-> repo/k8s' }, 'link').workloads).toEqual(['web']);
  expect(check({ ...git, 'repo/link': '-> ../outside' }, 'repo/link').said).toContain('leads out of its repository');
});

test('a Compose file includes nothing from outside', () => {
  const { said } = check({ ...git, 'repo/k8s/compose.yaml': 'include: [../../outside/compose.yaml]' });
  expect(said).toContain('which is outside the repository');
});

describe('a kustomization', () => {
  const addressesOf = (text: string, more: TreeContents = {}) => {
    const at = temporaryTree({ ...outside, ...git, 'repo/kustomization.yaml': text, ...more });
    return remoteAddressesOf(at('repo'), repositoryDisk([at('repo')]));
  };
  const plugin = 'apiVersion: builtin\nkind: PatchTransformer\nmetadata: { name: a }\npath: https://example.com/p';

  test.each([
    ['resources: [https://example.com/p]', {}],
    ['Resources: [https://example.com/p]', {}],
    ['components: [base]', { 'repo/base/Kustomization': 'crds: [https://example.com/p]\nbases: [..]' }],
    ['patches: [{ path: https://example.com/p }]', {}],
    ['secretGenerator: [{ files: [key=https://example.com/p] }]', {}],
    ['openapi: { path: https://example.com/p }', {}],
    ['transformers: [a.yaml]', { 'repo/a.yaml': plugin }],
    [`transformers: [${JSON.stringify(plugin)}]`, {}],
    ['transformers: [a]', { 'repo/a/kustomization.yaml': 'resources: [a.yaml]', 'repo/a/a.yaml': plugin }],
  ])('is known to fetch with %j', (text, more) => {
    expect(addressesOf(text, more)).toEqual(['https://example.com/p']);
  });

  test('has repositories among its addresses, but no values and no files', () => {
    const text = `resources: [github.com/a/b/c?ref=v1, "git@example.com:a/b", me@prod.yaml]
configMapGenerator: [{ literals: [URL=https://example.com] }]`;
    expect(addressesOf(text, { 'repo/me@prod.yaml': '' })).toEqual(['github.com/a/b/c?ref=v1', 'git@example.com:a/b']);
  });

  test.each([
    ['resources: [../outside]', {}, 'is outside the repository'],
    ['resources: [base]', { 'repo/base': '-> ../outside' }, 'leads out of its repository'],
    ['configMapGenerator: [{ files: [.git/config] }]', {}, 'is outside the repository'],
    ['configMapGenerator: [{ files: [a@b/../.git/config] }]', {}, 'is outside the repository'],
    ['resources: ["file:///srv/other.git"]', {}, 'is outside the repository'],
    ['resources: ["ssh://example.com/a/b?ref=%2D-upload-pack=sh"]', {}, 'has an option for git'],
    ['generators: [a]', { 'repo/a/kustomization.yaml': 'replacements: []' }, 'changes the configurations of plugins'],
    ['# a\u2028resources: [../outside]', {}, 'read differently'],
  ])('is refused with %j', (text, more, reason) => {
    expect(() => addressesOf(text, more)).toThrow(reason);
  });
});
