/** The kernel answers each script of calls as Linux has. `testing/record.ts` records those answers. */

import { describe, expect, test } from 'vitest';
import { recordedScripts } from './testing/recorded-scripts.ts';
import { TestHost } from './testing/test-host.ts';

describe.each(recordedScripts())('the transcripts of Linux in %s', (_, scripts) => {
  test.each([...scripts])('%s', (_, transcript) => {
    expect(new TestHost().play(transcript)).toEqual(transcript);
  });
});

describe('what Linux cannot be made to show', () => {
  test('a sync that the disk fails returns EIO, and so does a write with O_DSYNC', () => {
    const host = new TestHost();
    host.isDiskBroken = true;
    const transcript = ['openat CWD path(a) RDWR|CREAT|DSYNC 0o644 → 3', 'write 3 data(x) → EIO', 'fsync 3 → EIO'];
    expect(host.play(transcript)).toEqual(transcript);
    expect([...host.state.files.diskErrors]).toEqual([5]);
  });

  test.each([
    ['setsockopt 3 TCP 19 ints(1) → ENOPROTOOPT', 'the socket option 19 of the level 6'],
    ['recvfrom 3 room(1) 1 0 0 → ENOTSUP', 'the flag 0x1 of send or recv'],
    ['socket INET 3 1 → EPERM', 'a raw IP socket'],
    ['bind 3 address(224.0.0.251:5353) → EADDRNOTAVAIL', 'multicast or broadcast'],
    ['mknodat CWD path(a) 0o20600 0x103 → EPERM', 'making a device'],
    ['ppoll polled(3) 0 int(0) → ENOSYS', 'waiting with a mask of signals'],
  ])('a call that is not simulated fails, and is named: %s', (line, omission) => {
    const host = new TestHost();
    expect(host.play(['socket INET STREAM 0', line])[1]).toBe(line);
    expect([...host.omissions]).toEqual([omission]);
  });

  test('a process whose threads wait is plain data, and closed descriptors leave nothing behind', () => {
    const host = new TestHost();
    const server = ['socket INET STREAM 0', 'bind 3 address(127.0.0.1:80)', 'listen 3 1', 'epoll_create1 0'];
    const client = ['socket INET STREAM 0', 'connect 5 address(127.0.0.1:80)', 'epoll_ctl 4 ADD 5 event(IN,5)'];
    host.play([...server, ...client, 'read 5 room(1)']);
    expect(structuredClone(host.state)).toStrictEqual(host.state);

    const other = new TestHost();
    other.play([...server, ...client, 'read 5 room(1)', 'close 5', 'close 3', 'close 4']);
    const { network, waits } = other.state;
    expect([network.connections, network.ports.tcp, network.listeners, waits.sleepers].map(({ size }) => size)).toEqual(
      [0, 0, 0, 0],
    );
  });
});
