/** Reads what a check is about: the files that the user names, or the targets below the one folder among them. */

import { normalize } from 'node:path';
import { type Files, withTexts } from '../../cluster/files/files.ts';
import { projectFolderAt } from '../../cluster/manifests/project.ts';
import type { RemoteChart, UnreadPart } from '../../cluster/manifests/render/render-options.ts';
import { fetchChart } from '../../cluster/manifests/render/tools.ts';
import { closestWord } from '../../protocol/spelling.ts';
import { InputError, type Mistake } from '../../protocol/text/input-error.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { updateApplicationFile } from '../../story/application/file/update-file.ts';
import { readApplicationFile } from '../../story/application-file.ts';
import type { ListedTarget } from '../report/check-report.ts';
import { joinApplications } from '../report/joined-reports.ts';
import {
  type ApplicationOptions,
  type ApplicationRead,
  checkEntry,
  readApplication,
} from '../sources/read-application.ts';
import { refusedLinksNote } from '../sources/source-files.ts';
import { findTargets } from './find-targets.ts';
import { sampleFolder } from './folder-targets.ts';
import type { Checkout } from './gitops/own-repository.ts';
import { likelyProduction, productionTest, tierOf, unusedDefaults } from './production.ts';
import { RenderedSources } from './rendered-sources.ts';
import { RepositoryIndex } from './repository-index.ts';
import { isRunning, type Target } from './target.ts';
import { type RenderedTarget, TargetDocuments } from './target-documents.ts';

/** How a target is chosen and read. */
export interface TargetOptions extends Pick<ApplicationOptions, 'applicationFile' | 'entry' | 'values' | 'isOffline'> {
  readonly files: Files;
  /** The name of a target that the user wants. */
  readonly target?: string | undefined;
  /** The user's name for the folder, if that is a copy. */
  readonly namedAs?: string | undefined;
  readonly checkout?: Checkout | undefined;
  /** Called before `readAll` reads each of several targets. */
  readonly onReading?: (done: number, total: number) => void;
}

/** An application, and where it is from. */
export interface TargetRead extends ApplicationRead {
  /** Undefined where the files leave nothing to choose. */
  readonly target: Target | undefined;
  /** With what the tools have printed for it. */
  readonly files: Files;
}

/** Returns a team's reasons as they apply to one target, whose keys may end in ` in TARGET`. */
export function acceptedIn(target: string, accepted: ApplicationRead['accepted']): ApplicationRead['accepted'] {
  const own = ` in ${target}`;
  return Object.fromEntries(
    Object.entries(accepted).map(([key, reason]) => [key.endsWith(own) ? key.slice(0, -own.length) : key, reason]),
  );
}

/** The targets below the paths of a command. */
export class TargetChoice {
  /** Production first. Empty unless the paths have exactly one folder, with more in it than one application's files. */
  readonly targets: readonly Target[] = [];
  /** Those that a check takes for production. A pull request is also judged in those that only may be. */
  readonly ofProduction: readonly Target[] = [];
  /** Also the files of a single application, and the targets without workloads. */
  readonly all: readonly Target[] = [];
  readonly index: RepositoryIndex | undefined;
  /** The reasons in the application file, by what they accept. */
  readonly accepted: Readonly<Record<string, string>>;
  /** A sentence on each chart that was fetched for a pointer. */
  readonly fetched = new Set<string>();
  readonly #documents: TargetDocuments;
  readonly #isProduction: ReturnType<typeof productionTest> = () => true;
  readonly #unused: ReadonlySet<unknown> = new Set();
  readonly #paths: readonly string[];
  readonly #options: TargetOptions;
  readonly #others: readonly string[];
  /** The target that the application file names. */
  readonly #stored: string | undefined;
  readonly #fileText: string | undefined;
  readonly #failures = new Map<Target, Mistake>();

