/** Reads a Kustomization and a HelmRelease as Flux's controllers do. */

import { basename, join, relative } from 'node:path';
import { valueAt } from '../../../cluster/manifests/field-path.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { Substitutions } from '../../sources/deployers.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import type { TargetSource } from '../target.ts';
import { dataOf, folderOfSource, lookUp, type SourceFolder } from './flux-references.ts';
import type { Pointer } from './pointer.ts';

/** Returns the source of a Kustomization; undefined if it cannot be read. */
export function readFluxKustomization(pointer: Pointer): TargetSource | undefined {
  const { spec } = pointer;
  const { index, overlays } = pointer.repository;
  const namespace = textOf(spec.targetNamespace) || undefined;
  pointer.checkFields('Kustomization', spec);
  pointer.labels.push(namespace ?? '', textOf(spec.path));
  const substitutions = substitutionsOf(pointer);
  const source = folderOfSource(pointer, fieldsOf(spec.sourceRef), textOf(spec.path) || '.');
  if (source === undefined) return undefined;
  const folder = source.path;
  const { namePrefix, nameSuffix, images, patches, components, ignoreMissingComponents } = spec;
  const changes = pointer.overridesOf(
    { namePrefix, nameSuffix, images, patches, components, ignoreMissingComponents },
    folder,
  );
  const overrides = namespace === undefined ? changes : { ...changes, namespace };
  const found = overlays.at(folder) === undefined ? scanManifests(pointer, source) : [folder];
  reportIgnored(
    pointer,
    source,
    found.flatMap((path) => overlays.at(path)?.inputs ?? []),
  );
  const how = { deployer: 'Flux', substitutions, top: source.top } as const;
  if (found[0] === folder) return { ...how, found, overrides };
  // Plain files that only need a namespace are read as they are, so that --fix can edit them.
  const isMoved = (path: string) =>
    overlays.at(path) !== undefined ||
    index.file(path).objects.some((one) => one.namespace && one.namespace !== namespace);
  if (changes === undefined && !(namespace && found.some(isMoved))) return { ...how, found, namespace };
  return {
    ...how,
    found: [folder],
    overrides: { ...overrides, resources: found.map((path) => relative(folder, path)) },
  };
}

/** Returns what Flux lists in the kustomization that it generates: all YAML files, and the folders that have their own. */
function scanManifests({ repository: { index, overlays } }: Pointer, { path, isIgnored }: SourceFolder): string[] {
  const found = index
    .allBelow(path)
    .filter((file) => /\.ya?ml$/.test(file) && !isIgnored(file))
    .map((file) => {
      const steps = relative(path, file).split('/').slice(0, -1);
      const folders = steps.map((_, i) => join(path, ...steps.slice(0, i + 1)));
      return folders.find((one) => overlays.at(one) !== undefined) ?? file;
    });
  return [...new Set(found)];
}

function reportIgnored(pointer: Pointer, source: SourceFolder, files: readonly string[]): void {
  const ignored = files.find(source.isIgnored);
  if (ignored === undefined) return;
  const what = `${pointer.name} needs ${relative(source.top, ignored)}, which its source ignores`;
  pointer.caveat(basename(ignored), what, 'delete the file, or the pattern that ignores it');
}

/** Without any variable, Flux substitutes nothing. */
function substitutionsOf(pointer: Pointer): Substitutions | undefined {
  const { substitute, substituteFrom, substituteStrategy } = fieldsOf(pointer.spec.postBuild);
  const sources = [...objectsOf(substituteFrom).map((one) => dataOf(pointer, one)), { data: fieldsOf(substitute) }];
  const variablesFrom = (first: number) =>
    sources.slice(first).flatMap((one) => ('data' in one ? Object.entries(one.data) : []));
  const values = Object.fromEntries(variablesFrom(0).map(([key, value]) => [key, `${value}`.replaceAll('\n', '')]));
  const unknown = sources.flatMap((one, i) =>
    'part' in one ? { ...one, except: variablesFrom(i).map(([key]) => key) } : [],
  );
  const hasAny = Object.keys(values).length + unknown.length > 0;
  return hasAny || substituteStrategy === 'Always' ? { values, unknown } : undefined;
}

