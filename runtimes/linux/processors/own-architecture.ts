/** The architecture of this machine, which is that of all programs that run on it. */

import type { Architecture } from './architecture.ts';
import { arm64 } from './arm64/arm64.ts';
import { x86 } from './x86-64/x86-64.ts';

/** By the names that Node.js has for them. */
export const architectures: Readonly<Record<string, Architecture>> = { x64: x86, arm64 };

/** Any other machine is refused before a program runs. */
export const architecture: Architecture = architectures[process.arch] ?? x86;
