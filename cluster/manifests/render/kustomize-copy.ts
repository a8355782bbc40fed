/** A copy of all that a kustomization refers to: with overrides, or without the parts that cannot be built here. */

import { readFileSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import type { TarFile } from '../../../actors/programs/shell/tar-format.ts';
import { withFields } from '../../../protocol/copy-object.ts';
import { isJsonObject, type JsonObject } from '../../../protocol/json-object.ts';
import { fieldsOf, listOf, objectsOf, textOf, textsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { FileError } from '../../../protocol/text/file-error.ts';
import type { Files } from '../../files/files.ts';
import { kustomizeFiles, withoutPassword } from '../project.ts';
import { isEncrypted, readTextFile } from '../text-file.ts';
import { readYaml } from '../yaml-text.ts';
import { type ChartRenderer, renderChartsOf } from './kustomize-charts.ts';
import { remoteAddress, remoteAddressesOf } from './kustomize-references.ts';
import type { KustomizeOverrides, RenderOptions } from './render-options.ts';

/** Returns a folder and all that its overrides add to it. @throws FileError for one that is refused */
export function rootsOf(folder: string, files: Files, { overrides }: RenderOptions): string[] {
  const added = [...(overrides?.resources ?? []), ...(overrides?.components ?? [])].map((path) => join(folder, path));
  const [refusal] = added.flatMap((path) => files.refusalOf?.(path, folder) ?? []);
  if (refusal !== undefined) throw refusal;
  return [folder, ...added];
}

/** Returns the files of the copy, and the folder in it that is to be built. @throws FileError */
export function copyKustomization(
  folder: string,
  files: Files,
  options: RenderOptions,
  renderChart: ChartRenderer,
): { files: TarFile[]; folder: string } {
  const paths = new Set<string>();
  const real = files.realPath?.(folder) ?? folder;
  for (const root of rootsOf(real, files, options)) {
    if (files.kindOf(root) === 'file') paths.add(root);
    else remoteAddressesOf(root, files, (path) => paths.add(resolve(path)));
  }
  const manifests = new Set<string>();
  const contents = new Map<string, Uint8Array>(
    [...paths].map((path) => [path, files.edited?.get(path) ?? readFileSync(path)]),
  );
  for (const path of options.gaps === undefined ? [] : paths) {
    if (!kustomizeFiles.includes(basename(path))) continue;
    const fields = buildableFields(relative('', path), files, options);
    const charts = renderChartsOf(fields, relative('', path), files, options, renderChart).map((text, i) => {
      const name = `troupe-chart-${i}.yaml`;
      contents.set(join(dirname(path), name), Buffer.from(text));
      return name;
    });
    const resources = [...textsOf(fields.resources), ...charts];
    contents.set(path, Buffer.from(JSON.stringify({ ...fields, resources, helmCharts: undefined })));
    const patches = objectsOf(fields.patches).map((patch) => textOf(patch.path));
    for (const name of [...textsOf(fields.resources), ...textsOf(fields.patchesStrategicMerge), ...patches])
      manifests.add(join(dirname(path), name));
  }
  for (const path of manifests) {
    if (!paths.has(path) || kustomizeFiles.includes(basename(path))) continue;
    contents.set(path, Buffer.from(options.gaps?.fill(readTextFile(path, files), relative('', path)) ?? ''));
  }
  if (options.overrides !== undefined) {
    const main = join(real, kustomizeFiles.find((name) => paths.has(join(real, name))) ?? 'kustomization.yaml');
    const [written] = readYaml(new TextDecoder().decode(contents.get(main)), { file: main }).values;
    contents.set(main, Buffer.from(JSON.stringify(withOverrides(fieldsOf(written?.value), options.overrides))));
  }
  const copies = [...contents].map(([path, content]) => ({ name: join('copy', path), content }));
  return { files: copies, folder: join('copy', real) };
}

/** As Flux and `kustomize edit`: a text replaces the written one, lists grow, and an item with the same name is updated. */
function withOverrides(fields: JsonObject, overrides: KustomizeOverrides): JsonObject {
  const joined = Object.entries(overrides).map(([field, value]) => {
    if (!Array.isArray(value)) return [field, value];
    const items = [...listOf(fields[field]), ...value];
    const byName = Map.groupBy(items, (item) => fieldsOf(item).name ?? item);
    return [field, [...byName.values()].map((same) => (isJsonObject(same[0]) ? Object.assign({}, ...same) : same[0]))];
  });
  return { ...fields, ...Object.fromEntries(joined) };
}

const secretName = /secret|credential|sops/i;

/** Returns a kustomization without what needs a key, a server, a plugin or a file that is not committed. */
function buildableFields(file: string, files: Files, { gaps, onNote, deployer }: RenderOptions): JsonObject {
  const fields = fieldsOf(readYaml(readTextFile(file, files), { file }).values[0]?.value);
  const pathOf = (name: string) => (isAbsolute(name) ? name : join(dirname(file), name));
  const isLocked = (name: string) => files.kindOf(pathOf(name)) === 'file' && isEncrypted(pathOf(name), files);
  const isAbsent = (name: string) => files.kindOf(pathOf(name)) === undefined;
  const leaveOut = (name: string, reason: string) => {
    onNote?.(`Left out of ${file}, as ${reason}: ${name}.`);
    gaps?.tolerated.set(name, `${name} of ${file} was left out, as ${reason}`);
  };
  const renderIt = `render it yourself, and pass the result: kubectl kustomize … | troupe check -`;

  const resources = (list: unknown) =>
    textsOf(list).filter((name) => {
      const isRemote = remoteAddress.test(name) && isAbsent(name);
      const isSecret = isLocked(name) || (!deployer && !isRemote && isAbsent(name) && secretName.test(name));
      if (isSecret) leaveOut(name, 'it is encrypted or not committed');
      else if (isRemote) {
        const address = withoutPassword(name);
        const what = `${address} could not be fetched`;
        gaps?.onUnread({ name: basename(address.split('?', 1)[0] ?? ''), what, fix: renderIt, position: { file } });
      } else if (isAbsent(name)) throw new FileError(file, `refers to ${name}, which does not exist`, 'check the path');
      return !isSecret && !isRemote;
    });
  // Without its keys, a generated object would look like one that lacks what pods need.
  const generators = (list: unknown) =>
    objectsOf(list).filter((generator) => {
      const sources = textsOf([generator.env, generator.envs, generator.files].flat());
      const lacking = sources
        .map((one) => one.slice(one.indexOf('=') + 1))
        .find((one) => isAbsent(one) || isLocked(one));
      if (lacking === undefined) return true;
      const name = textOf(generator.name);
      leaveOut(name, `${lacking} is encrypted or not committed`);
      if (isAbsent(lacking) && (deployer || list === fields.configMapGenerator)) {
        const what = `${name} is generated from ${lacking}, which does not exist`;
        gaps?.onUnread({ name, what, fix: 'commit that file, or write it before the check', position: { file } });
      }
      return false;
    });
  for (const name of textsOf(fields.generators)) {
    const what = `the generator ${name} needs a plugin, and Troupe runs none`;
    if (secretName.test(name)) leaveOut(name, 'no plugin is run');
    else gaps?.onUnread({ name: basename(name), what, fix: renderIt, position: { file } });
  }
  return withFields(fields, {
    resources: resources([fields.resources, fields.bases].flat()),
    components: resources(fields.components),
    secretGenerator: generators(fields.secretGenerator),
    configMapGenerator: generators(fields.configMapGenerator),
    bases: undefined,
    generators: undefined,
  });
}
