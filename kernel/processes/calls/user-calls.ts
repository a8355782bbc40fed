/** The calls for the users, the groups and the capabilities of a process. */

import { fail } from '../../calls/errors.ts';
import { type Credentials, capabilityNames, type Ids, maskOfCapabilities, withUids } from '../credentials.ts';
import type { ProcessCalls, ProcessKernel } from '../process-kernel.ts';
import { setCredentials } from '../process-table.ts';

type Kind = 'uids' | 'gids';

const notPermitted = 'Operation not permitted';
const capabilities = { uids: 'SETUID', gids: 'SETGID' } as const;
const groupsMax = 65_536;
/** _LINUX_CAPABILITY_VERSION_3 */
const capabilityVersion = 0x2008_0522;
const capabilitySets = ['effective', 'permitted', 'inheritable'] as const;

export const userCalls: ProcessCalls = {
  getuid: (k) => k.process.credentials.uids[0],
  geteuid: (k) => k.process.credentials.uids[1],
  getgid: (k) => k.process.credentials.gids[0],
  getegid: (k) => k.process.credentials.gids[1],
  getresuid: (k, ...places) => describeIds(k, 'uids', places),
  getresgid: (k, ...places) => describeIds(k, 'gids', places),
  setuid: (k, id) => setId(k, 'uids', id),
  setgid: (k, id) => setId(k, 'gids', id),
  setreuid: (k, real, effective) => setTwoIds(k, 'uids', real, effective),
  setregid: (k, real, effective) => setTwoIds(k, 'gids', real, effective),
  setresuid: (k, real, effective, saved) => setIds(k, 'uids', [real, effective, saved]),
  setresgid: (k, real, effective, saved) => setIds(k, 'gids', [real, effective, saved]),
  getgroups(k, room, into) {
    const { groups } = k.process.credentials;
    if ((room | 0) !== 0 && (room | 0) < groups.length) fail('Invalid argument');
    if ((room | 0) !== 0) k.setInts(into, groups);
    return groups.length;
  },
  setgroups(k, count, at) {
    if (!k.can(capabilities.gids)) fail(notPermitted);
    if (count >>> 0 > groupsMax) fail('Invalid argument');
    const groups = new Uint32Array(Uint8Array.from(k.memory.read(at, 4 * count)).buffer);
    changeCredentials(k, { groups: [...groups.sort()] });
  },

  capget(k, headerAt, into) {
    if (k.int(headerAt) !== capabilityVersion) {
      k.setInts(headerAt, [capabilityVersion]);
      if (into !== 0) fail('Invalid argument');
    }
    if (into === 0) return;
    const masks = capabilitySets.map((set) => maskOfCapabilities(k.processAt(k.int(headerAt + 4)).credentials[set]));
    k.setInts(into, [...masks, ...masks.map((mask) => Math.floor(mask / 2 ** 32))]);
  },
  capset(k, headerAt, at) {
    const old = k.process.credentials;
    if (k.int(headerAt) !== capabilityVersion) fail('Invalid argument');
    const bytes = k.memory.read(at, 24);
    const [effective = [], permitted = [], inheritable = []] = capabilitySets.map((_, i) =>
      capabilityNames.filter((_, bit) => bytes.readInt32LE(4 * i + (bit < 32 ? 0 : 12)) & (1 << bit)),
    );
    const isWithin = (some: readonly string[], all: readonly string[]) => some.every((name) => all.includes(name));
    const mayInherit = isWithin(inheritable, [...old.inheritable, ...old.bounding]);
    if (!isWithin(permitted, old.permitted) || !isWithin(effective, permitted) || !mayInherit) fail(notPermitted);
    changeCredentials(k, { effective, permitted, inheritable });
  },
};

export function changeCredentials({ process }: ProcessKernel, change: Partial<Credentials>): void {
  setCredentials(process, { ...process.credentials, ...change });
}

function describeIds(k: ProcessKernel, kind: Kind, places: readonly number[]): void {
  for (const [i, id] of k.process.credentials[kind].entries()) k.setInts(places[i] ?? 0, [id]);
}

function staysAsItIs(id: number): boolean {
  return (id | 0) === -1;
}

function setIds(k: ProcessKernel, kind: Kind, given: Ids): void {
  const { credentials } = k.process;
  const old = credentials[kind];
  const pick = (i: 0 | 1 | 2) => (staysAsItIs(given[i]) ? old[i] : given[i] >>> 0);
  const ids: Ids = [pick(0), pick(1), pick(2)];
  if (!k.can(capabilities[kind]) && !ids.every((id) => old.includes(id))) fail(notPermitted);
  changeCredentials(k, kind === 'uids' ? withUids(credentials, ids) : { gids: ids });
}

function setId(k: ProcessKernel, kind: Kind, id: number): void {
  if (staysAsItIs(id)) fail('Invalid argument');
  setIds(k, kind, k.can(capabilities[kind]) ? [id, id, id] : [-1, id, -1]);
}

/** The saved id follows the effective one, unless that only becomes the real one. */
function setTwoIds(k: ProcessKernel, kind: Kind, real: number, effective: number): void {
  const old = k.process.credentials[kind];
  const keepsSaved = staysAsItIs(real) && (staysAsItIs(effective) || effective === old[0]);
  setIds(k, kind, [real, effective, keepsSaved ? -1 : staysAsItIs(effective) ? old[1] : effective]);
}
