/** Stands for Kustomize and Helm in browsers, where they do not run. */

import type * as Tools from './tools.ts';

export const runKustomize: typeof Tools.runKustomize = () => undefined;
export const runHelm: typeof Tools.runHelm = () => undefined;
