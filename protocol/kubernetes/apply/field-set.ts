/**
 * Sets of fields: a tree of path elements.
 *
 * They are stored as FieldsV1: an object whose keys are the elements, and a key `.` for a field that is in the set
 * itself and has others below it. Here they are maps, since an object may have tens of thousands of fields.
 *
 * The items of a long list mostly have the same fields. Then they share one node, and each function here looks at a pair
 * of nodes only once while it comes again.
 */

import { keysOf, largeMapKeys, rememberKeys } from '../../large-maps.ts';
import { parseElement, sortElements } from './path-element.ts';

/** A set of fields by their first path element. It is immutable. */
export type FieldSet = ReadonlyMap<string, FieldNode>;

/** What a set has at one element. */
export interface FieldNode {
  /** Whether the field itself is in the set. A node without children always is. */
  readonly isMember: boolean;
  readonly children: FieldSet;
}

/** The path to a field, element by element. */
export type FieldPath = readonly string[];

/** The empty set. */
export const noFields: FieldSet = new Map();
/** A member without children. */
export const leaf: FieldNode = { isMember: true, children: noFields };

/** Makes a node from its children. Returns undefined if neither the node nor anything below is a member. */
export function makeNode(isMember: boolean, children: FieldSet): FieldNode | undefined {
  if (children.size === 0) return isMember ? leaf : undefined;
  return { isMember, children };
}

/** Returns the node of the field before, if it has the same members, so that both share it. */
export function shareNode(node: FieldNode, before: FieldNode | undefined): FieldNode {
  if (before === undefined || node.isMember !== before.isMember || node.children.size !== before.children.size)
    return node;
  const isSame = isSubset(node.children, before.children) && isSubset(before.children, node.children);
  return isSame ? before : node;
}

/** Remembers the last result of a function for two nodes. */
function forEachPair<Result>(make: (a: FieldNode, b: FieldNode) => Result): (a: FieldNode, b: FieldNode) => Result {
  let last: { readonly a: FieldNode; readonly b: FieldNode; readonly result: Result } | undefined;
  return (a, b) => {
    if (last === undefined || last.a !== a || last.b !== b) last = { a, b, result: make(a, b) };
    return last.result;
  };
}

/** Returns the union of two sets: one of them if it contains the other. */
export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  const [large, small] = a.size < b.size ? [b, a] : [a, b];
  const join = forEachPair(unionOfNodes);
  let both: Map<string, FieldNode> | undefined;
  for (const [element, node] of small) {
    const other = large.get(element);
    const joined = other === undefined ? node : join(other, node);
    if (joined === other) continue;
    both ??= new Map(large);
    both.set(element, joined);
  }
  return both ?? large;
}

/** Returns the union of two nodes: the first one if it contains the other. */
export function unionOfNodes(a: FieldNode, b: FieldNode): FieldNode {
  const isMember = a.isMember || b.isMember;
  const children = union(a.children, b.children);
  return isMember === a.isMember && children === a.children ? a : { isMember, children };
}

/** Returns the intersection of two sets. */
export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  const [large, small] = a.size < b.size ? [b, a] : [a, b];
  const intersect = forEachPair((left, right) =>
    makeNode(left.isMember && right.isMember, intersection(left.children, right.children)),
  );
  const shared = new Map<string, FieldNode>();
  for (const [element, node] of small) {
    const other = large.get(element);
    const both = other === undefined ? undefined : intersect(node, other);
    if (both !== undefined) shared.set(element, both);
  }
  return shared;
}

/** Returns the members of `a` that are not in `b`. Returns `a` itself if it does not change. */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, false);
}

/** Returns the same, but a member of `b` also removes everything below it. */
export function recursiveDifference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, true);
}

function subtract(a: FieldSet, b: FieldSet, takesChildren: boolean): FieldSet {
  const subtractOne = forEachPair((left, right) => subtractNode(left, right, takesChildren));
  // Removing a few elements from a copy is faster than making a new map, and removing many is slower.
  if (b.size < a.size / 2) return subtractFew(a, b, subtractOne);
  const rest = new Map<string, FieldNode>();
  let isSame = true;
  for (const [element, left] of a) {
    const right = b.get(element);
    const node = right === undefined ? left : subtractOne(left, right);
    if (node !== left) isSame = false;
    if (node !== undefined) rest.set(element, node);
  }
  return isSame ? a : rest;
}

function subtractFew(
  a: FieldSet,
  b: FieldSet,
  subtractOne: (left: FieldNode, right: FieldNode) => FieldNode | undefined,
): FieldSet {
  let rest: Map<string, FieldNode> | undefined;
  for (const [element, right] of b) {
    const left = a.get(element);
    const node = left === undefined ? undefined : subtractOne(left, right);
    if (node === left) continue;
    rest ??= new Map(a);
    if (node === undefined) rest.delete(element);
    else rest.set(element, node);
  }
  return rest ?? a;
}

