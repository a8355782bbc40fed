/** What git and Docker ignore, each by its own rules, and what of that is the output of a build. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { basename, dirname, extname, join, resolve } from 'node:path';
import type { Ignore } from 'ignore';
import { InputError } from '../../../protocol/text/input-error.ts';
import { isFile } from './imports.ts';

const require = createRequire(import.meta.url);
/** A name that only a pattern for everything in a folder matches. */
const anyName = 'troupe-any-name';
const builtPattern = /\.([cm]?[jt]s|[jt]sx|map|wasm)$/;

/** Returns the way from a folder to a path below it; undefined for any other path. */
export function wayFrom(folder: string, path: string): string | undefined {
  const start = folder.endsWith('/') ? folder : `${folder}/`;
  return path.startsWith(start) ? path.slice(start.length) : undefined;
}

/** One file with patterns. Its names are relative to its folder, and that of a directory ends with a slash. */
interface IgnoreFile {
  readonly folder: string;
  /** Returns whether it ignores a name, or a directory above that. */
  ignores(name: string): boolean;
}

class GitFile implements IgnoreFile {
  readonly folder: string;
  /** For each directory, the patterns under which it is not ignored. A deeper file may have brought it back. */
  readonly #within = new Map<string, Ignore>();
  readonly #patterns: Ignore;

  constructor(folder: string, text: string) {
    this.folder = folder;
    this.#patterns = gitPatterns().add(text);
  }

  ignores(name: string): boolean {
    return this.#patterns.ignores(name);
  }

  /** Returns what its last matching pattern says of a name itself; undefined if none matches. */
  decide(name: string): boolean | undefined {
    const { ignored, unignored } = this.#patternsIn(dirname(name)).test(name);
    return ignored || (unignored ? false : undefined);
  }

  #patternsIn(directory: string): Ignore {
    if (directory === '.') return this.#patterns;
    return this.#within.getOrInsertComputed(directory, () => {
      const outer = this.#patternsIn(dirname(directory));
      if (!outer.ignores(`${directory}/`)) return outer;
      return gitPatterns()
        .add(outer)
        .add(`!/${directory.replace(/[\\*?[\] ]/g, '\\$&')}/`);
    });
  }
}

function gitPatterns(): Ignore {
  return require('ignore')({ ignoreCase: process.platform === 'darwin', allowRelativePaths: true });
}

class DockerFile implements IgnoreFile {
  readonly folder: string;
  /** Unlike git, Docker lets an exception bring back a file from an ignored directory. */
  readonly hasExceptions: boolean;
  readonly #patterns: { ignores(name: string): boolean };

  constructor(folder: string, text: string) {
    this.folder = folder;
    this.hasExceptions = /^[ \t]*!/m.test(text);
    this.#patterns = require('@balena/dockerignore')({ ignorecase: false }).add(text);
  }

  ignores(name: string): boolean {
    return this.#patterns.ignores(name.replace(/\/$/, ''));
  }
}

/** What applies in a folder. Of git's files, a later one overrules an earlier one. */
interface Rules {
  readonly git: readonly GitFile[];
  readonly docker: readonly DockerFile[];
  /** The files that git tracks although they are hidden or a pattern matches them, and their folders. */
  readonly tracked: ReadonlySet<string>;
}

const noRules: Rules = { git: [], docker: [], tracked: new Set() };

/** Returns the files among some paths, as texts. @throws InputError, since an unknown pattern may keep a secret */
function textsOf(...paths: readonly string[]): string[] {
  return paths.filter(isFile).map((file) => {
    try {
      return readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
    } catch (error) {
      const what = `cannot be read (${(error as NodeJS.ErrnoException).code}), so it is not known what it ignores`;
      throw new InputError([{ file, what, fix: 'check its permissions' }]);
    }
  });
}

/** Returns the rules that a repository has outside of its work tree. Without git, they are sought in their usual places. */
function rulesOfRepository(folder: string): Rules {
  const ask = (...args: string[]) => {
    const { status, stdout } = spawnSync('git', args, { cwd: folder, encoding: 'utf8', maxBuffer: 2 ** 28 });
    return status === 0 ? stdout.replace(/\n$/, '') : undefined;
  };
  const usual = join(process.env.XDG_CONFIG_HOME || join(homedir(), '.config'), 'git/ignore');
  const ofUser = ask('config', '--path', 'core.excludesFile') ?? usual;
  const ofClone = ask('rev-parse', '--git-path', 'info/exclude') ?? '.git/info/exclude';
  const names = ask('ls-files', '-z', '--cached', '--ignored', '--exclude-standard', '--exclude=.*')?.split('\0');
  const tracked = new Set<string>();
  for (const name of names?.filter(Boolean) ?? [])
    for (let at = name; at !== '.'; at = dirname(at)) tracked.add(join(folder, at));
  return {
    git: textsOf(resolve(folder, ofUser), resolve(folder, ofClone)).map((text) => new GitFile(folder, text)),
    docker: [],
    tracked,
  };
}

