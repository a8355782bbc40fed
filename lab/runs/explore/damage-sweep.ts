/** The files of the user's code, which take turns to be damaged. Those that are written most come first: they hold the data. */

import type { FileCall } from '../coverage/file-calls.ts';

/** One way to damage a file. */
export interface FileDamage {
  readonly workload: string;
  readonly file: string;
  readonly fault: 'flip' | 'truncate';
  /** How often the commonest kind of write to the file has occurred in one run. */
  writes: number;
  tries: number;
}

export class DamageSweep {
  readonly #damages = new Map<string, FileDamage>();

  add(calls: readonly FileCall[]): void {
    for (const { process, file, times } of calls) {
      if (file === undefined) continue;
      const { workload } = process;
      for (const fault of ['flip', 'truncate'] as const) {
        const make = () => ({ workload, file, fault, writes: 0, tries: 0 });
        const damage = this.#damages.getOrInsertComputed(`${workload} ${fault} ${file}`, make);
        damage.writes = Math.max(damage.writes, times);
      }
    }
  }

  /** Chooses the damage whose turn it is. `aim` returns undefined for one that is not allowed. */
  draw<Aimed>(aim: (damage: FileDamage) => Aimed | undefined): Aimed | undefined {
    for (const damage of [...this.#damages.values()].sort((a, b) => a.tries - b.tries || b.writes - a.writes)) {
      const aimed = aim(damage);
      if (aimed === undefined) continue;
      damage.tries++;
      return aimed;
    }
    return undefined;
  }
}
