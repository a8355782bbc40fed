/** Tests how an earlier commit is read, with the real git. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { EarlierCommit, repositoryPaths } from '../../cli/check/repository.ts';
import { ShopRepository } from './shop-repository.ts';

let repository: ShopRepository;
beforeEach(() => {
  repository = new ShopRepository({ first: { a: 1 } });
});
afterEach(() => repository.remove());
const at = (path: string) => join(repository.folder, path);

/** Returns what a file below a path had on the branch main. */
function textAtBase(path: string, file = ''): string | undefined {
  return new EarlierCommit('main', at(path)).read([at(path)], ({ pathAtBase }) => {
    const former = pathAtBase(at(path));
    return former && readFileSync(join(former, file), 'utf8');
  });
}

test('the base is read without a change of the index or the work tree, and its copy is removed', () => {
  repository.write('a: 2\n');
  const index = readFileSync(at('.git/index'));
  expect(textAtBase('k8s', 'shop.yaml')).toBe('a: 1\n');
  expect(readFileSync(at('.git/index'))).toEqual(index);
  expect(repository.git('status', '--short')).toBe(' M k8s/shop.yaml\n');
  expect(
    existsSync(new EarlierCommit('main', at('k8s')).read([], ({ pathAtBase }) => pathAtBase(at('k8s')) ?? at(''))),
  ).toBe(false);
});

test('renamed files and folders are followed, new ones are missing, and ignored ones are the same on both sides', () => {
  repository.git('mv', 'k8s', 'my deploy');
  repository.write('b: 1\n', 'new.yaml');
  repository.write('c: 1\n', 'rates.json');
  repository.write('rates.json\n', '.gitignore');
  expect(textAtBase('my deploy', 'shop.yaml')).toBe('a: 1\n');
  expect(['my deploy/shop.yaml', 'new.yaml', 'rates.json'].map((path) => textAtBase(path))).toEqual([
    'a: 1\n',
    undefined,
    'c: 1\n',
  ]);
  expect(repositoryPaths(at('my deploy'))(at('my deploy/shop.yaml'))).toBe('my deploy/shop.yaml');
});

test('a chart has all its files at the base, also its downloaded dependencies', () => {
  for (const file of ['Chart.yaml', 'files/app.conf']) repository.write('old', `chart/${file}`);
  repository.git('add', '.');
  repository.git('commit', '--message=chart');
  repository.write('downloaded', 'chart/charts/redis.tgz');
  expect([textAtBase('chart', 'files/app.conf'), textAtBase('chart', 'charts/redis.tgz')]).toEqual([
    'old',
    'downloaded',
  ]);
});

test('a commit that a shallow clone lacks is refused with the fix', () => {
  repository.git('commit', '--allow-empty', '--message=second');
  repository.git('clone', '--depth=1', pathToFileURL(repository.folder).href, 'clone');
  expect(() => new EarlierCommit('HEAD~1', at('clone/k8s'))).toThrow('fetch-depth: 0');
  expect(() => new EarlierCommit('mian', at('k8s'))).toThrow('there is no such branch, tag or commit');
});

test('what a pull request commits never stands in for its base', () => {
  repository.write('old', 'chart/Chart.yaml');
  repository.git('add', '.');
  repository.git('commit', '--message=chart');
  repository.git('switch', '--create', 'change');
  for (const file of ['chart/charts/new.tgz', 'new/shop.yaml']) repository.write('new', file);
  repository.write('new\ncharts\n', '.gitignore');
  repository.git('add', '--force', '.');
  expect(textAtBase('new', 'shop.yaml')).toBeUndefined();
  expect(() => textAtBase('chart', 'charts/new.tgz')).toThrow('ENOENT');
});

test('a repository that is committed as files is not taken for the one that is checked', () => {
  repository.git('clone', '--bare', '.', 'k8s/inner');
  const settings = `[core]\nbare = false\nworktree = .\nfsmonitor = "touch ${at('ran')}; false"\n`;
  repository.write(`[core]\nrepositoryformatversion = 0\n${settings}`, 'k8s/inner/config');
  expect(repositoryPaths(at('k8s/inner'))(at('k8s/inner/a.yaml'))).toBe('k8s/inner/a.yaml');
  expect([textAtBase('k8s/inner'), existsSync(at('ran'))]).toEqual([undefined, false]);
});
