/** Removes the values from the Secrets of a checked application. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { withFields } from '../../protocol/copy-object.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { fieldsOf, textOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { fnv1a } from '../../protocol/texts.ts';

/** The annotations of a Secret that the API server or a deployer acts on. Tools copy its values into any of the others. */
const keptAnnotation =
  /^(kubernetes\.io\/service-account\.name$|((meta\.)?helm\.sh|argocd\.argoproj\.io|kustomize\.toolkit\.fluxcd\.io|troupe)\/)/;

/** Returns a manifest without the values of its Secret, so that they get into no story and no report. */
export function withoutSecretValues<Kept extends Manifest>(manifest: Kept): Kept {
  if (manifest.resource !== 'secrets') return manifest;
  const { data, stringData } = manifest.object as { data?: object; stringData?: object };
  // The API server checks these values. `e30=` is `{}`.
  const blank = Object.keys({ ...data, ...stringData }).map((key) => [
    key,
    /^\.docker|^ssh-privatekey$/.test(key) ? 'e30=' : '',
  ]);
  const kept = Object.entries(manifest.object.metadata.annotations ?? {}).filter(([key]) => keptAnnotation.test(key));
  const object = withMeta(manifest.object, { annotations: Object.fromEntries(kept) });
  return { ...manifest, object: withFields(object, { data: Object.fromEntries(blank), stringData: undefined }) };
}

/** Returns an object in which checksums replace the values of a Secret, so that two versions can be compared. */
export function withChecksumsForSecrets(object: KubernetesObject): KubernetesObject {
  if (object.kind !== 'Secret') return object;
  const { data, stringData } = fieldsOf(object);
  const hidden = (values: unknown, isKept = (_key: string) => false) =>
    Object.fromEntries(
      Object.entries(fieldsOf(values)).map(([key, value]) => [
        key,
        isKept(key) ? textOf(value) : String(fnv1a(String(value))),
      ]),
    );
  const annotations = hidden(object.metadata.annotations, (key) => keptAnnotation.test(key));
  const values = { data: hidden(data), stringData: hidden(stringData) };
  return { ...withMeta(object, { annotations }), ...values };
}
