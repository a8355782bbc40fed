/** `ioctl`, for files of any kind. */

import { fail, refuse } from '../calls/errors.ts';
import { descriptorAt } from '../descriptors.ts';
import { openFlags } from '../files/open-flags.ts';
import { isLog, isSocket, type OpenFile, unreadBytesOf } from '../open-files.ts';
import { isListening } from '../sockets/sockets.ts';
import { controlInterface } from './interface-calls.ts';
import type { CallTable, LinuxKernel } from './linux-kernel.ts';
import { controlTerminal } from './terminal-calls.ts';

type Request = (k: LinuxKernel, file: OpenFile, at: number, fd: number) => unknown;

const noTerminal = 'Inappropriate ioctl for device';
const unsupported: Request = () => fail('Operation not supported');
const setOwnerFrom: Request = (k, file, at) => setOwner(isSocket(file) ? file : fail(noTerminal), k.int(at));
const writeOwner: Request = (k, file, at) =>
  k.setInts(at, [isSocket(file) ? (file.owner?.pid ?? 0) : fail(noTerminal)]);

const requests = {
  FIONREAD(k, file, at) {
    if (isSocket(file) && isListening(file)) fail('Invalid argument');
    k.setInts(at, [isLog(file) ? 0 : (unreadBytesOf(file) ?? fail(noTerminal))]);
  },
  FIONBIO(k, file, at) {
    file.flags = (file.flags & ~openFlags.nonBlocking) | (k.int(at) === 0 ? 0 : openFlags.nonBlocking);
  },
  FIONCLEX: (k, _file, _at, fd) => Object.assign(descriptorAt(k.process.descriptors, fd), { closesOnExec: false }),
  FIOCLEX: (k, _file, _at, fd) => Object.assign(descriptorAt(k.process.descriptors, fd), { closesOnExec: true }),
  FIOASYNC: (k, file, at) => setSignalsInput(file, k.int(at) !== 0) || k.int(at) === 0 || fail(noTerminal),
  /** No socket has urgent data. */
  SIOCATMARK: (k, file, at) => k.setInts(at, [isSocket(file) ? 0 : fail(noTerminal)]),
} satisfies Record<string, Request>;

const byNumber: ReadonlyMap<number, Request> = new Map<number, Request>([
  [0x541b, requests.FIONREAD],
  [0x5421, requests.FIONBIO],
  [0x5450, requests.FIONCLEX],
  [0x5451, requests.FIOCLEX],
  [0x5452, requests.FIOASYNC],
  [0x8901, setOwnerFrom],
  [0x8902, setOwnerFrom],
  [0x8903, writeOwner],
  [0x8904, writeOwner],
  [0x8905, requests.SIOCATMARK],
  // FICLONE, FICLONERANGE and FS_IOC_FIEMAP
  [0x4004_9409, unsupported],
  [0x4020_940d, unsupported],
  [0xc020_660b, unsupported],
]);

/** The groups of requests with which programs probe for a terminal, a block device, a tape, or the flags of ext4. */
const probedGroups = [0x54, 0x12, 0x6d, 0x66];
/** SIOCOUTQ, which is among those of terminals. */
const unsentRequest = 0x5411;

export const controlCalls: CallTable = {
  ioctl(k, fd, given, at) {
    const number = given >>> 0;
    const file = k.fileAt(fd);
    const request = byNumber.get(number);
    if (request !== undefined) request(k, file, at, fd);
    else if (file.kind === 'terminal') return controlTerminal(k, file, number, at);
    else if (probedGroups.includes((number >> 8) & 0xff) && !(isSocket(file) && number === unsentRequest))
      fail(noTerminal);
    else if (!isSocket(file) || !controlInterface(k, number, at))
      refuse(k.host, `the ioctl 0x${number.toString(16)}`, noTerminal);
    return 0;
  },
};

/** Sets who gets SIGIO for a file: a process, a negated group, or nobody. */
export function setOwner(file: OpenFile, pid: number): 0 {
  if (pid === 0) delete file.owner;
  else file.owner = { pid, awaitsRoom: false };
  return 0;
}

/** Sets `O_ASYNC`. Returns false if the file cannot have it. */
export function setSignalsInput(file: OpenFile, isOn: boolean): boolean {
  if (!(isSocket(file) || file.kind === 'pipe' || file.kind === 'inotify' || file.kind === 'terminal' || isLog(file)))
    return false;
  file.flags = (file.flags & ~openFlags.signalsInput) | (isOn ? openFlags.signalsInput : 0);
  return true;
}
