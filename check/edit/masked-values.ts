/** Masks all in a YAML or JSON text that is not known to be harmless. Reports end up in the logs of a CI. */

import { isMap, isScalar, isSeq, parseAllDocuments, type Scalar } from 'yaml';

/** A key or a value, and where its text is. */
interface PlacedScalar {
  readonly value: unknown;
  readonly start: number;
  readonly end: number;
  /** The keys that lead to it. */
  readonly path: readonly string[];
  readonly isKey: boolean;
}

const mask = '…';

const setOf = (words: string) => new Set(words.split(' '));

/** The fields whose values only say what an object is, or how it is reached. */
const harmlessFields = setOf(
  'apiVersion kind name namespace image imagePullPolicy type protocol port containerPort targetPort serviceName ' +
    'serviceAccountName claimName mountPath op restartPolicy resources components bases',
);

/** The fields in which all values are about scheduling and availability. */
const harmlessParts = setOf(
  'labels matchLabels matchExpressions selector nodeSelector affinity tolerations topologySpreadConstraints ' +
    'strategy updateStrategy requests limits accessModes',
);

/** The fields in which the team chooses the keys, so that a key says nothing about its value. */
const freeParts = setOf('data stringData binaryData annotations');

/** The fields of Argo CD, Flux and Kustomize that hold YAML as a block of text. */
const embeddingFields = setOf('values patch');

/** No address with a query, no assignment, and no sentence. */
const plainWord = /^[\w./:@%*-]{0,200}$/;

/**
 * Masks a text and its edited version. Each keeps its lines, keys and punctuation. A plain word that only one of them has
 * stays, too: it is a setting that the fix makes or replaces.
 */
export function maskValues(before: string, after: string): { before: string; after: string } {
  const old = scalarsOf(before);
  const edited = scalarsOf(after);
  return { before: maskText(before, old, edited), after: maskText(after, edited, old) };
}

function maskText(text: string, scalars: readonly PlacedScalar[] | undefined, others: typeof scalars): string {
  if (scalars === undefined || others === undefined) return maskLines(text);
  const shared = new Set(others.map(settingOf));
  let masked = '';
  let position = 0;
  for (const scalar of scalars) {
    const { start, end } = scalar;
    const written = text.slice(start, end);
    const isShown = isHarmless(scalar, !shared.has(settingOf(scalar)));
    masked += maskComments(text.slice(position, start)) + (isShown ? written : maskLines(written));
    position = end;
  }
  return masked + maskComments(text.slice(position));
}

const settingOf = ({ path, value }: PlacedScalar) => `${path.at(-1)}: ${value}`;

function isHarmless({ value, path, isKey }: PlacedScalar, isEdited: boolean): boolean {
  if (!plainWord.test(String(value))) return false;
  if (isKey || value === null || value === '') return true;
  if (path.some((key) => freeParts.has(key))) return false;
  const isCount = typeof value === 'number' && Math.abs(value) < 1000;
  if (isEdited || isCount || typeof value === 'boolean') return true;
  return harmlessFields.has(path.at(-1) ?? '') || path.some((key) => harmlessParts.has(key));
}

/** Keeps the indentation and the line ends. */
function maskLines(text: string): string {
  return text.replace(/\S[^\r\n]*/g, mask);
}

/** Between two scalars, a `#` can only begin a comment. */
function maskComments(text: string): string {
  return text.replace(/#[^\r\n]+/g, `# ${mask}`);
}

/** Returns the keys and values of a text in their order; undefined if it is not valid. */
function scalarsOf(text: string): PlacedScalar[] | undefined {
  const documents = parseAllDocuments(text, { uniqueKeys: false });
  if (documents.some(({ errors }) => errors.length > 0)) return undefined;
  return documents.flatMap(({ contents }) => scalarsIn(contents, [], text));
}

function scalarsIn(node: unknown, path: readonly string[], text: string): PlacedScalar[] {
  if (isScalar(node)) return embeddedScalars(node, path, text) ?? [place(node, path, false)];
  if (isSeq(node)) return node.items.flatMap((item) => scalarsIn(item, path, text));
  if (!isMap(node)) return [];
  return node.items.flatMap(({ key, value }) => {
    // In `{ a: b,c }`, the key `c` is the rest of a value.
    const own = isScalar(key) ? [place(key, path, value !== null)] : scalarsIn(key, path, text);
    return [...own, ...scalarsIn(value, [...path, isScalar(key) ? String(key.value) : ''], text)];
  });
}

function place({ value, range }: Scalar, path: readonly string[], isKey: boolean): PlacedScalar {
  const [start = 0, end = 0] = range ?? [];
  return { value, start, end, path, isKey };
}

/** Returns the scalars of the YAML in a block of text, with their places in the whole text. */
function embeddedScalars({ type, range }: Scalar, path: readonly string[], text: string): PlacedScalar[] | undefined {
  if (type !== 'BLOCK_LITERAL' || !range || !embeddingFields.has(path.at(-1) ?? '')) return undefined;
  const start = text.indexOf('\n', range[0]) + 1;
  return scalarsOf(text.slice(start, range[1]))?.map((one) => ({
    ...one,
    path: [...path, ...one.path],
    start: start + one.start,
    end: start + one.end,
  }));
}
