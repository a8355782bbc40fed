/** Migrates the evidence of formats up to 6, which have it as log lines with fixed messages. */

import type { Evidence } from '../../protocol/evidence.ts';

const typesByMessage = new Map<string, Evidence['type']>([
  ['program panicked', 'program.panicked'],
  ['program logged', 'program.logged'],
  ['program has assertions', 'program.asserted'],
  ['server awaited', 'server.awaited'],
  ['a statechart of the program has stepped', 'statechart.stepped'],
  ['a fault has killed a container after a file call', 'container.killed-after-call'],
  ['not simulated', 'omission.found'],
]);

/**
 * Returns the evidence that such a line has; undefined for any other line. The blocks that hosts send do not name their
 * format, so this also sees today's lines, and those of add-ons can have any message.
 */
export function evidenceOfLine(address: string, message: string, fields: object | undefined): Evidence | undefined {
  const type = typesByMessage.get(message);
  if (type === undefined || typeof fields !== 'object' || fields === null) return undefined;
  const isOwn = type === 'omission.found' ? 'omission' in fields : address.split('.').at(-2) === 'container';
  if (!isOwn) return undefined;
  const evidence = { type, ...fields } as Evidence;
  const isFromModule = evidence.type === 'program.panicked' && String(evidence.text).startsWith('exception: ');
  return isFromModule ? { ...evidence, isFromModule } : evidence;
}
