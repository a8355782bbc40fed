/** Reads an Application as Argo CD's repository server does. */

import { dirname, join, relative } from 'node:path';
import { withFields } from '../../../protocol/copy-object.ts';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { mergePatch } from '../../../protocol/kubernetes/patch/merge-patch.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import { renderItYourself } from '../../sources/pipeline-gaps.ts';
import type { TargetSource } from '../target.ts';
import { matchesGlob } from './globs.ts';
import { repositoryOf } from './own-repository.ts';
import type { Pointer } from './pointer.ts';

/** Returns the sources of an Application that can be read. */
export function readArgoApplication(pointer: Pointer): TargetSource[] {
  const { spec, name } = pointer;
  pointer.checkFields('Application', spec);
  // With it, each sync deletes the objects before it creates them.
  if (textsOf(fieldsOf(spec.syncPolicy).syncOptions).includes('Force=true'))
    pointer.caveat(`${name}.Force`, `Troupe does not simulate the sync option Force=true of ${name}`, 'remove it');
  const deployed = sourcesOf(spec).filter(({ path, chart, ref }) => path || chart || !ref);
  if (deployed.length === 0) pointer.refuse('it has no source', renderItYourself);
  const sources = deployed.flatMap((source) => readSource(pointer, source) ?? []);
  pointer.labels.push(namespaceOf(pointer) ?? '', textOf(fieldsOf(spec.destination).name));
  return sources.map((source) => ({ ...source, deployer: 'Argo CD', namespace: namespaceOf(pointer) }));
}

const sourcesOf = ({ source, sources }: JsonObject) => objectsOf(objectsOf(sources).length > 0 ? sources : [source]);
const namespaceOf = ({ spec }: Pointer) => textOf(fieldsOf(spec.destination).namespace) || undefined;

function readSource(pointer: Pointer, written: JsonObject): TargetSource | undefined {
  const { overlays, charts } = pointer.repository;
  const path = textOf(written.path) || '.';
  const address = textOf(written.repoURL);
  const revision = `${written.targetRevision ?? ''}`;
  pointer.labels.push(path, ...textsOf(fieldsOf(written.helm).valueFiles));
  if (written.chart) {
    // To Argo CD, an address without a scheme is that of an OCI registry.
    const repository = address.replace(/^(?!\w+:\/\/)/, 'oci://');
    const chart = pointer.fetch({ chart: textOf(written.chart), repository, version: revision });
    const options = helmOptions(pointer, written, chart);
    return chart === undefined ? undefined : options && { ...options, found: [chart] };
  }
  const isHere = pointer.isHere(address, revision);
  const folder = (isHere ? pointer.folderAt(path) : pointer.refuseOtherRepository(path, address))?.path;
  // Its values may still be here, and a pull request can change them.
  if (folder === undefined) return void helmOptions(pointer, written, undefined);
  const source = withSourceFiles(pointer, written, folder);
  const tool = ['plugin', 'helm', 'kustomize', 'directory'].find((field) => source[field]);
  const found = overlays.at(folder) ? 'kustomize' : charts.at(folder) ? 'helm' : 'directory';
  if ((tool ?? found) !== found) {
    pointer.inputs.push(folder);
    if (tool === 'plugin') return pointer.refuse('a plugin renders it, and Troupe runs none', renderItYourself);
    return pointer.refuse(`its source has the field ${tool}, but ${folder} is of the type ${found}`, renderItYourself);
  }
  if (found === 'directory') return { found: directoryFiles(pointer, fieldsOf(source.directory), folder) };
  if (found === 'kustomize')
    return { found: [folder], overrides: pointer.overridesOf(kustomizeFields(fieldsOf(source.kustomize)), folder) };
  pointer.inputs.push(folder);
  const options = helmOptions(pointer, source, folder);
  return options && { ...options, found: [folder] };
}

/** Files in the folder overrule the Application. Argo CD Image Updater writes them. */
function withSourceFiles(pointer: Pointer, source: JsonObject, folder: string): JsonObject {
  const { index } = pointer.repository;
  const names = ['.argocd-source.yaml', `.argocd-source-${pointer.name.replaceAll('/', '')}.yaml`];
  return names
    .map((name) => join(folder, name))
    .filter((path) => index.files.kindOf(path) === 'file')
    .reduce((merged, path) => {
      const patch = pointer.parseValues(index.file(path).text, index.ownPart(path));
      pointer.inputs.push(path);
      pointer.checkFields('Application', { source: patch });
      return fieldsOf(mergePatch(merged, patch));
    }, source);
}

function directoryFiles(pointer: Pointer, { recurse, include, exclude }: JsonObject, folder: string): string[] {
  const { index } = pointer.repository;
  const paths = index.allBelow(folder, recurse === true).filter((path) => {
    const matches = (pattern: unknown) => matchesGlob(textOf(pattern), relative(folder, path), true);
    return !(exclude && matches(exclude)) && (!include || matches(include));
  });
  const program = paths.find((path) => path.endsWith('.jsonnet'));
  if (program !== undefined) {
    pointer.inputs.push(folder);
    pointer.refuse(`Troupe does not evaluate ${index.ownPart(program)}`, renderItYourself);
  }
  return paths.filter(
    (path) => /\.(ya?ml|json)$/.test(path) && !index.file(path).text.includes('+argocd:skip-file-rendering'),
  );
}

