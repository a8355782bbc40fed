/** How evidence is shown to people among the lines of a log. No code reads these words. */

import type { LogLevel } from '../actor.ts';
import type { Evidence, ProgramPanic } from '../evidence.ts';

export interface EvidenceLine {
  readonly level: LogLevel;
  readonly message: string;
  readonly fields: Record<string, unknown>;
}

const words: Readonly<Record<Evidence['type'], Omit<EvidenceLine, 'fields'>>> = {
  'program.panicked': { level: 'warn', message: 'program panicked' },
  'program.logged': { level: 'debug', message: 'program logged' },
  'program.asserted': { level: 'debug', message: 'program has assertions' },
  'server.awaited': { level: 'debug', message: 'server awaited' },
  'statechart.stepped': { level: 'debug', message: 'a statechart of the program has stepped' },
  'container.killed-after-call': { level: 'info', message: 'a fault has killed a container after a file call' },
  'omission.found': { level: 'debug', message: 'not simulated' },
};

/** Returns evidence as a line of a log. */
export function lineOfEvidence(evidence: Evidence): EvidenceLine {
  // The kind of a program tells people nothing about its panic.
  const { type, isFromModule: _, ...fields } = evidence as Evidence & Pick<ProgramPanic, 'isFromModule'>;
  return { ...words[type], fields };
}
