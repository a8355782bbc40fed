/** Reads what a check is about: the files that the user names, or the best target below the one folder among them. */

import { basename, normalize, resolve } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { projectFolderAt } from '../../cluster/manifests/project.ts';
import { type ApplicationOptions, type ApplicationRead, readApplication } from '../../lab/sources/read-application.ts';
import { refusedLinksNote } from '../../lab/sources/source-files.ts';
import { readApplicationFile } from '../../lab/story/application-file.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import type { ListedTarget } from '../report/check-report.ts';
import { findTargets, isSample, tierOf } from './find-targets.ts';
import { sampleFolder } from './folder-targets.ts';
import { RepositoryIndex } from './repository-index.ts';
import type { Target } from './target.ts';

/** How a target is chosen and read. */
export interface TargetOptions extends Pick<ApplicationOptions, 'applicationFile' | 'entry' | 'values' | 'isOffline'> {
  readonly files: Files;
  /** The name of a target that the user wants. */
  readonly target?: string | undefined;
  /** The user's name for the folder, if that is a copy. */
  readonly namedAs?: string | undefined;
}

/** An application, and where it is from. */
export interface TargetRead extends ApplicationRead {
  /** Undefined where the files leave nothing to choose. */
  readonly target: Target | undefined;
  /** With what the tools have printed for it. */
  readonly files: Files;
}

/** The targets that are read at most until one can be played. */
const attemptsMax = 8;

/** The targets below the paths of a command. */
export class TargetChoice {
  /** The best first. Empty unless the paths have exactly one folder, with more in it than one application's files. */
  readonly targets: readonly Target[] = [];
  readonly #paths: readonly string[];
  readonly #options: TargetOptions;
  readonly #index: RepositoryIndex | undefined;
  readonly #others: readonly string[];
  /** The target that the application file names. */
  readonly #stored: string | undefined;
  readonly #failures = new Map<Target, Mistake>();

