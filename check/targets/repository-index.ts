/** A quick look at each file below a folder. It searches texts instead of parsing them, and renders nothing. */

import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import type { Files } from '../../cluster/files/files.ts';
import { chartFile, kustomizeFiles } from '../../cluster/manifests/project.ts';
import { readTextFile } from '../../cluster/manifests/text-file.ts';
import { readYaml } from '../../cluster/manifests/yaml-text.ts';
import { type JsonObject, tryParseJson } from '../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import { addToSet } from '../../protocol/multimap.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { pointerGroups, pointerKinds } from '../sources/deployers.ts';
import { environmentOf } from '../sources/environments.ts';
import { manifestFileName, plainPlaceholder } from '../sources/pipeline-gaps.ts';
import { namesIn } from '../sources/source-files.ts';
import { isTelemetry } from '../sources/telemetry.ts';
import type { Contents, Target } from './target.ts';

/** The identity of an object as it is written. */
export interface SeenObject {
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** Set for an item of a list that an API server has returned. */
  readonly isDumped?: true;
}

/** What a file seems to contain. */
export interface SeenFile extends Contents {
  readonly path: string;
  /** Empty for JSON without objects, and for what is no text. */
  readonly text: string;
  readonly objects: readonly SeenObject[];
  /** Whether it only tells more about an application: a Compose file, telemetry, or the dump of a cluster. */
  readonly isClue: boolean;
}

/** The kinds that run servers. */
export const workloadKind =
  /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Pod|Rollout|DeploymentConfig)$/;
const entryKind = /^(Ingress|HTTPRoute|GRPCRoute|Route|IngressRoute|VirtualService|HTTPProxy|TargetGroupBinding)$/;

/** The files below a folder. It also reads those outside of it that they refer to. */
export class RepositoryIndex {
  readonly root: string;
  readonly files: Files;
  /** The files that may be manifests, templates or values. */
  readonly paths: readonly string[];
  /** The folders of charts, without those inside other charts, and of kustomizations. */
  readonly charts: string[] = [];
  readonly kustomizations: string[] = [];
  /** The links that lead out of the repository. */
  readonly refused: string[] = [];
  readonly #seen = new Map<string, SeenFile>();
  readonly #below = new Map<string, readonly string[]>();
  readonly #documents = new Map<string, JsonObject[]>();
  #byName: Map<string, Set<string>> | undefined;
  readonly #namedPart: string;

  /** `namedAs` is the user's name for the root, which can be a copy. `earlier` has seen the files before some were edited. */
  constructor(root: string, files: Files, namedAs = root, earlier?: RepositoryIndex) {
    if (earlier !== undefined) {
      const names = new Set([...(files.edited?.keys() ?? [])].map((path) => basename(path)));
      const isSame = ([path]: [string, unknown]) => !names.has(basename(path));
      this.#below = earlier.#below;
      this.#seen = new Map([...earlier.#seen].filter(isSame));
      this.#documents = new Map([...earlier.#documents].filter(isSame));
    }
    this.#namedPart = isAbsolute(namedAs) ? '' : namedAs;
    this.root = root;
    this.files = files;
    this.paths = this.below(root);
    const foldersWith = (names: readonly string[]) =>
      new Set(this.paths.filter((path) => names.includes(basename(path))).map((path) => dirname(path)));
    const charts = foldersWith([chartFile]);
    const isInChart = (folder: string) => folder !== root && this.foldersAbove(folder).some((one) => charts.has(one));
    this.charts.push(...[...charts].filter((folder) => !isInChart(folder)));
    this.kustomizations.push(...[...foldersWith(kustomizeFiles)].filter((folder) => !isInChart(folder)));
  }

  /** Returns the folders that a path is in, up to the root. */
  foldersAbove(path: string): string[] {
    const folder = dirname(path);
    return path === this.root || folder === path ? [] : [folder, ...this.foldersAbove(folder)];
  }

