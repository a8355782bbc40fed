/** Tests Ctrl-C while `troupe check` renders its targets. */

import { spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test } from 'vitest';
import { inTemporaryFolder } from '../../cluster/manifests/render/tool-process.ts';
import { builtProgram } from '../built.ts';

const charts = Array.from({ length: 30 }, (_, i) => `app-${i}`);
const files = [
  // A Helm that notes each call, and presses Ctrl-C in the first.
  ['bin/helm', '#!/bin/sh\n[ -f "$CALLS" ] || kill -INT $PPID\nprintf x >> "$CALLS"\n'],
  ...charts.flatMap((name) => [
    [`apps/${name}/Chart.yaml`, `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n`],
    [`apps/${name}/templates/web.yaml`, 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\n'],
  ]),
].map(([name = '', text = '']) => ({ name, content: Buffer.from(text) }));

test('it does not wait for the other targets, and leaves no temporary file', () => {
  inTemporaryFolder(files, (cwd) => {
    const TMPDIR = join(cwd, 'tmp');
    const CALLS = join(cwd, 'calls');
    mkdirSync(TMPDIR);
    chmodSync(join(cwd, 'bin/helm'), 0o755);
    const env = { ...process.env, TMPDIR, CALLS, PATH: join(cwd, 'bin') + delimiter + process.env.PATH };
    const words = [join(builtProgram(), 'cli/main.js'), 'check', 'apps', '--offline', '--jobs', '1'];
    const { status, stderr } = spawnSync(process.execPath, words, { cwd, env, encoding: 'utf8' });
    expect(readFileSync(CALLS, 'utf8').length).toBeLessThan(charts.length);
    expect([status, stderr]).toEqual([130, 'Reading the files.\nThe check was interrupted.\n']);
    expect(readdirSync(TMPDIR).filter((name) => name.startsWith('troupe-render'))).toEqual([]);
  });
});
