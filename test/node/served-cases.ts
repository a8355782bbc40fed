/** What `programs/served.mjs` prints for one connection of a client. A live test holds each case against real processes. */

import { join } from 'node:path';
import type { ClientSettings } from '../../protocol/client-settings.ts';

export const servedScript = join(import.meta.dirname, 'programs/served.mjs');

export interface ServedCase {
  /** Troupe's client: traffic with these settings, or a probe. */
  readonly client?: ClientSettings;
  readonly probe?: 'tcpSocket' | 'httpGet';
  readonly path: string;
  /** What a real one does with its socket once the server has the request. */
  readonly last: 'end' | 'resetAndDestroy' | 'resume';
  readonly lines: readonly string[];
}

const givenUp = ['connection', 'GET /never', 'end', 'close', 'aborted'];

export const servedCases: Readonly<Record<string, ServedCase>> = {
  'traffic that gives up': { path: '/never', last: 'end', lines: givenUp },
  'traffic that gives up with a reset': {
    client: { resets: true },
    path: '/never',
    last: 'resetAndDestroy',
    lines: ['connection', 'GET /never', 'ECONNRESET', 'close'],
  },
  'traffic that stays until the server closes': { path: '/', last: 'resume', lines: ['connection', 'GET /', 'close'] },
  'traffic that closes an idle connection first': {
    client: { idleTimeout: '100ms' },
    path: '/',
    last: 'end',
    lines: ['connection', 'GET /', 'end', 'close'],
  },
  'traffic that is told to close': { path: '/close', last: 'resume', lines: ['connection', 'GET /close', 'close'] },
  'traffic that loses its connection': { path: '/drop', last: 'resume', lines: ['connection', 'GET /drop', 'close'] },
  'a TCP probe': { probe: 'tcpSocket', path: '', last: 'end', lines: ['connection', 'end', 'close'] },
  'a probe that times out': { probe: 'httpGet', path: '/never', last: 'end', lines: givenUp },
};

/** What a client gets when its server is killed before it has read a request. */
export const killedWithUnreadData = 'ECONNRESET';
