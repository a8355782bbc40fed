/**
 * The output folder `dist`. Each build has a folder of its own in `dist/builds`, and never changes: running programs
 * load more of it at any time. The files that users start or import lead to the newest build.
 */

import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

/** Folders that no build reads. Hidden ones are left out too. */
const unreadFolders = new Set(['dist', 'docs', 'experiments', 'node_modules', 'test']);
const isUnread = /\.test\.ts$|\.md$|(^|\/)\./;
/** The folder of a build where its processes leave their ids (`engine/process/running-build.ts`). No package contains it. */
const processFolder = 'processes';
/** The file with the id of the newest build. */
const newest = 'newest';
/** Begins the names of folders where a build is being made. */
const unfinished = '.new-';
const lockPollMs = 100;

/** Returns a hash of all files that a build reads, packages included: `package-lock.json` has their versions. */
function hashSources(root) {
  const hash = createHash('sha256');
  const files = readdirSync(root, { withFileTypes: true }).flatMap((entry) => {
    if (entry.isFile()) return [entry.name];
    if (unreadFolders.has(entry.name) || entry.name.startsWith('.')) return [];
    const below = readdirSync(join(root, entry.name), { recursive: true, withFileTypes: true });
    return below.filter((one) => one.isFile()).map((one) => relative(root, join(one.parentPath, one.name)));
  });
  const read = files.map((file) => file.split(sep).join('/')).filter((file) => !isUnread.test(file));
  for (const file of read.sort()) hash.update(`\n${file}\n`).update(readFileSync(join(root, file)));
  return hash.digest('hex').slice(0, 12);
}

/** Returns the folder of a build. It exists as soon as the build is complete. */
function buildFolder(output, id) {
  return join(output, 'builds', id);
}

/**
 * Returns the folder of the build of these sources, which is the newest then. It is built where it is not there yet.
 *
 * @param build writes a build into an empty folder
 * @param entries the modules that users start or import, as paths without an ending
 */
export async function newestBuild({ root, output, entries, build }) {
  for (;;) {
    const id = hashSources(root);
    if (newestId(output) === id) return buildFolder(output, id);
    await withLock(output, async () => {
      if (!existsSync(buildFolder(output, id))) await buildAside(output, id, build);
      // A file that was saved meanwhile may be in the build or not.
      if (hashSources(root) === id) publish(output, id, entries);
      else rmSync(buildFolder(output, id), { recursive: true });
    });
  }
}

/** Runs a function while no other process builds into the same folder. */
async function withLock(output, run) {
  const lock = join(output, 'builds', '.lock');
  mkdirSync(dirname(lock), { recursive: true });
  while (!takeLock(lock)) await new Promise((resolve) => setTimeout(resolve, lockPollMs));
  try {
    await run();
  } finally {
    rmSync(lock, { force: true });
  }
}

/** Takes the lock, unless a living process has it. */
function takeLock(lock) {
  // Linked into place, so that no other process finds a lock without its pid.
  const own = `${lock}.${process.pid}`;
  writeFileSync(own, String(process.pid));
  try {
    linkSync(own, lock);
    return true;
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
    if (existsSync(lock) && !isRunning(readFileSync(lock, 'utf8'))) rmSync(lock, { force: true });
    return false;
  } finally {
    rmSync(own);
  }
}

/** Builds into a hidden folder, which gets its name when it is complete. */
async function buildAside(output, id, build) {
  for (const name of readdirSync(join(output, 'builds')).filter((name) => name.startsWith(unfinished)))
    rmSync(buildFolder(output, name), { recursive: true });
  const aside = buildFolder(output, unfinished + id);
  await build(aside);
  mkdirSync(join(aside, processFolder));
  renameSync(aside, buildFolder(output, id));
}

/**
 * Makes a build the newest one: the entry files lead to it from now on. Builds that no process uses are deleted, except
 * for the last one, which a program may just be starting.
 */
function publish(output, id, entries) {
  const last = newestId(output);
  // Earlier versions built into the output folder itself.
  if (existsSync(join(output, 'code.json')))
    for (const name of readdirSync(output)) if (name !== 'builds') rmSync(join(output, name), { recursive: true });
  for (const entry of entries) {
    const path = join(output, entry);
    const folder = relative(dirname(path), buildFolder(output, id)).split(sep).join('/');
    const exported = `export * from '${folder}/${entry}.js';\n`;
    replaceFile(`${path}.js`, `#!/usr/bin/env node\nimport '${folder}/engine/process/running-build.js';\n${exported}`);
    if (existsSync(join(buildFolder(output, id), `${entry}.d.ts`))) replaceFile(`${path}.d.ts`, exported);
  }
  // A package has the newest build alone.
  replaceFile(join(output, 'builds', '.npmignore'), `/*\n!/${id}\n/${id}/${processFolder}\n`);
  replaceFile(join(output, 'builds', newest), id);
  for (const { name } of readdirSync(join(output, 'builds'), { withFileTypes: true }).filter((one) =>
    one.isDirectory(),
  )) {
    const folder = buildFolder(output, name);
    if (name !== id && name !== last && !isInUse(folder)) rmSync(folder, { recursive: true });
  }
}

/** Returns the id of the build that the entry files lead to. */
function newestId(output) {
  const file = join(output, 'builds', newest);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** Replaces a file at once, so that a program that starts now finds the old one or the new one. */
function replaceFile(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, text);
  // npm makes a package's programs executable only when it installs them.
  if (text.startsWith('#!')) chmodSync(`${path}.new`, 0o755);
  renameSync(`${path}.new`, path);
}

function isInUse(folder) {
  const processes = join(folder, processFolder);
  return existsSync(processes) && readdirSync(processes).some(isRunning);
}

function isRunning(pid) {
  try {
    return process.kill(Number(pid), 0);
  } catch (error) {
    // The process of another user.
    return error.code === 'EPERM';
  }
}