/** As `kustomize edit` writes them. */
function kustomizeFields(fields: JsonObject): JsonObject {
  const { commonLabels, labelWithoutSelector, labelIncludeTemplates } = fields;
  const images = textsOf(fields.images).map((text) => {
    const [named = '', digest] = text.slice(text.indexOf('=') + 1).split('@');
    const colon = named.lastIndexOf(':') > named.lastIndexOf('/') ? named.lastIndexOf(':') : named.length;
    const newName = named.slice(0, colon);
    const name = text.includes('=') ? text.slice(0, text.indexOf('=')) : newName;
    return withFields({ name, newName }, { newTag: named.slice(colon + 1) || undefined, digest });
  });
  const label = {
    pairs: commonLabels,
    includeSelectors: !labelWithoutSelector,
    includeTemplates: labelIncludeTemplates,
  };
  return { ...fields, images, labels: commonLabels ? [label] : [] };
}

/** Returns undefined if values are missing. Without a folder, only the values of other sources are looked for. */
function helmOptions(
  pointer: Pointer,
  source: JsonObject,
  folder: string | undefined,
): Omit<TargetSource, 'found'> | undefined {
  const helm = fieldsOf(source.helm);
  const written = textsOf(helm.valueFiles).map((file) => withVariables(pointer, file));
  const files = written.filter((file) => folder !== undefined || file.startsWith('$'));
  const matches = files.map((file) => valuesFiles(pointer, file, source, folder));
  // A file that is listed by its name keeps that place, also if a pattern matches it.
  const listed = matches.flatMap((some = [], i) => (globSign.test(files[i] ?? '') ? [] : some));
  const values = matches.flatMap((some = [], i) =>
    some.filter((one) => !globSign.test(files[i] ?? '') || !listed.includes(one)),
  );
  pointer.inputs.push(...values);
  const missing = helm.ignoreMissingValueFiles ? [] : files.filter((_, i) => matches[i]?.length === 0);
  if (!pointer.requireValues(missing) || matches.includes(undefined)) return undefined;
  const parameters = objectsOf(helm.parameters).map(({ name, value, forceString }) => {
    const text = withVariables(pointer, `${value ?? ''}`);
    const isList = text.startsWith('{') && text.endsWith('}');
    return {
      assignment: `${name}=${isList ? text : text.replace(/(?<!\\),/g, '\\,')}`,
      isString: forceString === true,
    };
  });
  return {
    values,
    inlineValues: [
      helm.valuesObject ? fieldsOf(helm.valuesObject) : pointer.parseValues(textOf(helm.values), 'helm.values'),
    ],
    parameters,
    release: textOf(helm.releaseName) || pointer.name,
    version: /\b1\.\d+/.exec(`${helm.kubeVersion}`.replace('v', ''))?.[0],
    skipsSchema: helm.skipSchemaValidation === true,
  };
}

const globSign = /[*?[]/;

/** Returns the files that an entry of `valueFiles` stands for; undefined if they are elsewhere. */
function valuesFiles(
  pointer: Pointer,
  file: string,
  source: JsonObject,
  folder: string | undefined,
): string[] | undefined {
  const { index, own } = pointer.repository;
  if (/^[\w+-]+:\/\//.test(file))
    return pointer.refuse(
      `it takes values from ${file.split(':', 1)}://…, which Troupe does not read`,
      renderItYourself,
    );
  const [, ref, path = ''] = /^(?:\$([^/]+))?(.*)/.exec(file) ?? [];
  if (ref === undefined && source.chart) return [pointer.fileOfChart(folder ?? '', file) ?? []].flat();
  if (ref !== undefined) {
    const { repoURL, targetRevision = '' } = sourcesOf(pointer.spec).find((one) => one.ref === ref) ?? {};
    if (repoURL === undefined) return pointer.refuse(`no source has the ref ${ref} of ${file}`, 'add that source');
    const isOther =
      folder !== undefined && !source.chart && repositoryOf(textOf(repoURL)) !== repositoryOf(textOf(source.repoURL));
    if (isOther || !pointer.isHere(textOf(repoURL), `${targetRevision}`))
      return pointer.refuseOtherRepository(file, textOf(repoURL));
  }
  const fromTop = path.startsWith('/') ? join('.', path) : join(textOf(source.path), path);
  const start = fromTop.search(globSign);
  const found = own.find(start < 0 ? fromTop : dirname(`${fromTop.slice(0, start)}x`), pointer.position.file);
  if (found === undefined) return [];
  if (start < 0) return index.files.kindOf(found.path) === 'file' ? [found.path] : [];
  return index.allBelow(found.path).filter((one) => matchesGlob(fromTop, relative(found.top, one)));
}

/** Puts in the variables of Argo CD's build environment. A revision only ends up in tags and labels. */
function withVariables(pointer: Pointer, text: string): string {
  return text.replace(/\$\{?((?:ARGOCD|KUBE)_\w+)\}?/g, (whole, name: string) => {
    if (name === 'ARGOCD_APP_NAME') return pointer.name;
    if (name === 'ARGOCD_APP_NAMESPACE') return namespaceOf(pointer) ?? '';
    if (name.startsWith('ARGOCD_APP_REVISION')) return 'some-revision';
    pointer.caveat(name, `Troupe does not know the value of ${whole} in ${pointer.name}`, renderItYourself);
    return whole;
  });
}
