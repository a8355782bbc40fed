/** Keeps the values of Secrets out of what a page is told: logs, the timeline, reasons and the verdict. */

import { SecretMask } from '../../trace/secret-mask.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';

/** The mask of one page, or of one report. */
export class PageMask {
  readonly #mask = new SecretMask();

  readonly addSecret = (secret: unknown): void => this.#mask.addObject(secret);

  /** Learns the names that the page shows anyway. */
  addNames({ pods = [], nodes = [], services = [] }: ClusterChange): void {
    for (const [, namespace, name] of pods) this.#mask.addName(`${namespace}/${name}`);
    for (const { name } of nodes) this.#mask.addName(name);
    for (const { key } of services) this.#mask.addName(key);
  }

  readonly hide = <Value>(value: Value): Value => this.#mask.hideInPage(value);
}
