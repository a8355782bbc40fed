/** Reads the services of Compose files: their names, what they depend on, and their variables. */

import { dirname, isAbsolute, join, normalize } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { type LocatedValue, type ManifestProblem, readTextFile, readYaml } from '../../cluster/manifests/manifests.ts';
import { ownField } from '../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import type { ComposeService } from '../../story/application/learn/sources.ts';

/** Returns whether a document is a Compose file. Helm values with `services` have images that are maps, or other fields. */
export function isCompose(value: unknown): boolean {
  if (!isJsonObject(value)) return false;
  const isKnown = (field: string) =>
    /^(version|name|services|networks|volumes|configs|secrets|include|models|x-.*)$/.test(field);
  const isService = (service: unknown) =>
    isJsonObject(service) &&
    (typeof service.image === 'string' ||
      ['build', 'depends_on', 'extends', 'environment'].some((field) => field in service));
  const includesCompose = includedPaths(value).some((path) => /compose/i.test(path));
  return Object.keys(value).every(isKnown) && (Object.values(mapOf(value.services)).some(isService) || includesCompose);
}

/** What a service says, with that of the services that it extends. */
type Definition = Omit<ComposeService, 'position'>;

const extensionsMax = 100;

/** The Compose files of an application, with those that they include or extend. */
export class ComposeFiles {
  readonly #files: Files;
  readonly #problems: ManifestProblem[];
  readonly #notes: string[];
  /** By their paths. */
  readonly #documents = new Map<string, LocatedValue | undefined>();
  readonly #projects = new Set<LocatedValue>();

  constructor(files: Files, problems: ManifestProblem[], notes: string[]) {
    this.#files = files;
    this.#problems = problems;
    this.#notes = notes;
  }

  /** Adds a document for which `isCompose` holds. */
  add(document: LocatedValue): void {
    this.#documents.set(this.#keyOf(document.position.file), document);
    this.#projects.add(document);
  }

  /** Returns the services of all files. */
  services(): ComposeService[] {
    // More are added during the loop.
    for (const project of this.#projects)
      for (const path of includedPaths(mapOf(project.value))) {
        const included = this.#read(path, project);
        if (included !== undefined) this.#projects.add(included);
      }
    return [...this.#projects].flatMap((document) =>
      Object.keys(mapOf(mapOf(document.value).services)).flatMap((name) => {
        const definition = this.#definitionOf(document, name, 0);
        if (definition === undefined) return [];
        return { ...definition, names: [name, ...definition.names], position: document.locate(`services[${name}]`) };
      }),
    );
  }

  #definitionOf(document: LocatedValue, name: string, depth: number): Definition | undefined {
    const service = ownField(mapOf(mapOf(document.value).services), name);
    if (!isJsonObject(service)) return undefined;
    const own = definitionIn(service);
    const extended = typeof service.extends === 'string' ? { service: service.extends } : mapOf(service.extends);
    if (typeof extended.service !== 'string') return own;
    const other = typeof extended.file === 'string' ? this.#read(extended.file, document) : document;
    if (other === undefined) return own;
    const base = depth < extensionsMax ? this.#definitionOf(other, extended.service, depth + 1) : undefined;
    if (base !== undefined) return merged(base, own);
    const what =
      depth < extensionsMax ? `there is no service "${extended.service}"` : 'services extend each other in a circle';
    const field = `services[${name}].extends`;
    this.#problems.push({ ...document.locate(field), object: '', field, what, fix: 'name another service' });
    return own;
  }

  /** Returns a file that another one names. Compose files only add clues, so one that cannot be read is a note. */
  #read(reference: string, { position }: LocatedValue): LocatedValue | undefined {
    const folder = dirname(position.file);
    const path = withDefaults(reference);
    const file = isAbsolute(path) ? path : join(folder, path);
    try {
      return this.#documents.getOrInsertComputed(this.#keyOf(file), () => {
        const refusal = this.#files.refusalOf?.(file, folder);
        if (refusal !== undefined) throw refusal;
        if (this.#files.kindOf(file) !== 'file') throw new FileError(file, 'is not a file here', '');
        const { values, problems } = readYaml(readTextFile(file, this.#files), { file });
        if (problems.length > 0) throw new FileError(file, 'is not valid YAML', '');
        return values[0];
      });
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      this.#notes.push(`${position.file} refers to ${reference}, which ${error.what}, so its services are left out.`);
      return undefined;
    }
  }

  #keyOf(file: string): string {
    return this.#files.realPath?.(file) ?? normalize(file);
  }
}

function includedPaths({ include }: JsonObject): string[] {
  return (Array.isArray(include) ? include : []).flatMap((one) => textsIn([isJsonObject(one) ? one.path : one].flat()));
}

function definitionIn(service: JsonObject): Definition {
  const { image, hostname, container_name, networks, depends_on, links, environment } = service;
  const aliases = Object.values(mapOf(networks)).flatMap((one) => textsIn(mapOf(one).aliases));
  const variables = isJsonObject(environment)
    ? Object.entries(environment).map(([key, text]) => `${key}=${text ?? ''}`)
    : textsIn(environment);
  const conditions = Object.entries(mapOf(depends_on));
  return {
    names: textsIn([hostname, container_name, ...aliases]).map(withDefaults),
    image: typeof image === 'string' ? withDefaults(image) : undefined,
    dependencies: [
      ...conditions.map(([name]) => name),
      ...textsIn(depends_on),
      ...textsIn(links).map((link) => link.split(':', 1)[0] ?? ''),
    ],
    optional: conditions.flatMap(([name, one]) => (withDefaults(String(mapOf(one).required)) === 'false' ? name : [])),
    variables: Object.fromEntries(
      variables.map((variable) => {
        const [key = ''] = variable.split('=', 1);
        return [key, withDefaults(variable.slice(key.length + 1))];
      }),
    ),
  };
}

/** The other names of a service that is extended stay its own: two containers cannot answer to them. */
function merged(base: Definition, own: Definition): Definition {
  return {
    names: own.names,
    image: own.image ?? base.image,
    dependencies: [...new Set([...base.dependencies, ...own.dependencies])],
    optional: [...base.optional.filter((name) => !own.dependencies.includes(name)), ...own.optional],
    variables: { ...base.variables, ...own.variables },
  };
}

function mapOf(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

function textsIn(list: unknown): string[] {
  return Array.isArray(list) ? list.filter((item) => typeof item === 'string') : [];
}

/** Interpolates a text as if no variable were set: `${A:-${B:-x}}` is `x`. One without a default stays as it is. */
function withDefaults(text: string): string {
  const outer: { before: string; start: string }[] = [];
  let result = '';
  for (const [part] of text.matchAll(/\$\$|\$\{\w*(?::?[-+?])?|\}|[^$}]+|\$/g)) {
    const open = part === '}' ? outer.pop() : undefined;
    if (open !== undefined) {
      const { before, start } = open;
      result = before + (start.endsWith('-') ? result : start.endsWith('+') ? '' : `${start.replace(/:?\?$/, '')}}`);
    } else if (part.startsWith('${')) {
      outer.push({ before: result, start: part });
      result = '';
    } else result += part === '$$' ? '$' : part;
  }
  return outer.reduceRight((inner, { before, start }) => before + start + inner, result);
}
