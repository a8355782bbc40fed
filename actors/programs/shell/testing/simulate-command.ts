/** Runs a command for tests, step by step, with a core of its own and files in a table. */

import { FileSystem } from '../../../../kernel/files/file-system.ts';
import type { ContainerProgram } from '../../../../protocol/container-program.ts';
import { attributesKey } from '../../../../protocol/files/changes.ts';
import { textOf } from '../../../../protocol/files/pages.ts';
import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import type { CommandOutcome, NotRun, QueryResult, ShellEnvironment } from '../command-run.ts';
import { makeScript, startCommand, stdinOf } from '../script.ts';
import { answerQuery, stepScript } from '../script-steps.ts';

/** What a command finds. */
export interface TestSurroundings extends Partial<ShellEnvironment> {
  /** The files of its image, and its mounts and security context. */
  readonly readFile?: (path: string) => string | undefined;
  readonly listFiles?: () => readonly string[];
  readonly image?: ContainerProgram;
  readonly config?: Partial<ContainerConfig>;
  readonly env?: Readonly<Record<string, string>>;
  /** The results of its queries, in order. It stops at a query without one. */
  readonly answers?: readonly QueryResult[];
  readonly stdin?: { readonly text: string; readonly isOpen: boolean };
  /** The time after which a command that has not ended is said to last. */
  readonly untilMs?: number;
  /** Whether the script is copied between two steps, as if it were saved and restored. */
  readonly isCopied?: boolean;
  /** The work that it may do at full speed. */
  readonly spareWork?: number;
}

/** Runs a command to its end, and returns all that it did. */
export function simulateCommand(argv: readonly string[], surroundings: TestSurroundings = {}) {
  const { env = {}, answers = [], untilMs = 10_000_000 } = surroundings;
  let script = makeScript(env, 0);
  Object.assign(stdinOf(script), surroundings.stdin);
  script.spareWork = surroundings.spareWork ?? script.spareWork;
  startCommand(script, argv);
  const files = new Map<string, string | undefined>();
  const effects: { atMs: number; path: string; content?: string }[] = [];
  const totals = { output: '', notRun: [] as NotRun[], atMs: 0, cpuMs: 0, work: 0, stepWorkMax: 0 };
  const keys = () =>
    [...new Set([...(surroundings.listFiles?.() ?? []), ...files.keys()])].filter((key) => read(key) !== undefined);
  const read = (key: string) =>
    files.has(key) ? files.get(key) : key.endsWith('\0') ? undefined : surroundings.readFile?.(key);
  const given = surroundings.listFiles?.() ?? [];
  const fileSystem = new FileSystem({
    config: { name: 'main', attempt: 0, image: 'app', env, ports: [], resources: {}, ...surroundings.config },
    image: surroundings.image ?? {},
    startedAt: 0,
    now: () => totals.atMs,
    read,
    write(path, stored, attributes) {
      const content = textOf(stored);
      if (content !== read(path)) effects.push({ atMs: totals.atMs, path, ...(content !== undefined && { content }) });
      files.set(path, content).set(attributesKey(path), attributes);
      return true;
    },
    keys,
    hasBelow: (path) => given.some((file) => file.startsWith(`${path}/`)),
    versionOf: () => 0,
  });
  for (let used = 0; ;) {
    const step = stepScript(script, { ...surroundings, files: fileSystem, nowMs: totals.atMs, dateMs: totals.atMs });
    const { exitCode, busyCores, queries } = step;
    const result = (end: NonNullable<CommandOutcome['end']> | 'asks' | 'lasts') =>
      ({ ...totals, end, exitCode, busyCores, effects, inquiry: queries[0]?.query }) as const;
    totals.output += step.printed.map(({ text }) => text).join('');
    totals.notRun.push(...step.notRun.filter(({ what }) => !totals.notRun.some((one) => one.what === what)));
    totals.cpuMs += step.cpuMs;
    totals.work += step.work;
    totals.stepWorkMax = Math.max(totals.stepWorkMax, step.work);
    if (step.end !== undefined) return result(step.end);
    let nextMs = step.cpuMs > 0 ? totals.atMs + step.cpuMs : step.wakesAtMs;
    for (const { pid } of queries) {
      const answer = answers[used++];
      if (answer === undefined) return result('asks');
      answerQuery(script, pid, answer);
      nextMs = totals.atMs + answer.tookMs;
    }
    if (nextMs > untilMs) return result('lasts');
    totals.atMs = nextMs;
    if (surroundings.isCopied) script = structuredClone(script);
  }
}
