/** Kinds by their names in an object: the built-in ones, and those of CustomResourceDefinitions. */

import { apiVersionOf, findByAnyName, findKind, type ResourceKind } from '../resources.ts';
import { type CustomResourceDefinition, crdResource, servedVersions, storageVersion } from './definition.ts';
import { kindOfVersion } from './served-kinds.ts';

/** Finds the kind of an object. It knows custom kinds as soon as it has seen their definitions. */
export class KindLookup {
  private readonly byName = new Map<string, ResourceKind>();

  /** The custom kinds. Of those of one definition the stored version comes first. */
  get custom(): readonly ResourceKind[] {
    return [...this.byName.values()];
  }

  /** Reads an object that may be a definition. Anything else, and a definition with mistakes, changes nothing. */
  learn(object: unknown): void {
    if (!isDefinition(object)) return;
    const stored = storageVersion(object);
    const versions = servedVersions(object).toSorted((a, b) => Number(b.name === stored) - Number(a.name === stored));
    for (const version of versions) {
      const kind = kindOfVersion(object, version);
      this.byName.set(`${apiVersionOf(kind)} ${kind.kind}`, kind);
    }
  }

  /** Returns the kind of an object; undefined where the cluster would not serve it. */
  find(apiVersion: string, kind: string): ResourceKind | undefined {
    return findKind(apiVersion, kind) ?? this.byName.get(`${apiVersion} ${kind}`);
  }

  /** Returns a kind by any name that kubectl accepts. As there, built-in kinds come first. */
  findByName(name: string): ResourceKind | undefined {
    return findByAnyName(name) ?? this.findCustom(name);
  }

  /** Returns a custom kind by its plural, singular, short name or kind, with or without `.GROUP` or `.VERSION.GROUP`. */
  findCustom(name: string): ResourceKind | undefined {
    const [word = '', ...rest] = name.toLowerCase().split('.');
    const group = rest.join('.');
    const named = this.custom.filter(({ resource, singular, kind, shortNames }) =>
      [resource, singular, kind.toLowerCase(), shortNames].flat().includes(word),
    );
    // kubectl also takes the beginning of a group.
    const exact = named.find((one) => [one.group, `${one.version}.${one.group}`].includes(group));
    return exact ?? named.find((one) => one.group.startsWith(group));
  }

  /** Returns whether objects of this apiVersion and kind are custom resources. */
  isCustom(apiVersion: string, kind: string): boolean {
    return this.byName.has(`${apiVersion} ${kind}`);
  }
}

function isDefinition(object: unknown): object is CustomResourceDefinition {
  const { apiVersion, kind, spec } = (object ?? {}) as Partial<CustomResourceDefinition>;
  if (kind !== 'CustomResourceDefinition' || apiVersion !== definitionVersion) return false;
  const { group, names, versions } = spec ?? {};
  const hasNames = typeof names?.plural === 'string' && typeof names.kind === 'string';
  return typeof group === 'string' && hasNames && Array.isArray(versions) && versions.every(isNamed);
}

const definitionVersion = `${crdResource.slice(crdResource.indexOf('.') + 1)}/v1`;

function isNamed(version: unknown): boolean {
  return typeof (version as { name?: unknown } | null)?.name === 'string';
}
