/** The command `logs` of a walk: prints what a container had logged by that moment. */

import { findContainer } from '../../../replay/walk/addresses.ts';
import { containerLog } from '../../../replay/walk/container-log.ts';
import { WalkError } from '../../../replay/walk/walk-error.ts';
import type { MaskedCursor } from './masked-cursor.ts';
import { parseWalkOptions } from './options.ts';

const options = {
  namespace: { type: 'string', short: 'n' },
  container: { type: 'string', short: 'c' },
  previous: { type: 'boolean', short: 'p' },
  tail: { type: 'string' },
} as const;
const example = 'logs web-a -c web --tail 20';

/** Returns the lines that the words after `logs` select. @throws WalkError */
export function printLogs(cursor: MaskedCursor, words: readonly string[]): string[] {
  const { values, positionals } = parseWalkOptions(words, options, example);
  const [pod, container = values.container] = positionals;
  if (pod === undefined) throw new WalkError('logs needs the name of a pod', `write it as ${example}`);
  if (values.tail !== undefined && !/^\d+$/.test(values.tail))
    throw new WalkError(`--tail must be a whole number, not "${values.tail}"`, `write it as ${example}`);
  const address = findContainer(cursor, { pod: pod.replace(/^pods?\//, ''), namespace: values.namespace, container });
  const lines = containerLog(cursor, address, values.previous === true).map(({ text }) => cursor.mask.hideLoose(text));
  return values.tail === undefined ? lines : lines.slice(Math.max(0, lines.length - Number(values.tail)));
}
