/**
 * Runs Kustomize and Helm. No name or path from a file reaches them as an option: Kustomize gets an absolute path, and
 * Helm a copy of the chart under a name of ours.
 */

import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import type { TarFile } from '../../../actors/programs/shell/tar-format.ts';
import { isInside } from '../../../engine/disk/folders.ts';
import { FileError } from '../../../protocol/text/file-error.ts';
import { releaseOf } from '../../../protocol/versions.ts';
import type { Files } from '../../files/files.ts';
import { readChart, releaseName, withoutPassword } from '../project.ts';
import { readTextFile } from '../text-file.ts';
import { readYaml } from '../yaml-text.ts';
import { apiVersionsFor, withClusterCapabilities } from './capabilities.ts';
import { copyChart, mapChartFiles } from './chart-copy.ts';
import { renderWithGaps } from './chart-gaps.ts';
import { referencesOfSchema } from './chart-schemas.ts';
import { copyKustomization, rootsOf } from './kustomize-copy.ts';
import { remoteAddressesOf } from './kustomize-references.ts';
import type { KustomizeOverrides, RenderOptions, ToolResult } from './render-options.ts';
import { environmentOf, inTemporaryFolder, run } from './tool-process.ts';

export { fetchChart } from './chart-cache.ts';

/** Renders a Kustomize folder with kubectl, or else with kustomize. @throws FileError for what it must not reach */
export function runKustomize(folder: string, files: Files, options: RenderOptions): ToolResult {
  // Only a check looks at what a folder refers to. A story is trusted.
  const isTrusted = files.refusalOf === undefined;
  const paths: string[] = [];
  const roots = isTrusted ? [] : rootsOf(folder, files, options).filter((path) => files.kindOf(path) === 'folder');
  const addresses = roots.flatMap((root) => remoteAddressesOf(root, files, (path) => paths.push(path)));
  reportAddresses(folder, 'Kustomize', addresses, options);
  // Kustomize's own limit is lifted only if all that it will read is known.
  const realPath = (path: string) => files.realPath?.(path) ?? path;
  const { top } = options;
  const isVetted =
    top !== undefined && addresses.length === 0 && paths.every((path) => isInside(realPath(top), realPath(path)));
  const flags = isVetted ? ['--load-restrictor=LoadRestrictionsNone'] : [];
  // What a remote repository refers to cannot be read beforehand. With `file`, git would run its `--upload-pack`.
  const env = {
    ...environmentOf(options),
    ...(!isTrusted && !options.isOffline && { GIT_ALLOW_PROTOCOL: 'https:http:ssh' }),
  };
  const build = (path: string) => buildKustomization(path, env, flags);
  const buildCopy = (how: RenderOptions) => {
    const copy = copyKustomization(folder, files, how, runHelm);
    return inTemporaryFolder(copy.files, (cwd) => build(join(cwd, copy.folder)));
  };
  const result =
    (options.overrides ?? files.edited) === undefined
      ? build(resolve(folder))
      : buildCopy({ ...options, gaps: undefined });
  if (result === undefined || 'text' in result || options.gaps === undefined) return result;
  const second = buildCopy(options);
  if (second !== undefined && 'text' in second) return second;
  const asGiven = (path: string) => (isAbsolute(folder) ? path : relative('.', path));
  if (/\byaml: /.test(result.error)) throwSyntaxError(paths.map(asGiven), files, result.error);
  // With `helmCharts`, the first build always fails.
  return result.error.includes('--enable-helm') ? second : result;
}

/** Kustomize counts lines from the start of a document, and does not always name the file. @throws FileError */
function throwSyntaxError(paths: readonly string[], files: Files, error: string): void {
  const [, named = ''] = / in File: (\S+)/.exec(error) ?? [];
  for (const file of paths.filter((path) => /\.ya?ml$/.test(path) && path.endsWith(basename(named)))) {
    const [problem] =
      files.kindOf(file) === 'file' ? readYaml(readTextFile(file, files), { file }, { uniqueKeys: true }).problems : [];
    if (problem !== undefined) throw new FileError(file, `cannot be read: ${problem.what}`, problem.fix, problem.line);
  }
}

function buildKustomization(path: string, env: NodeJS.ProcessEnv, flags: readonly string[] = []): ToolResult {
  return run('kubectl', ['kustomize', ...flags, path], { env }) ?? run('kustomize', ['build', ...flags, path], { env });
}

/** Applies a post-renderer of Flux to what Helm has printed. It has only inline patches and images. */
function postRender(rendered: ToolResult, { patches, images }: KustomizeOverrides): ToolResult {
  if (rendered === undefined || !('text' in rendered)) return rendered;
  const kustomization = JSON.stringify({ resources: ['chart.yaml'], patches, images });
  const contents = [
    { name: 'chart.yaml', content: Buffer.from(rendered.text) },
    { name: 'kustomization.yaml', content: Buffer.from(kustomization) },
  ];
  const result = inTemporaryFolder(contents, (cwd) => buildKustomization(cwd, environmentOf({ isOffline: true })));
  return result ?? { error: 'its postRenderers need kubectl or kustomize', fix: 'install one of them' };
}

