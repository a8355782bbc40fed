/** The faults that a story applies without a report, so that only their inputs show them. */

import type { EngineCommand } from '../../engine/core/engine-input.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { nameOfInjection } from '../../replay/whatif/outside-inputs.ts';

/** What an input does to such faults. */
export interface UnreportedEffect {
  /** What it acts on. It ends an earlier fault of the same thing. */
  readonly target: string;
  /** The fault that it begins, if any. */
  readonly what?: string | undefined;
  readonly isInstant?: boolean;
}

export function unreportedEffectOf(deed: EngineCommand, atMs: number): UnreportedEffect | undefined {
  switch (deed.do) {
    case 'inject': {
      const [to, type] = deed.args;
      const what = nameOfInjection(deed);
      if (type === 'registry.fail' || type === 'registry.recover') return { target: to, what };
      if (type === 'node.shutdown') return { target: `power of ${nodeOf(to)}`, what };
      return what === undefined ? undefined : { target: to, what, isInstant: true };
    }
    case 'powerOff':
      return { target: `power of ${deed.args[0]}` };
    case 'damage':
      return { target: 'a disk', what: `damage the ${deed.args[1]} of ${deed.args[0]}`, isInstant: true };
    case 'setCertificate': {
      const [machine, name, { notAfterMs }] = deed.args;
      const target = `the certificate ${name} of ${machine}`;
      // The fault is applied within the same ms.
      return notAfterMs <= atMs + 1
        ? { target, what: `expire ${target}` }
        : { target, what: `renew ${target}`, isInstant: true };
    }
    default:
      return undefined;
  }
}
