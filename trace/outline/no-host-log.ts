/** Stands for `host-log.ts` in browsers, where a cluster has no hosts. */

import type * as Original from './host-log.ts';

export class HostLog implements Pick<Original.HostLog, 'handleRecord' | 'hostOf' | 'outages'> {
  handleRecord(): void {}

  hostOf(): undefined {}

  outages(): never[] {
    return [];
  }
}

export const keepsActors = (() => true) satisfies typeof Original.keepsActors;
