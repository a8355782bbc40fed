/** Keeps the contents of Secrets and passwords out of what an import writes, and finds what else may be confidential. */

import { isJsonObject, type JsonObject } from '../../protocol/json-object.ts';
import type { KubernetesObject, Secret } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { joinNames } from '../../protocol/text/lists.ts';
import { parseObjectName } from '../value-formats.ts';
import { PasswordReplacer, placeholder } from './passwords.ts';
import { findRecordedKind, type ObjectVersion, type SkippedObjects } from './recording.ts';

const reason = 'because they are secret; only the names, types and keys of Secrets are kept';
const passwordReason = `because they look like credentials; each is now "${placeholder}"`;
const accountAnnotation = 'kubernetes.io/service-account.name';

/** Returns versions of objects with blank Secrets, and without passwords. Each is counted once. */
export function withoutSecrets(versions: readonly ObjectVersion[], skipped: SkippedObjects): ObjectVersion[] {
  const counted = new Set<string>();
  const passwords = new PasswordReplacer();
  const blanked = versions.map((version) => {
    const { object, key, isByCluster } = version;
    if (object === undefined) return version;
    if (!isSecret(object)) return { ...version, object: passwords.replace(object) };
    const isFirst = isByCluster !== true && !counted.has(key) && counted.add(key);
    return { ...version, object: blankSecret(object, isFirst ? skipped : undefined) };
  });
  countPasswords(passwords, skipped);
  return blanked;
}

function countPasswords({ found: { size } }: PasswordReplacer, skipped: SkippedObjects | undefined): void {
  if (size > 0) skipped?.add(passwordReason, size === 1 ? 'password' : 'passwords', size);
}

/** Returns a story, or a part of one, with blank Secrets and no passwords at any depth, also in the steps that change them. */
export function withoutNestedSecrets<Value>(value: Value, skipped?: SkippedObjects): Value {
  const mapFields = (object: JsonObject, change: (inner: unknown, field: string) => unknown) =>
    Object.fromEntries(Object.entries(object).map(([field, inner]) => [field, change(inner, field)]));
  const passwords = new PasswordReplacer();
  function blank(part: unknown, field = ''): unknown {
    if (typeof part === 'string') return passwords.replaceInUrls(part);
    if (Array.isArray(part)) return part.map((item) => blank(item));
    if (!isJsonObject(part)) return part;
    if (isApiObject(part) && isSecret(part)) return blankSecret(part, skipped);
    if (isApiObject(part)) return mapFields(passwords.replace(part), blank);
    if (field !== 'patch' && field !== 'label') return mapFields(part, blank);
    return mapFields(part, (change, name) => {
      if (!isJsonObject(change) || parseObjectName(name)?.kind.kind !== 'Secret')
        return blank(field === 'patch' ? passwords.replace(change) : change);
      return field === 'patch' ? blankContent(change, skipped) : mapFields(change, (label) => label && '');
    });
  }
  const blanked = blank(value) as Value;
  countPasswords(passwords, skipped);
  return blanked;
}

function isApiObject(value: JsonObject): value is JsonObject & KubernetesObject {
  return typeof value.kind === 'string' && isJsonObject(value.metadata);
}

/** Helm can store a release, with its values and its Secrets, in a ConfigMap. */
function isSecret({ kind, metadata: { labels } }: KubernetesObject): boolean {
  return kind === 'Secret' || (kind === 'ConfigMap' && (labels?.owner === 'helm' || labels?.OWNER === 'TILLER'));
}

/** Builds a Secret anew from the fields that pods and the API server need: tools copy values into any of the others. */
function blankSecret(secret: KubernetesObject, skipped: SkippedObjects | undefined): KubernetesObject {
  const { apiVersion, kind, metadata } = secret;
  const { name, namespace } = metadata;
  const account = metadata.annotations?.[accountAnnotation];
  return {
    apiVersion,
    kind,
    metadata: {
      name,
      ...(namespace && { namespace }),
      ...(account && { annotations: { [accountAnnotation]: account } }),
    },
    ...blankContent(secret as Secret, skipped),
  };
}