  constructor(paths: readonly string[], options: TargetOptions, earlier?: TargetChoice) {
    const { files, applicationFile, values = [], isOffline, namedAs, checkout } = options;
    const named = paths.map((path) =>
      (projectFolderAt(normalize(path), files) ?? normalize(path)).replace(/(.)\/$/, '$1'),
    );
    const [root, ...more] = named.filter((path) => files.kindOf(path) === 'folder');
    this.#paths = paths;
    this.#options = options;
    this.#others = named.filter((path) => path !== root);
    const hasFile = applicationFile !== undefined && files.kindOf(applicationFile) !== undefined;
    const { known, text } = (hasFile && readApplicationFile(applicationFile, files, [])) || {};
    this.#fileText = text;
    this.#stored = known?.target;
    this.accepted = known?.accepted ?? {};
    this.#documents = new TargetDocuments(files, isOffline, earlier === undefined ? undefined : earlier.#documents);
    if (root === undefined || more.length > 0) return;
    const index = new RepositoryIndex(root, files, namedAs, earlier?.index);
    const wanted = options.target ?? this.#stored;
    const fetch = (chart: RemoteChart) => {
      const result = fetchChart(chart, { isOffline });
      if ('note' in result) this.fetched.add(result.note);
      return result;
    };
    const found = findTargets(index, { values, documents: this.#documents, checkout, wanted, fetch });
    const renamed = (name: string) =>
      namedAs === undefined
        ? name
        : name
            .replaceAll(`${root}/`, `${normalize(`${namedAs}/`).replace(/^\.\/$/, '')}`)
            .replace(root, normalize(namedAs).replace(/(.)\/$/, '$1'));
    this.index = index;
    this.all = found.map((one) => ({ ...one, name: renamed(one.name) }));
    this.#isProduction = productionTest(this.all);
    this.#unused = unusedDefaults(this.all.filter(this.#isProduction));
    const isPlain =
      found.length === 1 &&
      !found[0]?.obstacle &&
      !found[0]?.isDeployed &&
      index.charts.length + index.kustomizations.length === 0;
    const own = new Set(found[0]?.source.found);
    const isOther = (path: string) => index.file(path).objects.length > 0 && !index.file(path).isClue && !own.has(path);
    if (!isPlain || index.paths.some(isOther)) this.targets = this.all.filter(isRunning);
    this.ofProduction = likelyProduction(
      this.targets.filter((one) => this.#isProduction(one) && !this.#unused.has(one)),
    );
  }

  /** Returns the targets that there would be with other texts in some files. */
  withTexts(texts: ReadonlyMap<string, string>): TargetChoice {
    return new TargetChoice(this.#paths, { ...this.#options, files: withTexts(this.#options.files, texts) }, this);
  }

  /** Returns whether a pull request must not change a target or a file without being judged. */
  mayBeProduction(one: Pick<Target, 'label' | 'place' | 'environment'> | undefined): boolean {
    return (
      one !== undefined && (one === this.#find(this.#stored) || (this.#isProduction(one) && !this.#unused.has(one)))
    );
  }

  /** Returns the targets of production that the application file keeps from a check. */
  get excluded(): Target[] {
    const { wanted } = this;
    return this.named || !wanted ? [] : this.ofProduction.filter((one) => one !== wanted);
  }

  get renderOptions(): Pick<TargetOptions, 'values' | 'isOffline'> {
    return { values: this.#options.values, isOffline: this.#options.isOffline };
  }

  /** Returns the target that the user or the application file names. @throws InputError for a name that none has */
  get wanted(): Target | undefined {
    return this.named ?? this.#find(this.#stored);
  }

  #find(name: string | undefined): Target | undefined {
    const path = name && normalize(name).replace(/\/$/, '');
    return name === undefined ? undefined : this.targets.find((one) => one.name === name || one.name === path);
  }

  /** Returns the target that the user names. @throws InputError for a name that none has */
  get named(): Target | undefined {
    const { target } = this.#options;
    const found = this.#find(target);
    if (target === undefined || found !== undefined) return found;
    const names = this.targets.map(({ name }) => name);
    const close = closestWord(target, names);
    const fix = close === undefined ? `name one of these: ${joinNames(names)}` : `did you mean "${close}"?`;
    const mistake = {
      what: 'there is no such target',
      fix: names.length > 0 ? fix : 'omit it: there is nothing to choose from',
    };
    throw new InputError([{ file: `--target ${target}`, ...mistake }], 'bad-usage');
  }

  /**
   * Reads the wanted target, or else all of production. If that is a single one, it may have mistakes. Of several, those
   * with mistakes are left out, and are then `unreadable`.
   */
  readAll(): TargetRead[] {
    const { wanted, ofProduction } = this;
    if (this.#isStoredAside) for (const target of ofProduction) this.read(target);
    if (wanted !== undefined || ofProduction.length <= 1) return [this.read(wanted ?? ofProduction[0])];
    const all = ofProduction
      .filter(({ obstacle }) => obstacle === undefined)
      .map((target, i, { length }) => {
        this.#options.onReading?.(i, length);
        return this.read(target);
      });
    const reads = all.filter(({ mistakes }) => mistakes.length === 0);
    if (reads.length === 0) return this.unreadable.length > 0 ? [] : all.slice(0, 1);
    const application = joinApplications(reads.map((one) => one.application));
    const mistakes = (this.#options.entry ?? []).flatMap((given) => checkEntry(given, application));
    // The application file is about all of them.
    const unmatched = [...(reads[0]?.unmatched ?? [])].flatMap(([name, note]) =>
      reads.every((one) => one.unmatched.has(name)) ? note : [],
    );
    const fileText = updateApplicationFile(this.#fileText, application);
    const isFileChanged = fileText !== this.#fileText && this.#stored === undefined;
    return reads.map((one, i) => ({
      ...one,
      notes: [...unmatched, ...one.notes],
      mistakes: i === 0 ? mistakes : [],
      fileText,
      isFileChanged,
    }));
  }

  /** Troupe 0.4.0 stored another target where it could not read production. That must not hide production. */
  get #isStoredAside(): boolean {
    const { wanted } = this;
    if (this.named || wanted === undefined) return false;
    return this.#unused.has(wanted) || this.ofProduction.some((one) => tierOf(one) < tierOf(wanted));
  }

  /** Returns the targets that a pass would stand for, and that are known to be unreadable by now. */
  get unreadable(): UnreadPart[] {
    const due = this.wanted === undefined || this.#isStoredAside ? this.ofProduction : [];
    return due.filter((one) => one.obstacle ?? this.#failures.has(one)).map((one) => this.unreadPartOf(one));
  }

  /** Returns why a target could not be read. */
  unreadPartOf(target: Target): UnreadPart {
    const { name } = target;
    const { file = name, line, field, what, fix = '' } = this.#mistakeOf(target) as Mistake;
    const why = [field, what].filter(Boolean).join(': ');
    return { name, what: `${name} cannot be read: ${why}`, fix, position: { file, ...(line && { line }) } };
  }

  #mistakeOf(target: Target): Mistake | undefined {
    if (target.obstacle === undefined) return this.#failures.get(target);
    const { position, what, fix } = target.obstacle;
    return { file: target.name, ...position, what, fix };
  }

  documentsOf(target: Target): RenderedTarget {
    return this.#documents.of(target);
  }

  /** Reads a target; without one, all that the paths have. */
  read(target: Target | undefined): TargetRead {
    const { applicationFile, entry, values, isOffline } = this.#options;
    const files = { ...this.#options.files, rendered: new Map(this.#options.files.rendered) };
    const { sourceOf } = new RenderedSources(files, target?.source.overrides, target?.fetched);
    const how = { files, applicationFile, entry, values, isOffline, sourceOf };
    const { index } = this;
    if (target === undefined || index === undefined || (this.targets.length === 0 && this.all.length <= 1)) {
      const read = readApplication(this.#paths, how);
      return { ...read, isFileChanged: read.isFileChanged && this.#stored === undefined, target: undefined, files };
    }
    const clues = index.paths.filter((path) => index.file(path).isClue && !sampleFolder.test(index.ownPart(path)));
    const isChoice = this.targets.length > 1 && this.#options.target === undefined;
    const isStale = !this.targets.some(({ name }) => name === this.#stored) && this.targets.length > 1;
    const isOneOfSeveral = this.ofProduction.length > 1 && target !== this.wanted;
    const readWith = (more: readonly string[]) =>
      readApplication(this.#others, {
        ...how,
        ...target.source,
        found: target.obstacle === undefined ? [...target.source.found, ...more] : [],
        isOneOfSeveral,
      });
    let read = readWith(target.obstacle === undefined ? clues : []);
    // A Compose file of another part of the repository must not be in the way.
    if (read.mistakes.some(({ file }) => clues.includes(file))) read = readWith([]);
    const mistakes = target.obstacle === undefined ? read.mistakes : [this.#mistakeOf(target) as Mistake];
    const isEmpty = read.isEmpty === true && target.obstacle === undefined;
    if (mistakes[0] !== undefined && !isEmpty) this.#failures.set(target, mistakes[0]);
    for (const part of target.unread ?? []) read.gaps.onUnread(part);
    if (isChoice && isStale && this.#stored !== undefined)
      read.gaps.warnings.push(`${applicationFile} names the target ${this.#stored}, which is not here.`);
    const refused = index.refused.length === 0 ? [] : [refusedLinksNote(index.refused)];
    // The file is about production, or about the target that it names.
    const isOwnFile =
      this.#stored === undefined ? this.ofProduction.every((one) => one === target) : target.name === this.#stored;
    return {
      ...read,
      mistakes,
      isEmpty,
      accepted: acceptedIn(target.name, read.accepted),
      notes: [...new Set([...refused, ...(target.assumptions ?? []), ...read.notes])],
      isFileChanged: read.isFileChanged && isOwnFile,
      target,
      files,
    };
  }

  /** Lists all targets, those that are `checked` first; none where the user has named the only one. */
  list(checked: readonly Target[], reason?: string, skipped: readonly Target[] = []): ListedTarget[] {
    const [only] = this.targets;
    const isPlainlyNamed = this.targets.length === 1 && only?.name === this.index?.root;
    const others = this.targets.filter((one) => !checked.includes(one));
    return (isPlainlyNamed ? [] : [...checked, ...others]).map((target) => {
      const { name, kind, environment, obstacle } = target;
      const failure = this.#failures.get(target);
      const words = target.words?.map((word) => (word === '--values' ? word : word.replace(/^-/, './-')));
      const command = ['troupe check', ...(words ?? [...this.#paths, `--target=${name}`]).map(shellQuote)].join(' ');
      const problem = obstacle ?? failure;
      return {
        name,
        kind,
        ...(environment && { environment }),
        command,
        isChecked: checked.includes(target),
        ...(checked.includes(target) && {
          reason: reason ?? this.#reasonFor(target),
        }),
        ...(skipped.includes(target) && { isSkipped: true }),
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
    if (target.environment === 'production') return 'since it is named for production';
    const hasNamed = this.targets.some((one) => tierOf(one) === 0);
    return hasNamed ? 'since it may be production too' : 'since no target is named for production';
  }
}
