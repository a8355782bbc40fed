/** What `.Capabilities.APIVersions` tells a chart: the groups and kinds of the simulated cluster. */

import type { TarFile } from '../../../actors/programs/shell/tar-format.ts';
import { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import { apiVersionOf, resourceKinds } from '../../../protocol/kubernetes/resources.ts';
import { readYaml } from '../yaml-text.ts';

const textOf = ({ content }: TarFile) =>
  Buffer.from(content.buffer, content.byteOffset, content.length).toString('latin1');
const servedVersions = new Set(resourceKinds.map(apiVersionOf));

/** Returns the API versions of the cluster, alone and with each kind. Helm installs a chart's `crds/` before it asks. */
export function apiVersionsFor(chart: readonly TarFile[], kinds: KindLookup | undefined): string[] {
  const own = new KindLookup();
  const asks = chart.some((file) => /\.(ya?ml|tpl)$/.test(file.name) && textOf(file).includes('APIVersions'));
  for (const { name, content } of asks ? chart.filter((file) => /(^|\/)crds\/.*\.(ya?ml|json)$/.test(file.name)) : [])
    for (const { value } of readYaml(new TextDecoder().decode(content), { file: name }).values) own.learn(value);
  const all = [...resourceKinds, ...(kinds?.custom ?? []), ...own.custom];
  const names = all.flatMap((one) => [apiVersionOf(one), `${apiVersionOf(one)}/${one.kind}`]);
  return [...new Set(names)].filter((name) => /^[\w./-]+$/.test(name));
}

/**
 * Returns a template that does not find the beta versions which the cluster lacks. `helm template` claims all that
 * client-go ever had, such as `policy/v1beta1`, and has no option to take one away.
 */
export function withClusterCapabilities(file: TarFile): TarFile {
  if (!/(^|\/)templates\//.test(file.name)) return file;
  const text = textOf(file).replace(
    /(APIVersions\.Has\s{1,20}")((?:[a-z]+|[a-z.]+\.k8s\.io)\/v\d(?:alpha|beta)\d)"/g,
    (whole, start, version) =>
      servedVersions.has(version) || !isBuiltIn(version) ? whole : `${start}absent/${version}"`,
  );
  return { ...file, content: Buffer.from(text, 'latin1') };
}

function isBuiltIn(version: string): boolean {
  const [group] = version.split('/');
  return group === 'extensions' || resourceKinds.some((one) => one.group === group);
}
