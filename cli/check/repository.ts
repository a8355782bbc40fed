/** Reads an earlier commit of a git repository into a temporary folder. The work tree and the index are not touched. */

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdirSync, mkdtempSync, realpathSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { manifestFileName } from '../../check/sources/pipeline-gaps.ts';
import type { Checkout } from '../../check/targets/gitops/own-repository.ts';
import { workTreeOf } from '../../cluster/files/repository-disk.ts';
import { InputError } from '../../protocol/text/input-error.ts';

/** A repository that was unpacked or committed as files has its own configuration, which can name programs. */
const safeSettings = [
  '-c',
  'core.fsmonitor=false',
  '-c',
  'core.hooksPath=/dev/null',
  '-c',
  'safe.bareRepository=explicit',
];

/** Runs git in a folder. Returns what it printed, or why it failed. */
function git(
  folder: string,
  words: readonly string[],
  { input = '', env = {} } = {},
): { text: string; error?: string } {
  const { status, stdout, stderr, error } = spawnSync('git', ['-C', folder, ...safeSettings, ...words], {
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
    input,
    // A hook of git runs with variables that name the repository by a relative path.
    env: {
      ...process.env,
      GIT_DIR: undefined,
      GIT_WORK_TREE: undefined,
      GIT_INDEX_FILE: undefined,
      GIT_LFS_SKIP_SMUDGE: '1',
      ...env,
    },
  });
  if (status === 0) return { text: stdout };
  return {
    text: '',
    error: error === undefined ? (stderr.trim().split('\n', 1)[0] ?? '') : `git cannot be run: ${error.message}`,
  };
}

function folderOf(path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return path;
  return dirname(path) === path ? '.' : folderOf(dirname(path));
}

/** Returns a path from a root with `/`, after the links in its folder. */
function pathFrom(root: string, path: string): string {
  const folder = folderOf(path);
  return relative(root, join(realpathSync(folder), relative(folder, path))).replaceAll(sep, '/');
}

/** Returns a function that names files from the root of the repository that has `path`, or else from here. */
export function repositoryPaths(path: string): (file: string) => string {
  const root = workTreeOf(realpathSync(folderOf(path))) ?? realpathSync('.');
  return (file) => pathFrom(root, file);
}

