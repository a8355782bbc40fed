/** Goal: what a test has started ends with it, even if the test is killed. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'vitest';

test('a process group ends with the process that has started it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-guard-'));
  const script = join(folder, 'start.mts');
  writeFileSync(
    script,
    `import { spawn } from 'node:child_process';
     import { killWithThisProcess } from ${JSON.stringify(join(import.meta.dirname, 'group-guard.ts'))};
     const { pid } = spawn('sh', ['-c', 'sleep 600 & sleep 600'], { detached: true, stdio: ['ignore', 'inherit', 'ignore'] });
     killWithThisProcess(pid);
     console.log('started');
     setInterval(() => {}, 1_000);`,
  );
  const starter = spawn(process.execPath, [script], { stdio: ['ignore', 'pipe', 'inherit'] });
  await once(starter.stdout, 'data');
  starter.kill('SIGKILL');
  // The group has the other copies of this pipe.
  await once(starter, 'close');
  rmSync(folder, { recursive: true });
});
