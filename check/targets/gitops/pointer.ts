/** The reading of one object of Flux or Argo CD: what it deploys, and all about it that is not known. */

import { join } from 'node:path';
import type { FilePosition } from '../../../cluster/manifests/problem.ts';
import { withoutPassword } from '../../../cluster/manifests/project.ts';
import type {
  FetchedChart,
  KustomizeOverrides,
  RemoteChart,
  UnreadPart,
} from '../../../cluster/manifests/render/render-options.ts';
import { type LocatedValue, readYaml } from '../../../cluster/manifests/yaml-text.ts';
import { withFields } from '../../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import { shellQuote } from '../../../protocol/text/shell-quote.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import type { Charts } from '../chart-targets.ts';
import type { Overlays } from '../overlay-targets.ts';
import type { RepositoryIndex } from '../repository-index.ts';
import type { Target } from '../target.ts';
import { type ListedKind, sortFields } from './known-fields.ts';
import type { OwnRepository } from './own-repository.ts';

/** What pointers can lead to. */
export interface Repository {
  readonly index: RepositoryIndex;
  readonly overlays: Overlays;
  readonly charts: Charts;
  readonly own: OwnRepository;
  readonly fetch: (chart: RemoteChart) => FetchedChart;
}

/** Some objects that are applied together. */
export interface PointerSite {
  readonly documents: readonly LocatedValue[];
  /** What applies them, and where that is from. */
  readonly target: Target;
  readonly parent: PointerSite | undefined;
}

/** A pointer, with what has been found out about it. */
export class Pointer {
  readonly name: string;
  readonly namespace: string;
  readonly kind: string;
  readonly spec: JsonObject;
  /** In a file, or the folder that it was rendered from. */
  readonly position: FilePosition;
  readonly site: PointerSite;
  readonly repository: Repository;

  /** Why some of it cannot be read at all. */
  readonly obstacles: UnreadPart[] = [];
  /** Why the sources may differ from what is deployed. */
  readonly unread: UnreadPart[] = [];
  readonly assumptions: string[] = [];
  /** Paths and names that may tell its environment, the most telling last. */
  readonly labels: string[] = [];
  /** As in `Target`. */
  readonly inputs: string[] = [];
  readonly definition: unknown[] = [];
  readonly origins: string[] = [];
  /** Its chart from a server, with the name and the version as its `title`. */
  fetched: { readonly folder: string; readonly title: string } | undefined;

  constructor(object: JsonObject, position: FilePosition, site: PointerSite, repository: Repository) {
    this.name = textOf(fieldsOf(object.metadata).name);
    this.namespace = textOf(fieldsOf(object.metadata).namespace);
    this.kind = textOf(object.kind);
    this.spec = fieldsOf(object.spec);
    this.position = position;
    this.site = site;
    this.repository = repository;
  }

  /** Reports why a source cannot be read. */
  refuse(what: string, fix: string): undefined {
    this.obstacles.push({ name: this.name, what, fix, position: this.position });
  }

  /** Reports what a source is read without. `name` is that by which a team can accept it. */
  caveat(name: string, what: string, fix: string): void {
    this.unread.push({ name, what, fix, position: this.position });
  }

  /** Reports the fields of the pointer, or of an object that it refers to, that are neither applied nor harmless. */
  checkFields(kind: ListedKind, spec: unknown): void {
    const { unknown, decisive } = sortFields(kind, spec);
    this.definition.push(decisive);
    const owner = kind === this.kind ? `the ${kind} ${this.name}` : `the ${kind} of ${this.name}`;
    for (const field of unknown)
      this.caveat(`${this.name}.${field}`, `Troupe does not apply ${field} of ${owner}`, renderItYourself);
  }

