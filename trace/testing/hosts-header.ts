/** The header of a trace of several hosts, for tests. */

import type { TraceHeader } from '../format/header.ts';

/** All fields but the time of its beginning. */
export const hostsHeader: Omit<TraceHeader, 'epochMs'> = {
  level: 'messages',
  version: '0.1.0',
  code: 'x',
  source: 'hosts',
  seed: '',
  cluster: undefined,
  boots: 0,
  isSupervised: true,
  disks: new Map(),
};
