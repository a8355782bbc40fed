/** Reads the type declarations of a source file with their comments, and the fields of a type. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ESTree, parseSync } from 'rolldown/utils';
import { readSource, root, targetOf } from '../tidy/sources.ts';

/** A doc comment on one line, and whether it has the tag `@internal`. */
export interface DocComment {
  readonly text: string;
  readonly isInternal: boolean;
}

/** A type as it is written in a file. */
export interface WrittenType {
  readonly file: string;
  readonly node: ESTree.TSType | ESTree.TSInterfaceDeclaration;
}

/** An interface or a type alias. */
export interface TypeDeclaration extends WrittenType {
  readonly name: string;
  readonly comment: DocComment;
}

/** A field of an object type. */
export interface DeclaredField {
  readonly name: string;
  readonly isOptional: boolean;
  readonly type: WrittenType;
  readonly comment: DocComment;
}

/** A parsed source file. */
interface ParsedFile {
  readonly text: string;
  readonly declarations: readonly TypeDeclaration[];
  /** The file of each imported name. */
  readonly imports: ReadonlyMap<string, string>;
  commentBefore(position: number): DocComment;
}

const parsedFiles = new Map<string, ParsedFile>();

/** Parses a file once, by its path from the root. */
export function parseFile(file: string): ParsedFile {
  return parsedFiles.getOrInsertComputed(file, () => parseAnew(file));
}

function parseAnew(file: string): ParsedFile {
  const source = readSource(file, readFileSync(join(root, file), 'utf8'));
  const { text } = source;
  const { program, comments } = parseSync(file, text);
  const commentBefore = (position: number): DocComment => {
    const last = comments.findLast(({ end }) => end <= position);
    const isAttached = last?.value.startsWith('*') && /^\n? *$/.test(text.slice(last.end, position));
    const words = isAttached ? last!.value.split(/\s+/).filter((word) => word !== '*' && word !== '') : [];
    return { text: words.filter((word) => word !== '@internal').join(' '), isInternal: words.includes('@internal') };
  };
  const declarations: TypeDeclaration[] = [];
  const imports = new Map<string, string>();
  for (const statement of program.body) {
    if (statement.type === 'ImportDeclaration')
      for (const { local } of statement.specifiers) imports.set(local.name, targetOf(source, statement.source.value));
    const declared = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    if (declared?.type !== 'TSTypeAliasDeclaration' && declared?.type !== 'TSInterfaceDeclaration') continue;
    const node = declared.type === 'TSTypeAliasDeclaration' ? declared.typeAnnotation : declared;
    declarations.push({ file, node, name: declared.id.name, comment: commentBefore(statement.start) });
  }
  return { text, declarations, imports, commentBefore };
}

/** Finds the declaration of a name that a file uses. Kubernetes's own types and those of TypeScript have none. */
export function findDeclaration(file: string, name: string): TypeDeclaration | undefined {
  const home = parseFile(file).imports.get(name) ?? file;
  if (!home.endsWith('.ts') || home === 'protocol/objects.ts') return undefined;
  return parseFile(home).declarations.find((one) => one.name === name);
}

/** The parts of an object type: the declared types that it includes, and its own fields. */
export interface ObjectShape {
  readonly bases: readonly TypeDeclaration[];
  readonly fields: readonly DeclaredField[];
}

/** Returns the parts of a type. Those of a union are the parts of all its members. */
export function shapeOf({ file, node }: WrittenType): ObjectShape {
  const named = (names: readonly { start: number; end: number }[]) =>
    names.flatMap(({ start, end }) => findDeclaration(file, parseFile(file).text.slice(start, end)) ?? []);
  switch (node.type) {
    case 'TSInterfaceDeclaration':
      return { bases: named(node.extends), fields: fieldsOf(file, node.body.body) };
    case 'TSTypeLiteral':
      return { bases: [], fields: fieldsOf(file, node.members) };
    case 'TSTypeReference':
      return { bases: named([node]), fields: [] };
    case 'TSParenthesizedType':
      return shapeOf({ file, node: node.typeAnnotation });
    case 'TSIntersectionType':
    case 'TSUnionType': {
      const parts = node.types.map((part) => shapeOf({ file, node: part }));
      return { bases: parts.flatMap(({ bases }) => bases), fields: parts.flatMap(({ fields }) => fields) };
    }
    default:
      return { bases: [], fields: [] };
  }
}

function fieldsOf(file: string, members: readonly ESTree.TSSignature[]): DeclaredField[] {
  return members.flatMap((member) => {
    if (member.type !== 'TSPropertySignature' || member.key.type !== 'Identifier' || !member.typeAnnotation) return [];
    const type = { file, node: member.typeAnnotation.typeAnnotation };
    const comment = parseFile(file).commentBefore(member.start);
    return [{ name: member.key.name, isOptional: member.optional, type, comment }];
  });
}

/** Returns all fields of a type, with those of the types that it includes. */
export function allFieldsOf(type: WrittenType): DeclaredField[] {
  const { bases, fields } = shapeOf(type);
  return [...bases.flatMap(allFieldsOf), ...fields];
}

/** Returns whether `undefined` is a value of a type. */
export function allowsUndefined({ node }: WrittenType): boolean {
  return (node.type === 'TSUnionType' ? node.types : [node]).some(({ type }) => type === 'TSUndefinedKeyword');
}

/** A type for readers, with the declared object types that it names. */
export interface FormattedType {
  readonly text: string;
  readonly uses: readonly TypeDeclaration[];
}

/** Writes a type on one line, without `readonly`. A name for a union of strings is replaced by the union. */
export function formatType({ file, node }: WrittenType): FormattedType {
  const uses: TypeDeclaration[] = [];
  const text = parseFile(file)
    .text.slice(node.start, node.end)
    .replace(/\s+/g, ' ')
    .replace(/\breadonly |^\| | \| undefined$/g, '')
    .replace(/^Readonly<(.*)>$/, '$1')
    .replace(/(?<!')\b[A-Z]\w*/g, (name) => {
      const declaration = findDeclaration(file, name);
      if (declaration === undefined) return name;
      if (allFieldsOf(declaration).length === 0) return formatType(declaration).text;
      uses.push(declaration);
      return name;
    });
  return { text, uses };
}
