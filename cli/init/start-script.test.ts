import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findStartScript } from './start-script.ts';

test.each([
  [{ scripts: { start: 'node app' } }, ['app.js'], 'app.js'],
  [
    { scripts: { start: 'PORT=1 node -r ./setup.js --no-warnings "bin/app.mjs"' } },
    ['setup.js', 'bin/app.mjs'],
    'bin/app.mjs',
  ],
  [{ scripts: { start: 'node .' }, main: 'web.js' }, ['web.js'], 'web.js'],
  [{ scripts: { start: 'node dist/index.js' } }, ['dist/index.js', 'src/index.ts'], 'src/index.ts'],
  [{ scripts: { start: 'pm2 start', dev: 'tsx watch src/main.ts' } }, ['src/main.ts'], 'src/main.ts'],
  [{}, ['server.js'], 'server.js'],
  [{ main: 'index.js', scripts: { test: 'node index.js' } }, ['index.js'], undefined],
])('the package %j with %j starts %s', (manifest, files, script) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-start-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
  expect(findStartScript(folder)).toBe(script && join(folder, script));
});