  constructor(paths: readonly string[], options: TargetOptions) {
    const { files, applicationFile, values = [], isOffline, namedAs } = options;
    const named = paths.map((path) =>
      (projectFolderAt(normalize(path), files) ?? normalize(path)).replace(/(.)\/$/, '$1'),
    );
    const [root, ...more] = named.filter((path) => files.kindOf(path) === 'folder');
    this.#paths = paths;
    this.#options = options;
    this.#others = named.filter((path) => path !== root);
    const hasFile = applicationFile !== undefined && files.kindOf(applicationFile) !== undefined;
    this.#stored = hasFile ? readApplicationFile(applicationFile, files, [])?.known.target : undefined;
    if (root === undefined || more.length > 0) return;
    const index = new RepositoryIndex(root, files, namedAs);
    const repository = basename(files.realPath === undefined ? root : resolve(namedAs ?? root));
    const found = findTargets(index, { values, isOffline, repository, wanted: options.target ?? this.#stored });
    const [only] = found;
    const isPlain =
      found.length === 1 && only?.kind === 'manifests' && index.charts.length + index.kustomizations.length === 0;
    const manifests = () =>
      index.paths.filter((path) => index.file(path).objects.length > 0 && !index.file(path).isClue);
    if (isPlain && manifests().every((path) => only.source.found.includes(path))) return;
    this.#index = index;
    const renamed = (name: string) =>
      namedAs === undefined
        ? name
        : name
            .replaceAll(`${root}/`, `${normalize(`${namedAs}/`).replace(/^\.\/$/, '')}`)
            .replace(root, normalize(namedAs).replace(/(.)\/$/, '$1'));
    this.targets = found.map((one) => ({ ...one, name: renamed(one.name) }));
  }

  /** Returns the targets of production that are in the repository; if no name says that, those that are nearest to it. */
  get ofProduction(): Target[] {
    const real = this.targets.filter(
      (one) => this.#index && !isSample(one, this.#index) && one.source.found.length > 0 && !one.hasPointers,
    );
    // One that is broken is among them, since a pull request may have broken it.
    const best = Math.min(...real.filter((one) => !one.obstacle).map(tierOf));
    return this.targets.filter((one) => (real.includes(one) && tierOf(one) <= best) || one.name === this.#stored);
  }

  /** Returns the target that the user or the application file names. @throws InputError for a name that none has */
  get wanted(): Target | undefined {
    const { target } = this.#options;
    const find = (name: string | undefined) =>
      this.targets.find((one) => one.name === name || one.name === normalize(name ?? '').replace(/\/$/, ''));
    if (target === undefined) return this.#stored === undefined ? undefined : find(this.#stored);
    const found = find(target);
    if (found !== undefined) return found;
    const names = this.targets.map(({ name }) => name);
    const close = closestWord(target, names);
    const fix = close === undefined ? `name one of these: ${joinNames(names)}` : `did you mean "${close}"?`;
    const mistake = {
      what: 'there is no such target',
      fix: names.length > 0 ? fix : 'omit it: there is nothing to choose from',
    };
    throw new InputError([{ file: `--target ${target}`, ...mistake }], 'bad-usage');
  }

  /** Reads the wanted target, or else the best one that can be read. If none can, the result has the mistakes of the best. */
  readBest(): TargetRead {
    const { wanted } = this;
    const [best] = this.targets;
    if (wanted !== undefined || best === undefined) return this.read(wanted);
    const index = this.#index as RepositoryIndex;
    const first = this.read(best);
    const next = this.targets
      .slice(1)
      .filter((one) => !one.obstacle && !one.hasPointers && isSample(one, index) === isSample(best, index));
    if (first.mistakes.length === 0) return first;
    for (const target of next.slice(0, attemptsMax - 1)) {
      const read = this.read(target);
      if (read.mistakes.length > 0) continue;
      const [{ file, what, fix = '' }] = first.mistakes as [Mistake];
      // Another environment says little about this one.
      const isSame = target.workloads.some((name) => name !== '?' && best.workloads.includes(name));
      if (tierOf(target) > tierOf(best) && (isSame || target.environment !== undefined))
        read.gaps.unread.unshift({ name: best.name, what: `${best.name} cannot be read: ${file}: ${what}`, fix });
      return read;
    }
    // The mistakes of the best target say it all.
    this.#failures.clear();
    return first;
  }

  /** Reads a target; without one, all that the paths have. */
  read(target: Target | undefined): TargetRead {
    const { applicationFile, entry, values, isOffline } = this.#options;
    const files = { ...this.#options.files, rendered: new Map(this.#options.files.rendered) };
    const how = { files, applicationFile, entry, values, isOffline };
    const index = this.#index;
    if (target === undefined || index === undefined) {
      const read = readApplication(this.#paths, how);
      return { ...read, isFileChanged: read.isFileChanged && this.#stored === undefined, target, files };
    }
    const clues = index.paths.filter((path) => index.file(path).isClue && !sampleFolder.test(index.ownPart(path)));
    const isChoice = this.targets.length > 1 && this.#options.target === undefined;
    const isStale = !this.targets.some(({ name }) => name === this.#stored) && this.targets.length > 1;
    const readWith = (more: readonly string[]) =>
      readApplication(this.#others, {
        ...how,
        ...target.source,
        found: [...target.source.found, ...more],
        keptTarget: isChoice && isStale ? target.name : undefined,
      });
    let read = readWith(target.obstacle === undefined ? clues : []);
    // A Compose file of another part of the repository must not be in the way.
    if (read.mistakes.some(({ file }) => clues.includes(file))) read = readWith([]);
    const { position, what, fix } = target.obstacle ?? {};
    const mistakes =
      what === undefined ? read.mistakes : [{ file: position?.file ?? target.name, what, fix: fix ?? '' }];
    if (mistakes[0] !== undefined) this.#failures.set(target, mistakes[0]);
    read.gaps.warnings.push(...(target.warnings ?? []));
    if (isChoice && isStale && this.#stored !== undefined)
      read.gaps.warnings.push(`${applicationFile} names the target ${this.#stored}, which is not here.`);
    const refused = index.refused.length === 0 ? [] : [refusedLinksNote(index.refused)];
    // The file is about one target.
    const isOwnFile = isChoice || this.#stored === undefined || target.name === this.#stored;
    return {
      ...read,
      mistakes,
      notes: [...refused, ...read.notes],
      isFileChanged: read.isFileChanged && isOwnFile,
      target,
      files,
    };
  }

  /** Lists all targets, those that are `checked` first; none where the user has named the only one. */
  list(checked: readonly Target[], reason?: string): ListedTarget[] {
    const [only] = this.targets;
    const isPlainlyNamed = this.targets.length === 1 && only?.name === this.#index?.root;
    const others = this.targets.filter((one) => !checked.includes(one));
    return (isPlainlyNamed ? [] : [...checked, ...others]).map((target) => {
      const { name, kind, environment, obstacle } = target;
      const failure = this.#failures.get(target);
      const words = target.words?.map((word) => (word === '--values' ? word : word.replace(/^-/, './-')));
      const command = ['troupe check', ...(words ?? [...this.#paths, `--target=${name}`]).map(shellQuote)].join(' ');
      const problem = obstacle ?? failure;
      return {
        ...{ name, kind, ...(environment && { environment }), command, isChecked: checked.includes(target) },
        ...(checked.includes(target) && { reason: reason ?? this.#reasonFor(target) }),
        ...(problem && {
          problem: { what: obstacle ? problem.what : `${failure?.file}: ${problem.what}`, fix: problem.fix ?? '' },
        }),
      };
    });
  }

  #reasonFor(target: Target): string {
    if (this.#options.target !== undefined) return 'as --target says';
    if (target.name === this.#stored) return `as ${this.#options.applicationFile} says`;
    if (this.targets.length === 1)
      return `the only target here${tierOf(target) > 1 ? ', though it is not named for production' : ''}`;
    if (target !== this.targets[0]) return 'the best target that can be read';
    const alike = this.targets.filter((one) => tierOf(one) === tierOf(target) && !one.obstacle).length;
    const main = `of ${alike} such targets it looks most like the main application, by its name and its way in`;
    const environment =
      target.environment === 'production' ? 'it is named for production' : 'no target is named for production';
    return `since ${environment}${alike > 1 ? `, and ${main}` : ''}`;
  }
}
