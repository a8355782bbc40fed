/** The `helmCharts` of a kustomization. With `--enable-helm`, Kustomize would write into the repository, and pass its texts to Helm as options. */

import { dirname, join } from 'node:path';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { fieldsOf, objectsOf, textOf, textsOf } from '../../../protocol/kubernetes/tables/fields.ts';
import type { Files } from '../../files/files.ts';
import { fetchChart } from './chart-cache.ts';
import type { RenderOptions, ToolResult } from './render-options.ts';

/** Renders the chart in a folder. */
export type ChartRenderer = (folder: string, files: Files, options: RenderOptions) => ToolResult;

const knownFields =
  /^(name|repo|version|releaseName|namespace|valuesFile|valuesInline|additionalValuesFiles|includeCRDs|skipTests|debug)$/;

/** Returns what Helm prints for each chart of a kustomization, and reports those that it cannot render. @throws FileError */
export function renderChartsOf(
  fields: JsonObject,
  file: string,
  files: Files,
  options: RenderOptions,
  render: ChartRenderer,
): string[] {
  const { gaps, isOffline, onNote, onFetch = onNote, deployer } = options;
  const reach = (name: string) => {
    const path = join(dirname(file), name);
    const refusal = files.refusalOf?.(path, dirname(file));
    if (refusal !== undefined) throw refusal;
    return path;
  };
  const renderOne = (chart: JsonObject): ToolResult => {
    const name = textOf(chart.name);
    const repository = textOf(chart.repo);
    const version = `${chart.version ?? ''}`;
    const unknown = Object.keys(chart).find((field) => !knownFields.test(field));
    if (unknown !== undefined) return { error: `Troupe does not apply ${unknown} of the chart ${name}` };
    const home = textOf(fieldsOf(fields.helmGlobals).chartHome) || 'charts';
    const local = reach(join(home, repository && version ? `${name}-${version}` : '', name));
    const found =
      files.kindOf(local) === 'folder'
        ? { folder: local, note: '' }
        : fetchChart({ chart: name, repository, version }, options);
    if ('error' in found) return found;
    if (found.note !== '') onFetch?.(found.note);
    const pathsOf = (names: unknown) => textsOf([names].flat()).map(reach);
    if (chart.valuesInline && chart.additionalValuesFiles)
      return { error: `Troupe does not apply both valuesInline and additionalValuesFiles of the chart ${name}` };
    return render(found.folder, files, {
      gaps,
      isOffline,
      onNote,
      onFetch,
      deployer,
      release: textOf(chart.releaseName) || 'release-name',
      namespace: textOf(chart.namespace) || textOf(fields.namespace) || undefined,
      values: [...pathsOf(chart.valuesFile), ...pathsOf(chart.additionalValuesFiles)],
      inlineValues: [fieldsOf(chart.valuesInline)],
    });
  };
  return objectsOf(fields.helmCharts).flatMap((chart) => {
    const result = renderOne(chart) ?? { error: 'helm is not installed' };
    if ('text' in result) return result.text;
    const fix = 'render it yourself, and pass the result: kubectl kustomize --enable-helm … | troupe check -';
    gaps?.onUnread({ name: textOf(chart.name), what: result.error, fix, position: { file } });
    return [];
  });
}
