/** Tests of the notifications to systemd, with a program in place of `systemd-notify` that writes down its arguments. */

import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { SystemdNotifier } from './systemd-notifier.ts';

test('a service reports its start, and feeds its watchdog', async ({ onTestFinished }) => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-notify-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = join(folder, 'log');
  writeFileSync(log, '');
  writeFileSync(join(folder, 'systemd-notify'), `#!/bin/sh\necho "$@" >> ${log}\n`);
  chmodSync(join(folder, 'systemd-notify'), 0o755);
  const env = { PATH: `${folder}:${process.env.PATH}`, NOTIFY_SOCKET: '/run/notify', WATCHDOG_USEC: '100000' };
  const notifier = new SystemdNotifier(env, (line) => expect.unreachable(line));
  notifier.begin();
  await vi.waitFor(() => expect(readFileSync(log, 'utf8')).toMatch(/^--ready\nWATCHDOG=1\nWATCHDOG=1\n/), 10_000);
  notifier.stop();
});

test('a missing program is reported once, and without systemd nothing is started', async () => {
  const warnings: string[] = [];
  const begin = (env: NodeJS.ProcessEnv) => new SystemdNotifier(env, (line) => warnings.push(line)).begin();
  begin({ PATH: '/nowhere' });
  begin({ PATH: '/nowhere', NOTIFY_SOCKET: '/run/notify', WATCHDOG_USEC: '20000' });
  await vi.waitFor(() => expect(warnings).toHaveLength(1));
  expect(warnings[0]).toContain('spawn systemd-notify ENOENT');
});
