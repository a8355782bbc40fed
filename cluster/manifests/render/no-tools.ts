/** Stands for Kustomize and Helm in browsers, where they do not run. */

import type * as Tools from './tools.ts';

export const runKustomize = (() => undefined) satisfies typeof Tools.runKustomize;
export const runHelm = (() => undefined) satisfies typeof Tools.runHelm;
