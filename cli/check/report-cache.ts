/** The reports of earlier checks. They are kept outside the repository, where a pull request cannot bring its own. */

import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { CheckReport } from '../../check/report/check-report.ts';
import { withoutChecksums } from '../../check/targets/changed-targets.ts';
import { cacheFolder } from '../../engine/disk/folders.ts';
import { currentFingerprint } from '../../engine/process/code-version.ts';
import { isJsonObject, tryParseJson } from '../../protocol/json-object.ts';

/** Beyond this number, those that were not used for the longest time are removed. */
const reportsMax = 2000;

/** Returns the report that this code has made of some inputs. Unless it is known, `check` makes it. */
export async function cachedReport(inputs: unknown, check: () => Promise<CheckReport>): Promise<CheckReport> {
  const folder = cacheFolder('reports');
  const hash = createHash('sha256').update(JSON.stringify([currentFingerprint('lab'), inputs], withoutChecksums));
  const file = join(folder, `${hash.digest('hex')}.json.gz`);
  const known = ifPossible(() => tryParseJson(gunzipSync(readFileSync(file)).toString()));
  if (isJsonObject(known) && Array.isArray(known.results)) {
    ifPossible(() => utimesSync(file, new Date(), new Date()));
    return known as unknown as CheckReport;
  }
  const report = await check();
  ifPossible(() => {
    mkdirSync(folder, { recursive: true });
    const all = readdirSync(folder).map((name) => join(folder, name));
    const aged = all.length < reportsMax ? [] : all.map((path) => ({ path, usedMs: statSync(path).mtimeMs }));
    for (const { path } of aged.sort((a, b) => b.usedMs - a.usedMs).slice(reportsMax - 1)) rmSync(path);
    // Its stories have the user's manifests.
    writeFileSync(file, gzipSync(JSON.stringify(report)), { mode: 0o600 });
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
