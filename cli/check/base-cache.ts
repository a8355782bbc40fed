/** The reports of bases. They are kept outside the repository, where a pull request cannot bring its own. */

import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CheckReport } from '../../check/report/check-report.ts';
import { cacheFolder } from '../../cluster/files/cache-folder.ts';
import { isJsonObject, tryParseJson } from '../../protocol/json-object.ts';

const basesMax = 100;

/** Returns the report of a base by the hash of its inputs. Unless it is known, `check` makes it. */
export async function cachedBase(hash: string, check: () => Promise<CheckReport>): Promise<CheckReport> {
  const folder = cacheFolder('bases');
  const file = join(folder, `${hash}.json`);
  const known = ifPossible(() => tryParseJson(readFileSync(file, 'utf8')));
  if (isJsonObject(known) && Array.isArray(known.results)) return known as unknown as CheckReport;
  const report = await check();
  ifPossible(() => {
    mkdirSync(folder, { recursive: true });
    const all = readdirSync(folder).map((name) => join(folder, name));
    for (const old of all.sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs).slice(basesMax - 1)) rmSync(old);
    writeFileSync(
      file,
      JSON.stringify(report, (key, value) => (key === 'story' ? undefined : value)),
    );
  });
  return report;
}

/** Without the cache, a check only takes longer. */
function ifPossible<Result>(task: () => Result): Result | undefined {
  try {
    return task();
  } catch {
    return undefined;
  }
}
