/** The decoders of the protocols of databases and brokers. */

import type { ProtocolDecoder } from './decoder.ts';

export const serverProtocols: readonly ProtocolDecoder[] = [];
