/** Stands for `host-packets.ts` in browsers, where a cluster has no other hosts. */

import type * as Original from './host-packets.ts';

const explainNothing = () => undefined;

export const explainAbsentHost = explainNothing satisfies typeof Original.explainAbsentHost;
export const explainReturnedHost = explainNothing satisfies typeof Original.explainReturnedHost;
export const explainLag = explainNothing satisfies typeof Original.explainLag;
