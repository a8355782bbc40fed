/**
 * The folder that `KUBEBUILDER_ASSETS` names: kube-apiserver, etcd and kubectl. Each file stands alone, as
 * `setup-envtest sideload` copies them one by one. The first two are a start in sh, a script, and what V8 compiled it to.
 */

import { createHash } from 'node:crypto';
import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Script } from 'node:vm';
import { shellQuote } from '../../deploy/text/shell-quote.ts';
import type { PreparedFile } from '../shared/write-files.ts';
import { parentVariable } from './end-with-parent.ts';

/** The size of the start in sh, which is filled up with blanks: the script begins behind it. */
const startSize = 16_384;

/**
 * Runs the script of a file. The file and the arguments follow in `process.argv`. V8 refuses code that another version
 * has compiled, and then compiles the script itself.
 */
const runScript = `
const { readFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname } = require("node:path");
const { Script } = require("node:vm");
const filename = process.argv[1];
const file = readFileSync(filename);
const source = file.latin1Slice(START, START + LENGTH);
const script = new Script(source, { filename, cachedData: file.subarray(START + LENGTH) });
const program = {};
script.runInThisContext()(program, createRequire(PLACE), PLACE, dirname(PLACE));
program.run(process.argv.slice(2));`;

/**
 * Returns the files of the folder that are not as they should be.
 *
 * @param built the folder of the scripts
 */
export function standIns(built: string, folder: string): PreparedFile[] {
  const files = [programOf('kube-apiserver', built, folder), programOf('etcd', built, folder), kubectl];
  return files.filter((file) => file !== undefined);
}

/** Returns the file of a program, or nothing if it is there: compiling takes longer than all the rest. */
function programOf(name: string, built: string, folder: string): PreparedFile | undefined {
  const place = join(built, `${name}.cjs`);
  const source = `(function (exports, require, __filename, __dirname) {${readFileSync(place, 'latin1')}\n})`;
  const start = startOf(name, source, place);
  const path = join(folder, name);
  if (readStart(path).equals(start)) return undefined;
  const script = new Script(source, { filename: path });
  // V8 compiles a function when it is first called. This calls those that load the modules.
  script.runInThisContext()({}, createRequire(place), place, built);
  const content = Buffer.concat([start, Buffer.from(source, 'latin1'), script.createCachedData()]);
  return { path: name, content, mode: 0o755 };
}

function startOf(name: string, source: string, place: string): Buffer {
  const values = { START: startSize, LENGTH: source.length, PLACE: JSON.stringify(place) };
  const run = runScript.replace(/START|LENGTH|PLACE/g, (word) => String(values[word as keyof typeof values]));
  const lines = [
    '#!/bin/sh',
    `# ${name} of Troupe for tests that use envtest. It needs Node, and no other file. "troupe envtest" makes it anew.`,
    `# ${createHash('sha256').update(source).digest('hex')} ${process.version}`,
    `node=${shellQuote(process.execPath)}`,
    '[ -x "$node" ] || node=node',
    `command -v "$node" > /dev/null || { echo '${name}: install Node.js 20.19 or later' >&2; exit 1; }`,
    `export ${parentVariable}=$PPID`,
    `exec "$node" -e ${shellQuote(run)} "$0" "$@"`,
  ];
  const start = Buffer.alloc(startSize, ' ');
  start.write(`${lines.join('\n')}\n`);
  return start;
}

function readStart(path: string): Buffer {
  const start = Buffer.alloc(startSize);
  try {
    const file = openSync(path, 'r');
    readSync(file, start);
    closeSync(file);
  } catch {
    // It is not there yet.
  }
  return start;
}

/** Starts the machine's own kubectl: the first one on the path that is not this file. */
const kubectl: PreparedFile = {
  path: 'kubectl',
  mode: 0o755,
  content: Buffer.from(`#!/bin/sh
# kubectl for tests that use envtest: the one of this machine. Made by "troupe envtest".
folders=$PATH
PATH=
IFS=:
for folder in $folders; do
  [ "$folder" -ef "\${0%/*}" ] || PATH=$PATH:$folder
done
PATH=\${PATH#:}
command -v kubectl > /dev/null || { echo 'kubectl: install kubectl, which this file starts' >&2; exit 1; }
exec kubectl "$@"
`),
};