function blankContent({ type, immutable, data, stringData }: Partial<Secret>, skipped: SkippedObjects | undefined) {
  const entries = [data, stringData].flatMap((values) => (isJsonObject(values) ? Object.entries(values) : []));
  if (entries.length > 0) skipped?.add(reason, 'Secret values', entries.length);
  return {
    ...(type && { type }),
    ...(immutable && { immutable }),
    // In a patch, null removes a key.
    data: Object.fromEntries(entries.map(([key, value]) => [key, value === null ? null : placeholderFor(key)])),
  };
}

/** The credentials of a registry must be JSON, and databases do not start with an empty password. */
function placeholderFor(key: string): string {
  return btoa(key.startsWith('.dockerc') ? '{}' : /pass|pwd/i.test(key) ? placeholder : '');
}

/** Says which parts of the written objects, lines or story may be confidential; nothing if they have no such parts. */
export function describeConfidential(written: unknown): string[] {
  const owners = new Map<string, Set<string>>();
  const suspects = new Set<string>();
  // Versions of an object share most of their parts.
  const seen = new WeakSet<object>();
  function visit(part: unknown, outer: string | undefined, parent = ''): void {
    if (typeof part !== 'object' || part === null || seen.has(part)) return;
    seen.add(part);
    const object = isJsonObject(part) && isApiObject(part) ? part : undefined;
    if (object !== undefined && isSecret(object)) return;
    const own = object && `${object.kind} ${object.metadata.namespace ?? 'default'}/${object.metadata.name}`;
    for (const [field, inner] of Object.entries(part)) {
      const patched = parent === 'patch' ? parseObjectName(field) : undefined;
      if (patched?.kind.kind === 'Secret') continue;
      const owner = outer ?? own ?? (patched && `${patched.kind.kind} ${patched.namespace}/${patched.name}`);
      const isCustom = field === 'spec' && object && !findRecordedKind(String(object.apiVersion), object.kind);
      const title = isCustom ? 'custom fields' : freeTextFields.get(field);
      const names = title === undefined ? [] : namesIn(inner);
      if (owner !== undefined && title !== undefined && names.length > 0) {
        owners.getOrInsertComputed(title, () => new Set()).add(owner);
        for (const name of names) if (credentialName.test(name)) suspects.add(name);
      }
      visit(inner, owner, field);
    }
  }
  visit(written, undefined);
  if (owners.size === 0) return [];
  const parts = [...owners].map(([title, some]) => `${title} of ${plural(some.size, 'object', 'objects')}`);
  return [
    `copied unchanged, and may be confidential: ${joinNames(parts)}`,
    ...(suspects.size > 0 ? [`named like credentials: ${joinNames([...suspects])}`] : []),
  ];
}

/** The fields in which people put credentials, with their names in the report. */
const freeTextFields: ReadonlyMap<string, string> = new Map([
  ['env', 'environment variables'],
  ['command', 'commands'],
  ['args', 'commands'],
  ['httpHeaders', 'HTTP headers'],
  ['data', 'ConfigMap data'],
  ['binaryData', 'ConfigMap data'],
  ['annotations', 'annotations'],
  ['volumeAttributes', 'storage options'],
  ['mountOptions', 'storage options'],
  ['parameters', 'parameters'],
]);

const credentialName = /(password|passwd|pass|pwd|secret|token|credentials?|[_.-]key|apikey|authorization)$/i;

/** Returns the name of each literal value in a map or a list. An argument has an empty one. */
function namesIn(values: unknown): string[] {
  const isLiteral = (value: unknown) => Boolean(value) && value !== placeholder;
  if (!Array.isArray(values))
    return isJsonObject(values) ? Object.keys(values).filter((key) => isLiteral(values[key])) : [];
  return values.flatMap((item) => (!isJsonObject(item) ? '' : isLiteral(item.value) ? String(item.name) : []));
}