/** Returns the source of a HelmRelease; undefined if it cannot be read. */
export function readHelmRelease(pointer: Pointer): TargetSource | undefined {
  const { spec, name } = pointer;
  const { index, charts, own } = pointer.repository;
  pointer.checkFields('HelmRelease', spec);
  const targetNamespace = textOf(spec.targetNamespace);
  const how = {
    ...valuesOf(pointer),
    deployer: 'Flux' as const,
    release: textOf(spec.releaseName) || (targetNamespace === '' ? name : `${targetNamespace}-${name}`),
    namespace: targetNamespace || pointer.namespace || undefined,
    skipsSchema: [spec.install, spec.upgrade].every((one) => fieldsOf(one).disableSchemaValidation === true),
    postRenderers: objectsOf(spec.postRenderers).flatMap(
      ({ kustomize }) => pointer.overridesOf(fieldsOf(kustomize), '.') ?? [],
    ),
  };
  const { chart, version = '', sourceRef, valuesFiles, ignoreMissingValuesFiles } = chartSpecOf(pointer);
  pointer.labels.push(how.namespace ?? '', ...textsOf(valuesFiles));
  const withFiles = (folder: string, find: (file: string) => string | undefined) => {
    const values = textsOf(valuesFiles).flatMap((file) => find(file) ?? []);
    const missing = ignoreMissingValuesFiles ? [] : textsOf(valuesFiles).filter((file) => find(file) === undefined);
    return pointer.requireValues(missing)
      ? { ...how, found: [folder], values, replacesDefaults: values.length > 0 }
      : undefined;
  };
  const reference = fieldsOf(sourceRef);
  const { kind } = reference;
  if (kind === 'HelmRepository' || kind === 'OCIRepository') {
    const server = fieldsOf(lookUp(pointer, reference)?.spec);
    const url = textOf(server.url);
    if (url === '') {
      pointer.inputs.push(...charts.named(textOf(chart)));
      return pointer.refuse(
        `the files do not have the ${kind} ${reference.name} of the chart ${chart}`,
        `add it, or ${renderItYourself}`,
      );
    }
    pointer.checkFields(kind, server);
    const repository = kind === 'OCIRepository' ? url.slice(0, url.lastIndexOf('/')) : url;
    const folder = pointer.fetch({
      chart: textOf(chart),
      repository,
      version: `${version}`,
      isPlainHttp: server.insecure === true,
    });
    return folder === undefined ? undefined : withFiles(folder, (file) => pointer.fileOfChart(folder, file));
  }
  const source = folderOfSource(pointer, reference, textOf(chart));
  if (source === undefined) return undefined;
  pointer.inputs.push(source.path);
  if (charts.at(source.path) === undefined) return pointer.refuse(`${chart} has no Chart.yaml`, 'correct the path');
  const found = withFiles(source.path, (file) => own.find(join('.', file), pointer.position.file)?.path);
  reportIgnored(pointer, source, [...index.below(source.path), ...(found?.values ?? [])]);
  return found;
}

/** Returns the chart of a release as the spec of a HelmChart. */
function chartSpecOf(pointer: Pointer): JsonObject {
  const { chart, chartRef } = pointer.spec;
  if (chartRef === undefined) return fieldsOf(fieldsOf(chart).spec);
  const { kind, name, namespace } = fieldsOf(chartRef);
  const spec = fieldsOf(lookUp(pointer, fieldsOf(chartRef))?.spec);
  if (kind === 'HelmChart') {
    pointer.checkFields(kind, spec);
    return { chart: name, ...spec, sourceRef: { ...fieldsOf(spec.sourceRef), namespace } };
  }
  const { digest, semver, tag } = fieldsOf(spec.ref);
  return { chart: basename(textOf(spec.url)) || name, version: digest ?? semver ?? tag, sourceRef: chartRef };
}

function valuesOf(pointer: Pointer): Pick<TargetSource, 'inlineValues' | 'parameters'> {
  const referred: JsonObject[] = [];
  const paths: { path: string; text: string; after: number }[] = [];
  for (const reference of objectsOf(pointer.spec.valuesFrom)) {
    const { kind, name, valuesKey = 'values.yaml', targetPath, optional } = reference;
    const read = dataOf(pointer, reference);
    const text = 'data' in read ? read.data[textOf(valuesKey)] : undefined;
    if ('part' in read) pointer.unread.push(read.part);
    else if (typeof text !== 'string') {
      if (!optional) pointer.caveat(textOf(name), `the ${kind} ${name} has no key ${valuesKey}`, 'correct valuesKey');
    } else if (targetPath) paths.push({ path: textOf(targetPath), text, after: referred.length });
    else referred.push(pointer.parseValues(text, `the ${kind} ${name}`));
  }
  const inline = fieldsOf(pointer.spec.values);
  const parameters = paths.map(({ path, text, after }) => {
    // Flux's docs let a targetPath win over inline values. Its code does so only inside a map that no earlier entry has.
    const parent = path.slice(0, Math.max(0, path.lastIndexOf('.')));
    const beatsInline = parent !== '' && referred.slice(0, after).every((one) => valueAt(one, parent) === undefined);
    if ([...referred.slice(after), ...(beatsInline ? [] : [inline])].some((one) => valueAt(one, path) !== undefined))
      pointer.caveat(
        path,
        `${pointer.name} sets ${path} twice, and Flux may take either value`,
        `set it once, or ${renderItYourself}`,
      );
    const isString = /^(["']).*\1$/s.test(text);
    return { assignment: `${path}=${isString ? text.slice(1, -1) : text}`, isString };
  });
  return { inlineValues: [...referred, inline], parameters };
}
