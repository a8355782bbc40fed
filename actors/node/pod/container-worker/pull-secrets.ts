/** The credentials that a pod's `imagePullSecrets` have for an image, found as by the kubelet's keyring. */

import { digestOf, parseReference } from '../../../../protocol/image-reference.ts';
import { isJsonObject, tryParseJson } from '../../../../protocol/json-object.ts';
import { decodeBase64Text } from '../../../../protocol/kubernetes/base64.ts';
import type { Pod, Secret } from '../../../../protocol/objects.ts';
import { matchesPattern } from '../../../../protocol/star-pattern.ts';

/** Lists the names of a pod's pull secrets. */
export function pullSecretsOf({ spec }: Pod): string[] {
  return (spec.imagePullSecrets ?? []).flatMap(({ name }) => name || []);
}

/** Returns the digests of each `user:password` that applies to an image, so that no message has a password. */
export function credentialsFor(image: string, secrets: Iterable<Secret>): string[] {
  return [...secrets].flatMap((secret) =>
    Object.entries(registriesOf(secret)).flatMap(([address, entry]) => {
      if (!isJsonObject(entry) || !appliesTo(address, image)) return [];
      const { auth, username, password } = entry;
      return digestOf(auth ? decodeBase64Text(`${auth}`) : `${username}:${password}`);
    }),
  );
}

/** Secrets of other types are ignored, even if they have the right key. */
function registriesOf({ type = '', data }: Secret): object {
  const [, key] = /^kubernetes\.io\/(dockerconfigjson|dockercfg)$/.exec(type) ?? [];
  const file = key && tryParseJson(decodeBase64Text(data?.[`.${key}`] ?? ''));
  const registries = isJsonObject(file) && key !== 'dockercfg' ? file.auths : file;
  return isJsonObject(registries) ? registries : {};
}

/** The host must match label by label, with its port, and the path must be a prefix of the image's. */
function appliesTo(address: string, image: string): boolean {
  const { domain, path } = parseReference(image);
  const [, host = '', prefix = ''] = /^(?:https?:\/\/)?([^/]*)\/?(?:v[12]\/)?(.*)/.exec(address) ?? [];
  const labels = host.replace(/^index\.(?=docker\.io$)/, '').split(/[.:]/);
  const wanted = domain.split(/[.:]/);
  return (
    labels.length === wanted.length &&
    labels.every((label, i) => matchesPattern(label, wanted[i] ?? '')) &&
    path.startsWith(prefix)
  );
}
