/** YAML as Kubernetes reads it. */

import { parseAllDocuments, type Scalar, type ScalarTag, type Tags } from 'yaml';
import { decodeBytes } from './byte-text.ts';

/**
 * The options with which Kubernetes reads YAML: version 1.1 (`yes` is true, `0644` is octal, `<<` merges), but without
 * its times and with other numbers, so that `80:80` and `2024-05-01` are strings.
 */
export const yamlOptions = {
  version: '1.1',
  strict: true,
  uniqueKeys: true,
  prettyErrors: false,
  customTags: (tags: Tags) => [
    ...tags.filter((tag) => typeof tag === 'string' || !foreignTags.includes(tag.tag)).map(mergingAsGo),
    ...numberTags,
    binaryTag,
  ],
} as const;

const foreignTags = ['int', 'float', 'timestamp', 'binary', 'omap', 'pairs', 'set'].map(
  (name) => `tag:yaml.org,2002:${name}`,
);

/** In Go, `<<` also replaces the keys that stand before it in its map. By the specification, these stay. */
function mergingAsGo(tag: Tags[number]): Tags[number] {
  if (typeof tag === 'string' || tag.tag !== 'tag:yaml.org,2002:merge') return tag;
  const resolve: ScalarTag['resolve'] = (...parts) => {
    const key = (tag as ScalarTag).resolve(...parts) as Scalar;
    const merge = key.addToJSMap;
    key.addToJSMap = (context, map, value) => {
      const merged = new Map();
      merge?.(context, merged, value);
      for (const name of merged.keys())
        if (map instanceof Map || map instanceof Set) map.delete(name);
        else delete map[name];
      merge?.(context, map, value);
    };
    return key;
  };
  return { ...(tag as ScalarTag), resolve };
}

/** `!!binary` is a text in base64. */
const binaryTag: ScalarTag = {
  tag: 'tag:yaml.org,2002:binary',
  resolve(text, refuse) {
    try {
      return decodeBytes(Uint8Array.fromBase64(text));
    } catch {
      refuse('a !!binary value must be base64');
      return text;
    }
  },
};

const decimal = /^[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?$/;
/** One that begins with its point; underscores may only stand between its digits. */
const fraction = /^\.[0-9](_?[0-9])*([eE][-+]?[0-9]+)?$/;
/** The forms of integers that are not decimal. A leading 0 alone means octal, as in YAML 1.1. */
const basePrefixes: readonly [form: RegExp, prefix: string][] = [
  [/^0[xX](?=[0-9a-fA-F]+$)/, '0x'],
  [/^0[oO]?(?=[0-7]+$)/, '0o'],
  [/^0[bB](?=[01]+$)/, '0b'],
];

const int64Limit = 2n ** 63n;
const uint64Limit = 2n ** 64n;

/**
 * Reads a plain scalar as a number. One that is none, such as `.`, `1e400` and `12:30`, stays text; there is no JSON for
 * infinity, and no exact JavaScript number for large integers, so that both are refused.
 */
function resolveNumber(text: string, refuse: (message: string) => void): number | string {
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) {
    refuse(`${text} is not a valid JSON number`);
    return text;
  }
  if (text.startsWith('.') && !fraction.test(text)) return text;
  const plain = text.replaceAll('_', '');
  const integer = parseInteger(plain);
  if (integer !== undefined) {
    const isExact = String(Number(integer)) === String(integer) || integer >= int64Limit;
    if (!isExact) refuse(`${text} is too large to be stored exactly (the maximum is ${Number.MAX_SAFE_INTEGER})`);
    return Number(integer);
  }
  const number = decimal.test(plain) ? Number(plain) : Number.NaN;
  return Number.isFinite(number) ? number + 0 : text;
}

/** Parses an integer of any base; undefined for one that does not fit into 64 bits, and for anything else. */
function parseInteger(text: string): bigint | undefined {
  const digits = text.replace(/^[-+]/, '');
  const [form, prefix] = basePrefixes.find(([form]) => form.test(digits)) ?? [/^/, ''];
  if (prefix === '' && !/^(0|[1-9][0-9]*)$/.test(digits)) return undefined;
  const size = BigInt(digits.replace(form, prefix));
  if (text.startsWith('-')) return size <= int64Limit ? -size : undefined;
  return size < uint64Limit ? size : undefined;
}

/** Matches what may be a number, by its characters. Writers of YAML quote such texts, so it must not match `30s`. */
const numberLike = /^[-+]?(\.(inf|Inf|INF|nan|NaN|NAN)|[.0-9][-+.0-9a-fA-FxXoO_]*)$/;

/** The tags of numbers, read as kubectl reads them. Plain scalars that look like a number are read by the first of them. */
const numberTags: readonly ScalarTag[] = ['int', 'float'].map((name) => ({
  tag: `tag:yaml.org,2002:${name}`,
  default: true,
  test: numberLike,
  identify: (value) => typeof value === 'number',
  resolve: resolveNumber,
}));

/** Reads the documents of a text that a simulated program has, without the empty ones. Returns the first error as a text. */
export function readYamlValues(text: string): unknown[] | string {
  try {
    const documents = parseAllDocuments(text, { ...yamlOptions, uniqueKeys: false, logLevel: 'silent' });
    const [error] = documents.flatMap(({ errors }) => errors);
    return (
      error?.message ??
      documents
        .flatMap((one) => (one.contents === null ? [] : [one.toJS() as unknown]))
        .filter((value) => value !== null)
    );
  } catch {
    return 'the text is nested too deeply, or expands too far';
  }
}
