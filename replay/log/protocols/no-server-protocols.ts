/** Stands in for `server-protocols.ts` in a tab, where no such server can run, and their libraries would need Node.js. */

import type { ProtocolDecoder } from './decoder.ts';

export const serverProtocols: readonly ProtocolDecoder[] = [];
