#!/usr/bin/env node
/** The entry point of `troupe`. Exit codes: 0 passed, 1 failed or bad input, 2 bad usage, 3 incomplete. */

import module from 'node:module';
import { exitByShutdownDeadline } from './live/shutdown-deadline.ts';
import { runTroupe } from './troupe.ts';

// Node keeps the compiled code for the next start.
(module as { enableCompileCache?(): void }).enableCompileCache?.();

// The reader of a pipe may close it early, as `head` does. That is no failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error;
  process.exit();
});

process.exitCode = await runTroupe(process.argv.slice(2));
exitByShutdownDeadline();
