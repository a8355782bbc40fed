/** What the user's real image may have and this one lacks. A run in which the program asks for that is incomplete. */

import { posix } from 'node:path';
import { commandFolder } from './places.ts';

export interface LeftOutFile {
  /** What `include` must name to bring it; absent if it cannot be read. */
  readonly include?: string;
  /** Set for a link that leads out of the program's folder. */
  readonly isLink?: true;
  /** For a file such as `.env`, the names of its variables. */
  readonly variables?: readonly string[];
}

/** By their paths in the container. */
export type LeftOutFiles = Readonly<Record<string, LeftOutFile>>;

/** Returns the path under which something is left out. A file of TypeScript is also asked for by other names. */
function findLeftOut(files: LeftOutFiles, path: string): string | undefined {
  const found = [path, path.replace(/(\.([cm]?)js)?$/, '.$2ts')].find((one) => Object.hasOwn(files, one));
  return found ?? (path === '/' ? undefined : findLeftOut(files, posix.dirname(path)));
}

/** Returns what is missing at a path, and a sentence on it, unless a container with these variables does without it. */
export function describeMissing(
  files: LeftOutFiles,
  path: string,
  env: Readonly<Record<string, string>>,
): { subject: string; text: string } | undefined {
  if (posix.dirname(path) === commandFolder) {
    const subject = posix.basename(path);
    const text = `the command ${subject}, which the image of a Node.js program lacks`;
    return { subject, text };
  }
  const subject = findLeftOut(files, posix.resolve(path));
  if (subject === undefined) return undefined;
  const { include, isLink, variables } = files[subject] as LeftOutFile;
  if (variables?.every((name) => Object.hasOwn(env, name))) return undefined;
  if (include === undefined) return { subject, text: `${subject}, which is left out since Troupe cannot read it` };
  const line = `include: [${/^[\w.][\w./-]*$/.test(include) ? include : JSON.stringify(include)}]`;
  return {
    subject,
    text: `${isLink ? 'the link ' : ''}${subject}, which is left out of the image unless its workload has \`${line}\``,
  };
}