/** The ignore files on the way to a package, and in it. Paths are real. */
export class IgnoreFiles {
  readonly #rules = new Map<string, Rules>();
  readonly #packages = new Set<string>();
  readonly #outputs = new Set<string>();

  /** Adds the folder of a package. A file above it may ignore all of it, as for a build that has its own `package.json`. */
  addPackage(folder: string): void {
    this.#packages.add(folder);
  }

  /** Adds a folder that a build has written. */
  addOutput(folder: string): void {
    this.#outputs.add(folder);
  }

  /** Returns whether git or Docker ignores a path, other than as a part of such a folder. @throws InputError */
  ignores(path: string, isDirectory = false): boolean {
    const { git, tracked } = this.#rulesIn(dirname(path));
    const slash = isDirectory ? '/' : '';
    if (this.isIgnoredByDocker(path, isDirectory)) return true;
    if (tracked.has(path)) return false;
    const inOutput = new Map(git.map((file) => [file, this.#decideInOutput(file, path, isDirectory)]));
    if ([...inOutput.values()].includes(true)) return true;
    const deciding = git.filter((file) => inOutput.get(file) === undefined).reverse();
    // Nothing brings back a file from a directory that git ignores.
    for (let at = path; at !== dirname(at); at = dirname(at)) {
      const verdicts = deciding.map((file) => {
        const name = wayFrom(file.folder, at);
        return name === undefined ? undefined : file.decide(at === path ? `${name}${slash}` : `${name}/`);
      });
      if (verdicts.find((verdict) => verdict !== undefined)) return true;
    }
    return false;
  }

  /** The same for Docker alone. */
  isIgnoredByDocker(path: string, isDirectory: boolean): boolean {
    return this.#rulesIn(dirname(path)).docker.some(
      (file) =>
        !(isDirectory && file.hasExceptions) &&
        (this.#decideInOutput(file, path, isDirectory) ?? file.ignores(wayFrom(file.folder, path) as string)),
    );
  }

  /** Returns whether git tracks a hidden file, or something in a hidden folder. @throws InputError */
  isTracked(path: string): boolean {
    return this.#rulesIn(dirname(path)).tracked.has(path);
  }

  /**
   * Returns undefined unless a file ignores a whole output that has this path. Then only its patterns for certain names
   * count, such as `*.pem`, since a build may have copied such a file.
   */
  #decideInOutput(file: IgnoreFile, path: string, isDirectory: boolean): boolean | undefined {
    const isBuilt = !isDirectory && builtPattern.test(path);
    const any = isBuilt ? `${anyName}${extname(path)}` : anyName;
    const isCovered = (folder: string, name: string) => {
      const way = wayFrom(file.folder, `${folder}/${name}`);
      return wayFrom(folder, `${path}/`) !== undefined && way !== undefined && file.ignores(way);
    };
    const output =
      [...this.#outputs].find((folder) => isCovered(folder, any)) ??
      [...this.#packages].find((folder) => folder !== file.folder && isCovered(folder, 'package.json'));
    if (output === undefined) return undefined;
    if (isDirectory || file.ignores(any)) return false;
    return file.ignores(isBuilt ? basename(path) : (wayFrom(output, path) as string));
  }

  #rulesIn(folder: string): Rules {
    return this.#rules.getOrInsertComputed(folder, () => {
      const isRepository = existsSync(join(folder, '.git'));
      const isInPackage = [...this.#packages].some((one) => wayFrom(one, folder) !== undefined);
      const isTop = (isRepository && !isInPackage) || folder === dirname(folder);
      const outer = isTop ? noRules : this.#rulesIn(dirname(folder));
      const own = isRepository ? rulesOfRepository(folder) : noRules;
      const git = textsOf(join(folder, '.gitignore')).map((text) => new GitFile(folder, text));
      const docker = textsOf(join(folder, '.dockerignore'), join(folder, 'Dockerfile.dockerignore'));
      return {
        git: [...outer.git, ...own.git, ...git],
        docker: [...outer.docker, ...docker.map((text) => new DockerFile(folder, text))],
        tracked: isRepository ? outer.tracked.union(own.tracked) : outer.tracked,
      };
    });
  }
}
