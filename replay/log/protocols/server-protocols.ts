/** The decoders of the protocols of databases and brokers. */

import type { ProtocolDecoder } from './decoder.ts';
import { nats } from './nats.ts';
import { postgres } from './postgres.ts';
import { redis } from './redis.ts';

export const serverProtocols: readonly ProtocolDecoder[] = [postgres, nats, redis];
