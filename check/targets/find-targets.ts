/** Finds the targets below a folder, the one that is most likely the team's application in production first. */

import { basename, dirname } from 'node:path';
import { readManifestFile } from '../../cluster/manifests/render/read-manifest-file.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import { environmentOf, wordsOf } from '../../lab/sources/environments.ts';
import { PipelineGaps, substitute } from '../../lab/sources/pipeline-gaps.ts';
import { objectsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { groupBy } from '../../protocol/multimap.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { Charts } from './chart-targets.ts';
import { folderTargets, sampleFolder } from './folder-targets.ts';
import { Overlays } from './overlay-targets.ts';
import { Pointers } from './pointer-targets.ts';
import type { RepositoryIndex } from './repository-index.ts';
import type { Target } from './target.ts';

/** How targets are searched for. */
export interface TargetSearch {
  /** The values that the user gives for a chart. */
  readonly values: readonly string[];
  readonly isOffline: boolean | undefined;
  /** The name of the repository, which is often that of its application. */
  readonly repository: string;
  /** A target that must be found, even if only an overlay or a chart of another environment points to it. */
  readonly wanted?: string | undefined;
}

/** Pointers can lead in a circle, or to ever more pointers. */
const depthMax = 5;

/** Returns the targets, the best first. Of charts and overlays it renders only those that list production's targets. */
export function findTargets(index: RepositoryIndex, search: TargetSearch): Target[] {
  const [overlays, charts] = [new Overlays(index), new Charts(index)];
  const pointers = new Pointers(index, overlays, charts);
  const projects = new Set([...index.charts, ...index.kustomizations]);
  const isPlain = (path: string) =>
    !index.foldersAbove(path).some((folder) => projects.has(folder)) && !overlays.included.has(index.realPath(path));
  const manifests = index.paths
    .filter(isPlain)
    .map((path) => index.file(path))
    .filter(({ objects }) => objects.length > 0);
  const written = manifests.filter(({ isClue }) => !isClue);
  let all = [
    ...overlays.targets(),
    ...(index.kustomizations.includes(index.root) ? [] : charts.targets(search.values)),
    ...folderTargets(written.some(({ workloads }) => workloads.length > 0) ? written : manifests, index),
  ];
  if (search.values.length > 0) all = all.filter(({ source }) => source.values !== undefined);
  const followFile = (path: string, environment = environmentOf(index.ownPart(path))) =>
    pointers.targetsOf({ objects: index.documents(path), path, environment });
  const plainPointers = written.filter(({ hasPointers }) => hasPointers);
  let pointed = search.values.length > 0 ? [] : plainPointers.flatMap(({ path }) => followFile(path));

  const followed = new Set<string>();
  const follow = (target: Target): Target[] =>
    target.source.found.flatMap((path): Target[] => {
      const { environment, source } = target;
      const key = JSON.stringify([path, { ...source, found: undefined, release: undefined }]);
      if (followed.has(key)) return [];
      followed.add(key);
      const isProject = index.files.kindOf(path) === 'folder';
      if (!isProject && !index.file(path).hasPointers) return [];
      const fetched: string[] = [];
      try {
        const text = readManifestFile(path, index.files, {
          ...source,
          isOffline: search.isOffline,
          gaps: new PipelineGaps(),
          onNote: (note) => void (note.includes(' fetches ') && fetched.push(note)),
        });
        const filled = source.substitutions === undefined ? text : substitute(text, source.substitutions);
        const objects = objectsOf(readYaml(filled, { file: path }).values.map(({ value }) => value));
        const listed = pointers.targetsOf({ objects, path, environment, valuesFile: source.values?.at(-1) });
        return listed.map((one) => ({ ...one, warnings: [...fetched, ...(one.warnings ?? [])] }));
      } catch (error) {
        if (!(error instanceof FileError)) throw error;
        return [{ ...target, hasPointers: false, obstacle: { what: `${error.path} ${error.what}`, fix: error.fix } }];
      }
    });
  for (let depth = 0; depth < depthMax; depth++) {
    const lists = [...all, ...pointed].filter(({ hasPointers }) => hasPointers);
    const candidates = [...all, ...pointed].filter((one) => !isSample(one, index) && one.obstacle === undefined);
    const best = Math.min(...candidates.map(tierOf));
    const isMissing = search.wanted !== undefined && ![...all, ...pointed].some(({ name }) => name === search.wanted);
    const due = new Set(lists.filter((one) => tierOf(one) <= best || (isMissing && depth > 0)));
    const done = (some: readonly Target[]) =>
      some.flatMap((one) => (!due.has(one) ? one : one.workloads.length > 0 ? { ...one, hasPointers: false } : []));
    [all, pointed] = [done(all), [...done(pointed), ...[...due].flatMap(follow)]];
  }
  const scores = new Map(
    [...withoutPointedTo(all, pointed), ...distinct(pointed)].map((one) => [one, scoreOf(one, index, search)]),
  );
  const ranked = [...scores.keys()].sort((a, b) => (scores.get(b) ?? 0) - (scores.get(a) ?? 0));
  return withDistinctNames(ranked);
}

/** What a pointer deploys is no target without the pointer's values. */
function withoutPointedTo(targets: readonly Target[], pointed: readonly Target[]): Target[] {
  const byPath = groupBy(
    pointed.flatMap((one) => one.source.found.map((path) => ({ path, one }))),
    ({ path }) => path,
  );
  const isPointedTo = ({ source, environment }: Target) =>
    source.found.length > 0 &&
    source.found.some((path) =>
      byPath
        .get(path)
        ?.some(({ one }) => environment === undefined || (one.environment ?? environment) === environment),
    );
  return targets.filter((one) => !isPointedTo(one));
}

/** A pointer is found twice if another one points to its file. The later one has more values. */
function distinct(pointed: readonly Target[]): Target[] {
  return [...groupBy(pointed, ({ name, kind, source }) => `${name}\0${kind}\0${source.found}`).values()].flatMap(
    (some) => {
      const environments = new Map(some.map((one) => [one.environment, one]));
      if (environments.size > 1) environments.delete(undefined);
      return [...environments.values()];
    },
  );
}

/** The best target of a name keeps it. */
function withDistinctNames(ranked: readonly Target[]): Target[] {
  const taken = new Set<string>();
  return ranked.map((target) => {
    let name = taken.has(target.name) ? `${target.name}@${target.environment ?? 'other'}` : target.name;
    for (let n = 2; taken.has(name); n++) name = `${target.name}@${n}`;
    taken.add(name);
    return { ...target, name };
  });
}

/** Returns how far a target is from production: 0 for production itself. */
export function tierOf({ environment }: Pick<Target, 'environment'>): number {
  return environment === undefined ? 1 : { production: 0, staging: 2, development: 3 }[environment];
}

/** Returns whether a target is an example, or belongs to tests. */
export function isSample({ source: { found, values = [] }, environment }: Target, index: RepositoryIndex): boolean {
  const below = (path: string) => index.ownPart(path).slice(index.ownPart(index.root).replace(/^\.$/, '').length);
  const isOfSample = (path: string) => sampleFolder.test(below(path).replace(environment ? /\btests?\b/ : /^$/, ''));
  return [found[0], values.at(-1)].some((path) => path !== undefined && isOfSample(path));
}

const frontWords = /^(web|www|site|website|frontend|front|ui|app|apps|api|server|main|portal)$/;
const platformWords =
  /^(infra|infrastructure|platform|system|monitoring|observability|metrics|logging|tools?|tooling|addons?|operators?|controllers?|exporters?|ingress|proxy|bootstrap|jobs?|cron|workers?|bots?|backups?|databases?|db|cache|redis|postgres|mock|stub|dummy|maintenance|docs|admin|internal|draft)$/;

/** The environment counts most, then whether visitors can get in, and then the name. */
function scoreOf(target: Target, index: RepositoryIndex, { repository }: TargetSearch): number {
  const { name, hasEntry, hasService, workloads, obstacle, source } = target;
  const isPath = !/Flux|Argo/.test(target.kind);
  const own = isPath ? index.ownPart(name.split(' with ', 1)[0] ?? '') : name;
  const words = wordsOf(own).filter((word) => environmentOf(word) === undefined);
  const ofRepository = wordsOf(repository).filter(
    (word) => word.length > 2 && !/^(helm|charts?|k8s|infra|manifests|deploy(ment)?s?|kubernetes)$/.test(word),
  );
  const last = wordsOf(basename(own) === '.' ? '' : `${basename(dirname(own))} ${basename(own)}`);
  // `shop`, `web` or `shop-frontend`, but not `shop-chat`.
  const isMain = (word: string) => ofRepository.includes(word) || frontWords.test(word) || environmentOf(word);
  const isPlainName = wordsOf(basename(own)).every(isMain);
  return (
    -1000 * (isSample(target, index) ? 5 : tierOf(target)) -
    (obstacle === undefined ? 0 : 100) +
    (hasEntry ? 30 : 0) +
    (hasService ? 30 : 0) +
    (words.some((word) => ofRepository.includes(word)) ? 10 : 0) +
    (isPlainName ? 20 : 0) +
    8 * Math.min(2, last.filter((word) => frontWords.test(word)).length) -
    (words.some((word) => platformWords.test(word)) ? 40 : 0) +
    ((source.values?.length ?? 0) > 0 ? 1 : 0) +
    Math.min(4, workloads.length) -
    words.length
  );
}
