/** Field documentation in Kubernetes's own words, read from the comments of the generated types on first use. */

/** The documentation of one type. */
export interface TypeDocs {
  readonly description: string | undefined;
  readonly fields: ReadonlyMap<string, string>;
}

/** Reads one file of types, such as `core-v1`; undefined if it does not exist. */
export type ReadDocs = (file: string) => string | undefined;

/** The documentation of all types. */
export class FieldDocs {
  readonly #read: ReadDocs;
  readonly #files = new Map<string, ReadonlyMap<string, TypeDocs>>();

  constructor(read: ReadDocs) {
    this.#read = read;
  }

  /** Returns the documentation of a definition; undefined if there is none. */
  of(definition: string): TypeDocs | undefined {
    const dot = definition.lastIndexOf('.');
    const file = fileOf(definition.slice(0, dot));
    return file === undefined ? undefined : this.#typesOf(file).get(definition.slice(dot + 1));
  }

  #typesOf(file: string): ReadonlyMap<string, TypeDocs> {
    return this.#files.getOrInsertComputed(file, () => readTypes(this.#read(file) ?? ''));
  }
}

/** Returns the file that declares the types of a package: `io.k8s.api.core.v1` is in `core-v1`. */
function fileOf(packageName: string): string | undefined {
  if (!packageName.startsWith('io.k8s.')) return undefined;
  const [group, version = ''] = packageName.split('.').slice(-2);
  return /^v\d/.test(version) ? `${group}-${version}` : 'apimachinery';
}

/** Matches a type at the start of a line, or a field of the last type, with the comment above it if there is one. */
const declared = /^(?: *\/\*\*([\s\S]*?)\*\/\n)?(?:export (?:interface|type) (\w+)| {2,4}'?([\w$-]+)'?\??:)/gm;

function readTypes(text: string): ReadonlyMap<string, TypeDocs> {
  const types = new Map<string, TypeDocs>();
  let fields = new Map<string, string>();
  for (const [, comment, type, field] of text.matchAll(declared)) {
    const description = comment === undefined ? undefined : plain(comment);
    if (type !== undefined) {
      fields = new Map();
      types.set(type, { description, fields });
    } else if (field !== undefined && description !== undefined) fields.set(field, description);
  }
  return types;
}

/** Removes the stars of a comment. */
function plain(comment: string): string {
  return comment
    .replace(/\n *\* ?/g, '\n')
    .replaceAll('*\\/', '*/')
    .trim();
}