function subtractNode(left: FieldNode, right: FieldNode, takesChildren: boolean): FieldNode | undefined {
  if (right.isMember && takesChildren) return undefined;
  const children = subtract(left.children, right.children, takesChildren);
  const isMember = left.isMember && !right.isMember;
  return isMember === left.isMember && children === left.children ? left : makeNode(isMember, children);
}

/** Returns whether all members of `a` are in `b`. */
export function isSubset(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  if (a.size > b.size) return false;
  const isContained = forEachPair(
    (node, other) => (other.isMember || !node.isMember) && isSubset(node.children, other.children),
  );
  for (const [element, node] of a) {
    const other = b.get(element);
    if (other === undefined || !isContained(node, other)) return false;
  }
  return true;
}

/** Returns the part of a set below one element, as a set. */
export function childrenAt(set: FieldSet, element: string): FieldSet {
  return set.get(element)?.children ?? noFields;
}

/** Returns whether an element is a member of a set. */
export function hasElement(set: FieldSet, element: string): boolean {
  return set.get(element)?.isMember === true;
}

/** Returns whether a field is in a set. */
export function hasPath(set: FieldSet, path: FieldPath): boolean {
  let node: FieldNode | undefined;
  let children = set;
  for (const element of path) {
    node = children.get(element);
    children = node?.children ?? noFields;
  }
  return node?.isMember === true;
}

/** Makes a set from paths. */
export function setOfPaths(paths: readonly FieldPath[]): FieldSet {
  return paths.map(setOfPath).reduce(union, noFields);
}

function setOfPath(path: FieldPath): FieldSet {
  return path.reduceRight<FieldSet>(
    (inner, element) => new Map([[element, inner.size === 0 ? leaf : { isMember: false, children: inner }]]),
    noFields,
  );
}

/** Lists the fields of a set in Kubernetes's order: all fields on one level before those below them. */
export function pathsOf(set: FieldSet, above: FieldPath = []): FieldPath[] {
  const elements = sortElements([...set.keys()]);
  const paths = elements.filter((element) => hasElement(set, element)).map((element) => [...above, element]);
  for (const element of elements) {
    for (const path of pathsOf(childrenAt(set, element), [...above, element])) paths.push(path as string[]);
  }
  return paths;
}

/** A set in its stored form. */
export interface FieldsV1 {
  readonly [element: string]: FieldsV1;
}

const memberMark = '.';
const noContent: FieldsV1 = {};
/** The stored form of each set that was written, since a manager often keeps its fields. */
const storedForms = new WeakMap<FieldSet, FieldsV1>();

/** Returns the stored form of a set, with its elements sorted. */
export function writeFieldSet(set: FieldSet): FieldsV1 {
  return storedForms.getOrInsertComputed(set, () => writeChildren({}, set));
}

function writeChildren(written: Record<string, FieldsV1>, set: FieldSet): FieldsV1 {
  const elements = sortElements([...set.keys()]);
  const isMember = memberMark in written;
  let last = leaf;
  let lastWritten = noContent;
  for (const element of elements) {
    const node = set.get(element) as FieldNode;
    if (node !== last) {
      last = node;
      lastWritten =
        node.children.size === 0
          ? noContent
          : writeChildren(node.isMember ? { [memberMark]: noContent } : {}, node.children);
    }
    written[element] = lastWritten;
  }
  if (elements.length >= largeMapKeys) rememberKeys(written, isMember ? [memberMark, ...elements] : elements);
  return written;
}

/**
 * Parses a set from a client: elements are normalized, and empty nodes are members.
 *
 * @throws PathElementError if an element is invalid. An element of an unknown type is ignored, as in Kubernetes.
 */
export function parseFieldSet(value: unknown): FieldSet {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return noFields;
  const set = new Map<string, FieldNode>();
  let last: FieldNode | undefined;
  for (const text of keysOf(value)) {
    const element = text === memberMark ? undefined : parseElement(text);
    if (element === undefined) continue;
    const node = shareNode(parseNode((value as Record<string, unknown>)[text]), last);
    last = node;
    const duplicate = set.get(element);
    // Texts that differ may be the same element.
    set.set(element, duplicate === undefined ? node : unionOfNodes(duplicate, node));
  }
  return set.size === 0 ? noFields : set;
}

function parseNode(value: unknown): FieldNode {
  const children = parseFieldSet(value);
  if (children.size === 0) return leaf;
  return { isMember: memberMark in (value as object), children };
}