/** Renders a chart as `helm install` would for the simulated cluster. @throws FileError for what it must not reach */
export function runHelm(folder: string, files: Files, options: RenderOptions): ToolResult {
  const addresses = new Set<string>();
  const failures = new Map<string, string>();
  const copy = copyChart(folder, files, { ...options, onAbsent: (name, error) => failures.set(name, error) }).filter(
    ({ name }) => !options.replacesDefaults || name !== 'values.yaml',
  );
  const chart = mapChartFiles(folder, copy, (file) => {
    if (!/(^|\/)values\.schema\.json$/.test(file.name)) return withClusterCapabilities(file);
    if (options.skipsSchema) return undefined;
    const { remote, hasLocal } = referencesOfSchema(file.content);
    if (hasLocal && files.refusalOf !== undefined) {
      options.onNote?.(`The values of ${folder} are not held against ${file.name}, which refers to other files.`);
      return undefined;
    }
    for (const address of remote) addresses.add(address);
    return file;
  });
  reportAddresses(folder, 'Helm', [...addresses], options);
  const { gaps, namespace = 'default', release = readChart(folder, files).release } = options;
  const given = [
    ...(options.values ?? []).map((file) => {
      const text = readTextFile(file, files);
      return gaps?.fill(text, file) ?? text;
    }),
    ...(options.inlineValues ?? []).map((values) => JSON.stringify(values)),
  ];
  const apiVersions = apiVersionsFor(chart, options.kinds);
  const render = (parts: readonly TarFile[], texts: readonly string[], version = options.version): ToolResult => {
    const values = texts.map((text, i) => ({ name: `values-${i}.yaml`, content: Buffer.from(text) }));
    const words = [
      ...['template', releaseName(release), './chart', `--namespace=${namespace}`],
      // Tests of a chart are pods that somebody runs later, and the definitions of its own kinds are in a folder apart.
      ...['--include-crds', '--skip-tests', `--kube-version=${releaseOf(version)}`],
      ...apiVersions.map((version) => `--api-versions=${version}`),
      ...values.map(({ name }) => `--values=${name}`),
      ...(options.parameters ?? []).map(
        ({ assignment, isString }) => `--set${isString ? '-string' : ''}=${assignment}`,
      ),
    ];
    const all = [...parts.map((one) => ({ ...one, name: join('chart', one.name) })), ...values];
    const result = inTemporaryFolder(all, (cwd) => run('helm', words, { cwd, env: environmentOf(options) }));
    if (result === undefined || 'text' in result) return result;
    const error = result.error.replace(/\bvalues-(\d+)\.yaml/g, (name, i) => options.values?.[i] ?? name);
    return { ...result, error };
  };
  const result =
    gaps === undefined
      ? render(chart, given)
      : renderWithGaps({ folder, chart, values: given, failures, render }, options, gaps);
  return (options.postRenderers ?? []).reduce(postRender, result);
}

let helmRelease: number | undefined;

/** Returns the major version of the Helm that renders charts; 0 without one. */
export function helmVersion(): number {
  if (helmRelease === undefined) {
    const result = run('helm', ['version', '--template={{.Version}}'], {});
    helmRelease = result !== undefined && 'text' in result ? Number(/\d+/.exec(result.text)?.[0] ?? 0) : 0;
  }
  return helmRelease;
}

/** Runs Go templates with Sprig's functions, each for each set of parameters. Returns YAML with the results as `rows`. */
export function runTemplates(templates: readonly string[], parameters: readonly object[]): ToolResult {
  const calls = templates.map((_, i) => `(include "a/templates/_${i}" .)`).join(' ');
  const texts = {
    'Chart.yaml': 'apiVersion: v2\nname: a\nversion: 1.0.0',
    'values.yaml': JSON.stringify({ parameters }),
    'templates/rows.yaml': `rows:{{ range .Values.parameters }}\n- {{ toJson (list ${calls}) }}{{ end }}`,
    ...Object.fromEntries(templates.map((text, i) => [`templates/_${i}`, text])),
  };
  const contents = Object.entries(texts).map(([name, text]) => ({ name, content: Buffer.from(text) }));
  return inTemporaryFolder(contents, (cwd) =>
    run('helm', ['template', 'a', '.'], { cwd, env: environmentOf({ isOffline: true }) }),
  );
}

function reportAddresses(folder: string, tool: string, addresses: readonly string[], options: RenderOptions): void {
  if (addresses.length === 0) return;
  const list = addresses.map(withoutPassword).join(', ');
  if (options.isOffline)
    throw new FileError(
      folder,
      `makes ${tool} fetch ${list}, which --offline refuses`,
      'copy that into the repository, or omit --offline',
    );
  (options.onFetch ?? options.onNote)?.(
    `For ${folder}, ${tool} fetches ${list}, and all that ${addresses.length > 1 ? 'these refer' : 'this refers'} to.`,
  );
}
