/** Bundles the programs that `troupe test envtest` hands out. Each is one script, which needs nothing but Node. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { licencesOf } from './licences.mjs';

const root = join(import.meta.dirname, '..', '..');
/** The module of each program. */
const programs = { 'kube-apiserver': 'api-server', etcd: 'etcd' };

/**
 * Writes the scripts into the folder of a build, and returns the ids of their modules.
 *
 * @param code the fingerprints of the sources
 */
export async function bundleStandIns(folder, code) {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const modules = [];
  mkdirSync(join(folder, 'cli/envtest'), { recursive: true });
  for (const [program, module] of Object.entries(programs)) {
    const build = await rolldown({ cwd: root, input: `./cli/envtest/${module}.ts`, platform: 'node' });
    const { output } = await build.generate({
      format: 'cjs',
      codeSplitting: false,
      comments: false,
      intro: `const standAlone = ${JSON.stringify({ version, code })};`,
    });
    const [script] = output;
    // The script leaves the package, so it has the licences with it.
    const text = `/*!\n${licencesOf(script.moduleIds)}*/\n${script.code}`;
    writeFileSync(join(folder, 'cli/envtest', `${program}.cjs`), withoutWideCharacters(text));
    modules.push(...script.moduleIds);
  }
  return modules;
}

/** Escapes all but ASCII. Node loads such a script faster, and keeps it in half the memory. */
function withoutWideCharacters(text) {
  return text.replace(/[^\0-\x7f]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
