/** Stands for Kustomize and Helm in browsers, where they do not run. */

import type * as Tools from './tools.ts';

export const runKustomize = (() => undefined) satisfies typeof Tools.runKustomize;
export const runHelm = (() => undefined) satisfies typeof Tools.runHelm;
export const helmVersion = (() => 0) satisfies typeof Tools.helmVersion;
export const runTemplates = (() => undefined) satisfies typeof Tools.runTemplates;
export const fetchChart = (({ chart }) => ({
  error: `the chart ${chart} cannot be fetched in a browser`,
})) satisfies typeof Tools.fetchChart;