  /** Returns the files below a folder. A link to a folder is followed only if that is not there under its own name. */
  below(top: string): readonly string[] {
    return this.#below.getOrInsertComputed(top, () => {
      const paths = [] as string[];
      const links = [] as string[];
      const seen = new Set<string>();
      const visit = (folder: string, real: string) => {
        if (seen.has(real)) return;
        seen.add(real);
        for (const name of readable(() => namesIn(folder, this.files)) ?? []) {
          const path = join(folder, name);
          if (this.files.kindOf(path) === 'folder') {
            if (this.realPath(path) === join(real, name)) visit(path, join(real, name));
            else links.push(path);
          } else if (manifestFileName.test(name) || name === 'Kustomization')
            (this.files.refusalOf?.(path) === undefined ? paths : this.refused).push(path);
        }
      };
      visit(top, this.realPath(top));
      for (const link of links) visit(link, this.realPath(link));
      return paths;
    });
  }

  /** Returns the files of any kind in a folder, as a deployer finds them: also hidden ones, and through no link to a folder. */
  allBelow(folder: string, recurses = true): readonly string[] {
    return this.#below.getOrInsertComputed(`${recurses}\0${folder}`, () => this.#listAll(folder, recurses));
  }

  #listAll(folder: string, recurses: boolean): string[] {
    const names = (readable(() => this.files.list(folder)) ?? []).filter(
      (name) => !/^(\.git|\.troupe|node_modules)$/.test(name),
    );
    return names.toSorted().flatMap((name) => {
      const path = join(folder, name);
      if (this.files.kindOf(path) !== 'folder') return path;
      return recurses && this.realPath(path) === join(this.realPath(folder), name) ? this.allBelow(path) : [];
    });
  }

  /** Returns what a path tells about the target that is there. */
  identify(path: string): Pick<Target, 'id' | 'place' | 'label' | 'environment'> {
    const label = this.ownPart(path);
    return { id: label, place: relative(this.root, path), label, environment: environmentOf(label) };
  }

  /** Returns the part of a path that the team has chosen: without the way to the repository. */
  ownPart(path: string): string {
    return join(this.#namedPart, relative(this.root, path));
  }

  realPath(path: string): string {
    return this.files.realPath?.(path) ?? path;
  }

  file(path: string): SeenFile {
    return this.#seen.getOrInsertComputed(path, () => lookAt(path, this.textOf(path)));
  }

  /** Returns an empty text for a file that cannot be read. */
  textOf(path: string): string {
    return readable(() => readTextFile(path, this.files).replaceAll('\r\n', '\n')) ?? '';
  }

  /** Parses the documents of a file. */
  documents(path: string): JsonObject[] {
    return this.#documents.getOrInsertComputed(path, () =>
      objectsOf(readYaml(this.file(path).text, { file: path }).values.map(({ value }) => value)),
    );
  }

  /** Returns the objects of a name in all files, as they are written. */
  objectsNamed(name: string): { path: string; object: JsonObject }[] {
    if (this.#byName === undefined) {
      this.#byName = new Map();
      for (const path of this.paths) for (const one of this.file(path).objects) addToSet(this.#byName, one.name, path);
    }
    return [...(this.#byName.get(name) ?? [])].flatMap((path) =>
      this.documents(path).flatMap((object) => (fieldsOf(object.metadata).name === name ? { path, object } : [])),
    );
  }
}

/** Returns undefined where a file or folder cannot be read. Reading a target reports that. */
function readable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof FileError || (error as NodeJS.ErrnoException).code !== undefined) return undefined;
    throw error;
  }
}

function lookAt(path: string, text: string): SeenFile {
  const json = path.endsWith('.json') ? tryParseJson(text) : undefined;
  const objects = json === undefined ? text.split(/^---/m).flatMap(objectsOfDocument) : objectsOfValue(json);
  const isCompose = objects.length === 0 && /^services:/m.test(text) && /^ {1,9}(image|build):/m.test(text);
  const has = (kinds: RegExp) => objects.some(({ kind }) => kinds.test(kind));
  return {
    path,
    text: json === undefined || objects.length > 0 ? text : '',
    objects,
    isClue: objects.some(({ isDumped }) => isDumped) || isCompose || isTelemetry(json),
    workloads: objects.filter(({ kind }) => workloadKind.test(kind)).map(({ name }) => name),
    hasEntry: has(entryKind) || (has(/^Service$/) && /\btype"?: {0,9}["']?(LoadBalancer|NodePort)/.test(text)),
    hasPointers: has(pointerKinds) && pointerGroups.test(text),
    inputs: [path],
  };
}

function objectsOfDocument(text: string): SeenObject[] {
  const [, kind] = /^kind: {0,9}["']?(\w+)/m.exec(text) ?? [];
  if (kind?.endsWith('List') || (kind === undefined && /^\s*\{\s*"?\w+"?:/.test(text)))
    return readYaml(text.replace(plainPlaceholder, 'a'), { file: '' }).values.flatMap(({ value }) =>
      objectsOfValue(value),
    );
  if (kind === undefined || !/^apiVersion:/m.test(text)) return [];
  const start = text.search(/^metadata:/m);
  const [metadata = ''] = start < 0 ? [] : text.slice(start + 'metadata:'.length).split(/^[a-z]/m, 1);
  const indent = /\n( +)\w/.exec(metadata)?.[1] ?? '  ';
  const field = (name: string) =>
    new RegExp(`(?:\\n${indent}|^ *\\{ *|, *)${name}: *["']?([^"',\\n]*)`)
      .exec(metadata)?.[1]
      ?.replace(/ [#}].*| $/, '') ?? '';
  return [{ kind, name: field('name'), namespace: field('namespace') }];
}

function objectsOfValue(value: unknown, isListed = false): SeenObject[] {
  const { apiVersion, kind, metadata, items } = fieldsOf(value);
  if (Array.isArray(items)) return items.flatMap((item) => objectsOfValue(item, true));
  const { name, namespace, uid, resourceVersion } = fieldsOf(metadata);
  const isDumped = isListed && (uid ?? resourceVersion) !== undefined;
  const isObject = typeof apiVersion === 'string' && typeof kind === 'string';
  return isObject ? [{ kind, name: textOf(name), namespace: textOf(namespace), ...(isDumped && { isDumped }) }] : [];
}
