/** Vitest's runner in the gate: it loads a test file only if that can end before the deadline. */

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { TestRunner } from 'vitest';
import { mayStart, type TierPlan } from './plan.ts';

const plan: TierPlan = JSON.parse(readFileSync(process.env.TROUPE_PLAN as string, 'utf8'));

/** A file that it does not load has no tests, and is reported as left out. */
export default class PlannedRunner extends TestRunner {
  override importFile(path: string, source: 'collect' | 'setup'): unknown {
    if (source === 'setup') return super.importFile(path, source);
    const planned = plan.files.find(({ file }) => file === relative(process.cwd(), path));
    if (planned === undefined) throw new Error(`${path} is not in the gate's plan`);
    if (!mayStart(planned, (plan.deadlineMs - Date.now()) / 1000)) return undefined;
    process.env.TROUPE_SHARE = String(planned.share);
    return super.importFile(path, source);
  }
}
