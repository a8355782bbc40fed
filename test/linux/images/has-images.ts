/** Whether real programs can run here. Tests that need them are skipped otherwise, and `test/run.mjs` says so. */

import { spawnSync } from 'node:child_process';
import { findTracingProblem } from '../../../runtimes/linux/tracing/availability.ts';
import { imagePackages } from './image-packages.ts';

export const canTrace = findTracingProblem() === undefined;
const hasPackages = spawnSync('dpkg-query', ['--status', ...imagePackages]).status === 0;
export const hasImages = canTrace && hasPackages;