/** Returns what git knows about the checkout that has a path. A pull request also stands for the branch of its `base`. */
export function checkoutOf(path: string, base: string | undefined): Checkout | undefined {
  const root = workTreeOf(realpathSync(folderOf(path)));
  if (root === undefined) return undefined;
  const lines = (...words: string[]) => git(root, words).text.split('\n').filter(Boolean);
  const addresses = lines('config', '--get-regexp', '^remote\\..*\\.url$').map((line) =>
    line.slice(line.indexOf(' ') + 1),
  );
  const commits = lines('rev-parse', 'HEAD');
  const names = [
    ...lines('for-each-ref', '--points-at=HEAD', '--format=%(refname:short)'),
    ...lines('symbolic-ref', '--short', 'refs/remotes/origin/HEAD'),
    ...(base === undefined
      ? []
      : lines('for-each-ref', `--points-at=${base}`, '--format=%(refname:short)', 'refs/heads', 'refs/remotes')),
    ...(base === undefined ? [] : [process.env.GITHUB_BASE_REF ?? '']),
  ];
  return {
    // A folder says nothing about which repository this is.
    remotes: addresses.filter((address) => address.includes(':') && !address.startsWith('file:')),
    revisions: [...commits, ...names.map((name) => name.replace(/^origin\//, ''))],
  };
}

/** The temporary copy of a commit. */
interface CommitCopy {
  /** Returns where a path of the command is in the copy; undefined if the commit does not have it. */
  readonly pathAtBase: (path: string) => string | undefined;
  readonly pathInWorkTree: (fileAtBase: string) => string;
  /** Returns the files that differ from the commit, as paths from a folder. */
  readonly changedBelow: (folder: string) => string[];
}

/** A commit of the repository that has some manifests. */
export class EarlierCommit {
  readonly ref: string;
  readonly commit: string;
  readonly #root: string;

  /** @throws InputError where `path` is in no repository, or that does not have the commit */
  constructor(ref: string, path: string) {
    const refuse = (what: string, fix: string) => new InputError([{ file: `--base ${ref}`, what, fix }]);
    const root = workTreeOf(realpathSync(folderOf(path)));
    const error = root === undefined ? 'not a git repository' : git(root, ['rev-parse', '--show-toplevel']).error;
    if (root === undefined || error !== undefined)
      throw refuse(`cannot read the git repository of ${path}: ${error}`, 'check manifests in a clone, or omit --base');
    this.ref = ref;
    this.#root = root;
    const commitOf = (name: string) =>
      git(this.#root, ['rev-parse', '--verify', '--quiet', `${name}^{commit}`]).text.trim();
    this.commit = commitOf(ref);
    if (this.commit !== '') return;
    if (commitOf(`origin/${ref}`) !== '')
      throw refuse('there is no such branch, tag or commit', `did you mean --base origin/${ref}?`);
    if (git(this.#root, ['rev-parse', '--is-shallow-repository']).text.trim() === 'true') {
      throw refuse(
        'this shallow clone does not have that commit',
        'fetch it; in GitHub Actions, set fetch-depth: 0 for actions/checkout',
      );
    }
    throw refuse('there is no such branch, tag or commit', 'check its name, or run git fetch');
  }

  /** Returns its parent, and then the commit before each earlier edit of the files that now differ from it. */
  earlierVersions(count: number): string[] {
    const changed = git(this.#root, ['diff-index', '--name-only', '-z', this.commit]).text.split('\0').slice(0, -1);
    const words = ['rev-list', '--first-parent', `--max-count=${count}`, this.commit, '--', ...changed];
    const edits = git(this.#root, ['--literal-pathspecs', ...words])
      .text.split('\n')
      .slice(0, -1);
    const parents = [this.commit, ...edits].map((one) =>
      git(this.#root, ['rev-parse', '--verify', `${one}^`]).text.trim(),
    );
    return [...new Set(parents)].filter((one) => one !== '').slice(0, count);
  }

  /** Calls `read` while a copy of the commit exists. What git does not track is the same on both sides. */
  read<Result>(paths: readonly string[], read: (copy: CommitCopy) => Result): Result {
    const temporary = mkdtempSync(join(tmpdir(), 'troupe-base-'));
    const copy = join(temporary, basename(this.#root));
    try {
      // With a `.git`, the copy has the same limit for links as the repository.
      mkdirSync(join(copy, '.git'), { recursive: true });
      const changed = this.#checkOut(copy, paths, { GIT_INDEX_FILE: join(temporary, 'index') });
      const changedBelow = (folder: string) =>
        changed.map((file) => relative(realpathSync(folder), join(this.#root, file)));
      const pathInWorkTree = (file: string) =>
        file.startsWith(copy) ? relative(realpathSync('.'), this.#root + file.slice(copy.length)) || '.' : file;
      return read({ pathAtBase: (path) => this.#pathAtBase(path, copy), pathInWorkTree, changedBelow });
    } finally {
      rmSync(temporary, { recursive: true, force: true });
    }
  }

  /** Returns the files that differ in the work tree. */
  #checkOut(copy: string, paths: readonly string[], env: Record<string, string>): string[] {
    const run = (words: readonly string[], input = '') => {
      const { text, error } = git(
        this.#root,
        ['-c', 'core.splitIndex=false', '-c', 'core.sparseCheckout=false', ...words],
        { input, env },
      );
      if (error === undefined) return text;
      throw new InputError([
        { file: `--base ${this.ref}`, what: `git cannot read the commit: ${error}`, fix: 'run git fetch' },
      ]);
    };
    run(['read-tree', this.commit]);
    const entries = run(['ls-files', '--stage', '-z']).split('\0').slice(0, -1);
    const named = new Set(paths.map((path) => pathFrom(this.#root, path)));
    const files = entries.map((entry) => entry.slice(entry.indexOf('\t') + 1));
    // An overlay or a chart can refer to any file.
    const needsAll = files.some((file) => /^(Chart\.yaml|kustomization\.ya?ml|Kustomization)$/.test(basename(file)));
    const isLink = (i: number) => entries[i]?.startsWith('120000');
    const isSource = (file: string) => manifestFileName.test(file) || /\.(sourceignore|jsonnet)$/.test(file);
    const needed = files.filter((file, i) => needsAll || isLink(i) || named.has(file) || isSource(file));
    run(['checkout-index', `--prefix=${copy}/`, '-z', '--stdin'], needed.map((file) => `${file}\0`).join(''));
    for (const file of files) if (basename(file) === 'Chart.yaml') this.#copyDownloads(join(file, '../charts'), copy);
    return run(['ls-files', '--modified', '--others', '--exclude-standard', '-z']).split('\0').slice(0, -1);
  }

  /** Copies what `helm dependency build` has downloaded, which is rarely committed. What is committed is a change. */
  #copyDownloads(charts: string, copy: string): void {
    if (lstatSync(join(copy, charts), { throwIfNoEntry: false }) !== undefined) return;
    for (const file of this.#listed(charts, '--others'))
      cpSync(join(this.#root, file), join(copy, file), { recursive: true, verbatimSymlinks: true });
  }

  /** Returns the files at a path that git tracks now, or the others. It follows no link. */
  #listed(path: string, which: '--cached' | '--others'): string[] {
    return git(this.#root, ['--literal-pathspecs', 'ls-files', which, '-z', '--', path]).text.split('\0').slice(0, -1);
  }

  #pathAtBase(path: string, copy: string): string | undefined {
    const name = pathFrom(this.#root, path);
    const isOutside = name === '..' || name.startsWith('../') || isAbsolute(name);
    if (isOutside) return resolve(path);
    const former = existsSync(join(copy, name)) ? name : this.#formerName(name);
    if (former === undefined) {
      const isIgnored = git(this.#root, ['check-ignore', '--quiet', '--', name]).error === undefined;
      return isIgnored && this.#listed(name, '--cached').length === 0 ? resolve(path) : undefined;
    }
    return join(copy, former);
  }

  /** Returns what a file or folder was called, by the files that git finds to be renamed. */
  #formerName(name: string): string | undefined {
    const words = git(this.#root, [
      'diff-index',
      '-M',
      '--diff-filter=R',
      '--name-status',
      '-z',
      this.commit,
    ]).text.split('\0');
    for (let i = 0; i + 2 < words.length; i += 3) {
      const [before = '', now = ''] = words.slice(i + 1, i + 3);
      if (now === name) return before;
      if (!now.startsWith(`${name}/`)) continue;
      const depth = now.slice(name.length + 1).split('/').length;
      return before.split('/').slice(0, -depth).join('/');
    }
    return undefined;
  }
}
