/** Parses a port of the command line. */

import { badValue, parseWholeNumber } from './arguments.ts';

/** Parses the port of an option; 0 stands for any free port. @throws UsageError */
export function parsePort(text: string, option = 'port'): number {
  const port = parseWholeNumber(option, text, 0) ?? 0;
  if (port < 65_536) return port;
  throw badValue(option, 'a port', text, 'write a number below 65536, or 0 for any free port');
}
