/** Runs Helm or Kustomize as a process, with limits, in a folder of its own. */

import { type SpawnSyncOptions, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TarFile } from '../../../actors/programs/shell/tar-format.ts';
import { tryParseJson } from '../../../protocol/json-object.ts';
import type { RenderOptions, ToolResult } from './render-options.ts';

/** Large charts print many megabytes. */
const outputMax = 2 ** 28;

/** A template can loop for ever. */
const timeoutMs = 120_000;

export function run(
  program: string,
  words: readonly string[],
  options: Pick<SpawnSyncOptions, 'cwd' | 'env'>,
): ToolResult {
  const { error, status, stdout, stderr } = spawnSync(program, words, {
    ...options,
    encoding: 'utf8',
    maxBuffer: outputMax,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
  });
  const code = (error as NodeJS.ErrnoException | undefined)?.code;
  if (code === 'ENOENT') return undefined;
  if (code === 'ETIMEDOUT') return { error: `${program} has not finished in ${timeoutMs / 1000} s` };
  if (error === undefined && status === 0) return { text: stdout };
  const lines = (error?.message ?? withoutLogFormat(stderr)).trim().split('\n');
  // Warnings come first.
  const first = Math.max(
    0,
    lines.findIndex((line) => /^error:/i.test(line)),
  );
  return { error: lines.slice(first, first + 3).join(' '), details: lines.slice(first).join('\n') };
}

/** Some builds of kubectl log their error: `E1230 05:39:23.1 19 run.go:72] "command failed" err="…"`, or `err=<…>`. */
function withoutLogFormat(stderr: string): string {
  const [, quoted, block] = /^E\d{4} .*"command failed" err=(?:(".*")$|<\n([\s\S]*)\n >$)/m.exec(stderr) ?? [];
  const error = quoted ? (tryParseJson(quoted) ?? quoted) : block?.replace(/^\s+/gm, '');
  return error === undefined ? stderr : `error: ${error}`;
}

/** Offline, a fetch that was not foreseen fails as well: git may use no protocol, and nothing listens on port 0. */
export function environmentOf({ isOffline }: RenderOptions): NodeJS.ProcessEnv {
  if (!isOffline) return process.env;
  const proxy = 'http://127.0.0.1:0';
  return {
    ...process.env,
    GIT_ALLOW_PROTOCOL: 'none',
    HTTP_PROXY: proxy,
    HTTPS_PROXY: proxy,
    NO_PROXY: '',
    no_proxy: '',
  };
}

export function inTemporaryFolder<Result>(contents: readonly TarFile[], task: (folder: string) => Result): Result {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-render-'));
  try {
    writeFiles(folder, contents);
    return task(folder);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function writeFiles(folder: string, contents: readonly TarFile[]): void {
  for (const { name, content } of contents) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
}