  /** Returns whether the files of a repository can be read from this checkout, and reports any caveat. */
  isHere(written: string, revision: string): boolean {
    const { own } = this.repository;
    const address = withoutPassword(written);
    const ownership = own.ownershipOf(written);
    this.origins.push(address);
    if (ownership === 'other') return false;
    if (ownership === 'assumed') this.assumptions.push(`This checkout has no remote, and is taken for ${address}.`);
    if (ownership === 'uncertain') {
      const fix = `if this is a copy of it, run git remote add -- upstream ${shellQuote(address)}`;
      this.caveat(
        'repository',
        `${this.name} is deployed from ${address}, which is not a remote of this checkout`,
        fix,
      );
    }
    if (!own.isCheckedOut(revision))
      this.caveat(
        'revision',
        `${this.name} is deployed from ${revision}, which is not checked out`,
        'check out that revision',
      );
    return true;
  }

  /** Returns a folder by its path from the top of the repository, or reports that there is none. */
  folderAt(path: string): { top: string; path: string } | undefined {
    const found = this.repository.own.find(path, this.position.file);
    if (found !== undefined && this.repository.index.files.kindOf(found.path) === 'folder') return found;
    return this.refuse(`${path} is not in this repository`, 'correct the path, or check the repository that has it');
  }

  refuseOtherRepository(path: string, address: string): undefined {
    const fix = `check that repository, or ${renderItYourself}`;
    return this.refuse(`${path} is in another repository, ${withoutPassword(address)}`, fix);
  }

  /** Returns whether all values files exist, and reports those that do not. */
  requireValues(missing: readonly string[]): boolean {
    if (missing.length > 0) this.refuse(`its values in ${joinNames(missing)} are not there`, 'correct the path');
    return missing.length === 0;
  }

  /** Parses values that are written as a text. */
  parseValues(text: string, field: string): JsonObject {
    const { values, problems } = readYaml(text, { file: '' });
    const value = values[0]?.value ?? {};
    if (problems.length > 0 || !isJsonObject(value))
      this.caveat('values', `${field} of ${this.name} is not a valid YAML map`, 'correct it');
    return fieldsOf(value);
  }

  /** Returns what Kustomize is told for a folder. It takes only fields that name no file, but for components. */
  overridesOf(spec: JsonObject, folder: string): KustomizeOverrides | undefined {
    const nonEmpty = <Item>(list: Item[]) => (list.length > 0 ? list : undefined);
    const exists = (path: string) => this.repository.index.files.kindOf(join(folder, path)) !== undefined;
    const overrides = withFields(
      {},
      {
        namespace: textOf(spec.namespace) || undefined,
        namePrefix: textOf(spec.namePrefix) || undefined,
        nameSuffix: textOf(spec.nameSuffix) || undefined,
        labels: nonEmpty(objectsOf(spec.labels)),
        images: nonEmpty(objectsOf(spec.images)),
        replicas: nonEmpty(
          objectsOf(spec.replicas).map(({ name, count }) => ({
            name,
            count: /^\d+$/.test(`${count}`) ? Number(count) : count,
          })),
        ),
        patches: nonEmpty(
          objectsOf(spec.patches).flatMap(({ patch, target }) => (patch ? { patch: textOf(patch), target } : [])),
        ),
        components: nonEmpty(textsOf(spec.components).filter((path) => !spec.ignoreMissingComponents || exists(path))),
      },
    );
    return Object.keys(overrides).length > 0 ? overrides : undefined;
  }

  /** Returns the folder of a chart from a server, or reports why it cannot be fetched. */
  fetch(remote: RemoteChart): string | undefined {
    // A team that publishes its chart deploys it with these values, and not with its defaults.
    this.inputs.push(...this.repository.charts.named(remote.chart));
    const found = this.repository.fetch(remote);
    if ('error' in found) return this.refuse(found.error, 'run the check where helm pull can fetch it');
    this.fetched ??= { folder: found.folder, title: `the chart ${remote.chart} ${remote.version}`.trim() };
    return found.folder;
  }

  /** Returns the path of a file in such a chart; undefined if it has none. */
  fileOfChart(folder: string, name: string): string | undefined {
    const { files } = this.repository.index;
    const path = join(folder, name);
    return files.refusalOf?.(path, folder) === undefined && files.kindOf(path) === 'file' ? path : undefined;
  }
}
