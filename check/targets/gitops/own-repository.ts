/** Tells whether an address, a revision and a path of a pointer mean this checkout. */

import { isAbsolute, join, normalize } from 'node:path';
import { fieldsOf, objectsOf, textOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { RepositoryIndex } from '../repository-index.ts';

/** What git knows about a checkout. */
export interface Checkout {
  /** The addresses of its remotes. */
  readonly remotes: readonly string[];
  /** The branches, tags and commits that it stands for. */
  readonly revisions: readonly string[];
}

/** `assumed`: nothing says which repository this is. `uncertain`: no remote has the address, but this may be a fork. */
export type Ownership = 'own' | 'assumed' | 'uncertain' | 'other';

/** Returns `owner/name`, which is the same over HTTPS and SSH, and on a mirror. */
export function repositoryOf(address: string): string {
  const steps = address.toLowerCase().split(/[/:]/);
  return steps
    .filter((step) => step !== '' && step !== '_git' && !/^\d+$/.test(step))
    .slice(-2)
    .join('/')
    .replace(/^[^@]*@|\.git$/g, '');
}

/** The repository that is checked. */
export class OwnRepository {
  readonly #index: RepositoryIndex;
  readonly #checkout: Checkout;
  #uses: Map<string, number> | undefined;

  constructor(index: RepositoryIndex, checkout: Checkout = { remotes: [], revisions: [] }) {
    this.#index = index;
    this.#checkout = checkout;
  }

  ownershipOf(address: string): Ownership {
    const name = repositoryOf(address);
    const remotes = this.#checkout.remotes.map(repositoryOf);
    if (remotes.includes(name)) return 'own';
    this.#uses ??= this.#countUses();
    const own = this.#uses.get(name) ?? 0;
    const rivals = [...this.#uses].filter(([other]) => other !== name);
    if (rivals.some(([other, count]) => count > own || remotes.includes(other))) return 'other';
    return remotes.length > 0 || rivals.some(([, count]) => count === own) ? 'uncertain' : 'assumed';
  }

  /** Returns whether a remote has this name, without its owner. */
  hasName(name: string): boolean {
    return this.#checkout.remotes.some((address) => repositoryOf(address).endsWith(`/${name}`));
  }

  isCheckedOut(revision: string): boolean {
    const name = revision.replace(/^refs\/(heads|tags)\//, '');
    return ['', 'HEAD', 'main', 'master', ...this.#checkout.revisions].includes(name);
  }

  /** Finds a path that begins at the top of the repository. Without git, that is the nearest folder that has it. */
  find(path: string, from: string): { top: string; path: string } | undefined {
    const { files, root } = this.#index;
    if (isAbsolute(path) || normalize(path).split('/').includes('..')) return undefined;
    return this.#topsFor(from)
      .map((top) => ({ top, path: join(top, path).replace(/(.)\/$/, '$1') }))
      .find((one) => files.refusalOf?.(one.path, root) === undefined && files.kindOf(one.path) !== undefined);
  }

  /** Returns the top of the repository; without git, the checked folder. */
  topOf(from: string): string {
    return this.#topsFor(from)[0] ?? this.#index.root;
  }

  #topsFor(from: string): string[] {
    const index = this.#index;
    const { files, root } = index;
    for (let top = root; index.realPath(top) !== index.realPath(join(top, '..')); top = join(top, '..')) {
      if (files.kindOf(join(top, '.git')) !== undefined) return [top];
      if (files.realPath === undefined) break;
    }
    const above = isAbsolute(root) ? [] : root.split('/').map((_, i, steps) => steps.slice(0, i).join('/') || '.');
    return [...index.foldersAbove(from).reverse(), root, ...above];
  }

  /** Counts for each address the Applications whose folders are here. Flux's bootstrap names its own repository. */
  #countUses(): Map<string, number> {
    const index = this.#index;
    const uses = new Map<string, number>();
    const add = (address: unknown, count: number) => {
      const name = repositoryOf(textOf(address));
      if (/^[\w./~-]+$/.test(name)) uses.set(name, (uses.get(name) ?? 0) + count);
    };
    for (const file of index.paths.filter((path) => index.file(path).hasPointers))
      for (const { spec } of index.documents(file)) {
        const { source, sources, generators } = fieldsOf(spec);
        const scanned = objectsOf(generators).flatMap(({ git }) => {
          const { repoURL, directories, files } = fieldsOf(git);
          return objectsOf(directories ?? files).map(({ path }) => ({ repoURL, path: textOf(path).split('*', 1)[0] }));
        });
        for (const { repoURL, path } of [...objectsOf([source, sources].flat()), ...scanned])
          if (/\w/.test(textOf(path)) && this.find(textOf(path), file) !== undefined) add(repoURL, 1);
      }
    for (const { object } of index.objectsNamed('flux-system'))
      if (object.kind === 'GitRepository') add(fieldsOf(object.spec).url, Number.POSITIVE_INFINITY);
    return uses;
  }
}
