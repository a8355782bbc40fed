/** The memory of a Java program, as far as its heap flags tell it. */

import type { ContainerProgram } from '../../protocol/container-program.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { wellKnownImages } from './catalogue.ts';
import type { ProgramStart } from './executable.ts';
import { originalRepository } from './mirrors.ts';
import { startsServer } from './server-commands.ts';
import { parseSize } from './shell/large-files.ts';

/** The least that a JVM needs beside its heap: for classes, compiled code, threads and the collector. */
const overheadBytes = 64 * 2 ** 20;
/** A heap above this share of the limit often leaves too little for that. */
const safeShare = 0.8;

const catalogueSizes: ReadonlySet<number | undefined> = new Set([
  undefined,
  ...wellKnownImages.map(({ workload }) => workload?.memoryBytes),
]);

/** What the flags of a container say. */
interface HeapUse {
  /** The memory that it uses from its start, if that is certain. */
  readonly bytes?: number;
  /** The flag of a heap that may outgrow the limit. */
  readonly riskyFlag?: string;
}

/** Returns the last of some flags, which is the one that counts, and its size. */
function findFlag(options: string, name: 'ms' | 'mx', limitBytes: number): { flag: string; bytes: number } | undefined {
  const words = options.split(/[\s"']+/);
  const flag = words.findLast((word) => word.startsWith(`-X${name}`));
  if (flag !== undefined) return { flag, bytes: parseSize(flag.slice(4)) };
  const share = words.findLast((word) => word.startsWith(`-XX:${name === 'ms' ? 'Initial' : 'Max'}RAMPercentage=`));
  return share === undefined ? undefined : { flag: share, bytes: (Number(share.split('=')[1]) / 100) * limitBytes };
}

/**
 * Returns what a program's heap means for its memory. A heap takes memory only as it is used, unless `AlwaysPreTouch`
 * fills it at the start. Only the JVM's own variables are sure to reach it: others depend on the image's start script.
 */
export function findHeapUse(config: ContainerConfig, { memoryBytes }: ContainerProgram, start?: ProgramStart): HeapUse {
  const { image, command = [], args = [], resources } = config;
  const { argv = [...command, ...args], env = config.env } = start ?? {};
  const limitBytes = resources.memoryLimitBytes ?? Number.NaN;
  const variables = Object.keys(env).filter((name) => /JAVA|JVM|_OPTS$/.test(name));
  if (variables.length === 0 && !argv.some((word) => word.startsWith('-X'))) return {};
  // A size that the user has described counts.
  if (config.workload?.memoryBytes !== undefined || !catalogueSizes.has(memoryBytes)) return {};
  const repository = originalRepository(image);
  const searchOptions = repository.endsWith('/elasticsearch/elasticsearch') ? env.ES_JAVA_OPTS : undefined;
  if (searchOptions !== undefined && !startsServer({ image, command: argv })) return {};
  // Elasticsearch sets AlwaysPreTouch itself, and ignores JAVA_TOOL_OPTIONS.
  const sure =
    searchOptions === undefined
      ? [env.JAVA_TOOL_OPTIONS, env.JDK_JAVA_OPTIONS, ...argv].join(' ')
      : `-XX:+AlwaysPreTouch ${searchOptions}`;
  const isTouched = sure.lastIndexOf('-XX:+AlwaysPreTouch') > sure.lastIndexOf('-XX:-AlwaysPreTouch');
  const touchedBytes = isTouched ? (findFlag(sure, 'ms', limitBytes)?.bytes ?? Number.NaN) + overheadBytes : Number.NaN;
  if (touchedBytes > limitBytes) return { bytes: touchedBytes };
  const all = [...variables.map((name) => env[name]), sure].join(' ');
  const largest = findFlag(all, 'mx', limitBytes) ?? findFlag(all, 'ms', limitBytes);
  const { bytes = Number.NaN, flag = '' } = largest ?? {};
  // The catalogue's size is that with the image's default heap.
  const cappedBytes = bytes + overheadBytes < (memoryBytes ?? 0) ? bytes + overheadBytes : undefined;
  const used = touchedBytes > 0 ? touchedBytes : cappedBytes;
  return { ...(used !== undefined && { bytes: used }), ...(bytes > safeShare * limitBytes && { riskyFlag: flag }) };
}
