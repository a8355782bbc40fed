/** Makes what the site has besides the page: the workers that play a cluster, check manifests, and keep the site offline. */

import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { createJiti } from 'jiti';
import { rolldown } from 'rolldown';
import { licencesOf } from './licences.mjs';

const root = join(import.meta.dirname, '..', '..');

/** Refuses modules of Node, with the module that wants one. Paths are those of POSIX here as well. */
const withoutNode = {
  name: 'without-node',
  resolveId(id, importer) {
    if (id === 'node:path') return this.resolve('pathe', import.meta.dirname);
    if (!id.startsWith('node:')) return null;
    throw new Error(`${relative(root, importer)} imports ${id}, and browsers have no Node`);
  },
};

/** Empties the descriptions of component flags, the last argument of each. Only the generated reference shows them. */
const withoutFlagDescriptions = {
  name: 'without-flag-descriptions',
  transform(code, id) {
    if (!/[\\/]actors[\\/].*[\\/](flags|controller)\.ts$/.test(id) || !code.includes('protocol/flags.ts')) return null;
    const descriptions = flagCalls(this.parse(code, { lang: 'ts' })).map((call) => call.arguments.at(-1));
    return descriptions.reduceRight((rest, { start, end }) => `${rest.slice(0, start)}''${rest.slice(end)}`, code);
  },
};

/** Leaves out XState's interpreter. The engine steps the statecharts itself, and none of them spawns an actor. */
const withoutInterpreter = {
  name: 'without-interpreter',
  transform(code, id) {
    if (!/node_modules[\\/]xstate[\\/]/.test(id)) return null;
    return code.replace('return new Actor(logic, options);', `throw new Error('the site has no XState interpreter');`);
  },
};

/** Returns the calls of the functions in `protocol/flags.ts` that define a flag, in the order of the source. */
function flagCalls(node) {
  if (typeof node !== 'object' || node === null) return [];
  const isFlag = /^(?:duration|period|number|integer|bool|text|choice|list|map)$/.test(node.callee?.name);
  return isFlag && node.arguments.length > 1 ? [node] : Object.values(node).flatMap(flagCalls);
}

/**
 * Bundles everything into the folder of a build. Returns the ids of the modules.
 *
 * @param pageModules those of the page, whose files are in the site, too: one text has all licences
 */
export async function bundleSite(folder, pageModules) {
  const target = join(folder, 'page/site');
  mkdirSync(target, { recursive: true });
  for (const name of ['index.html', 'icon.svg']) copyFileSync(join(root, 'page/site', name), join(target, name));
  const { cluster, check, moduleIds } = await bundleCluster();
  writeFileSync(join(target, 'cluster.pack'), pack(cluster));
  writeFileSync(join(target, 'check.pack'), pack(check));
  const [offline] = await bundleWorkers('./page/browser/start/service-worker.ts');
  writeFileSync(join(target, 'service-worker.js'), offline.code);
  const modules = [...moduleIds, ...offline.moduleIds];
  writeFileSync(join(target, 'LICENCES.txt'), licencesOf([...pageModules, ...modules]));
  return modules;
}

/**
 * Returns the program of a cluster, and what a check adds to it. The two texts together are the program of a check: a
 * worker that is started from a text cannot import another one in all browsers. Both have the same stamp where they meet.
 */
async function bundleCluster() {
  const [main, ofCheck] = ['page/tab/worker.ts', 'page/tab/check/check-worker.ts'];
  const chunks = await bundleWorkers({ cluster: `./${main}`, check: `./${ofCheck}` });
  const [cluster, check] = [main, ofCheck].map((file) =>
    chunks.find(({ moduleIds }) => moduleIds.includes(join(root, file))),
  );
  if (chunks.length > 2) throw new Error('the workers need a third file');
  const [exports, exported] = /export\{([^}]*)\};?\s*$/.exec(cluster.code);
  const [imports, imported] = /^import\{([^}]*)\}from"[^"]*";(?:import"[^"]*";)?/.exec(check.code);
  const pairsOf = (list) => list.split(',').map((one) => [one.split(' as ')[0], one.split(' as ').at(-1)]);
  const ownNames = new Map(pairsOf(exported).map((pair) => pair.reverse()));
  const names = pairsOf(imported);
  const call = `((${names.map(([, local]) => local)})=>{${check.code.slice(imports.length)}})`;
  const stamp = `//${createHash('sha256').update(cluster.code).digest('hex').slice(0, 12)}\n`;
  return {
    cluster: `${cluster.code.slice(0, -exports.length)}\n${stamp}`,
    check: `${stamp};${call}(${names.map(([name]) => ownNames.get(name))})`,
    moduleIds: [...cluster.moduleIds, ...check.moduleIds],
  };
}

const { compress } = await createJiti(import.meta.url).import('../../page/site/block-sorting.ts');

/** How often a rare name occurs at most, by its length. These were tried. */
const rareCounts = { 2: 20, 3: 5 };

/**
 * Packs a program or other text. Web servers compress with gzip, which finds a repetition only within 32 kB. It is 5 % smaller again
 * with like things together: the code, the texts in quotes, and each letter of the rare names that the minifier has
 * made. Such a name is spelt once. After that, only the number of names that were used since its last use is noted,
 * which is usually small. `page/site/packed-program.ts` puts all back.
 */
export function pack(program) {
  if (['\uE000', '\x05', '\x06'].some((mark) => program.includes(mark)))
    throw new Error('a file of the site has a mark of the packer');
  const shortName = /(?<![\w$])[A-Za-z_$][\w$]{1,2}(?![\w$])/g;
  const counts = new Map();
  for (const [name] of program.matchAll(shortName)) counts.set(name, (counts.get(name) ?? 0) + 1);
  const [names, recent, distances] = [[], [], []];
  const marked = program.replace(shortName, (name) => {
    if (counts.get(name) > rareCounts[name.length]) return name;
    const at = recent.lastIndexOf(name);
    if (at < 0) names.push(name.padEnd(3));
    else distances.push(String.fromCharCode(recent.length - at));
    if (at >= 0) recent.splice(at, 1);
    recent.push(name);
    return at < 0 ? '\x05' : '\x06';
  });
  const parts = marked.split('`');
  const streams = [
    ...[0, 1].map((side) => parts.filter((_, i) => i % 2 === side).join('`')),
    distances.join(''),
    ...[0, 1, 2].map((letter) => names.map((name) => name[letter]).join('')),
  ];
  return compress(Buffer.from(streams.join('\uE000')));
}

async function bundleWorkers(input) {
  const plugins = [withoutNode, withoutFlagDescriptions, withoutInterpreter];
  // No getter of ours does anything, so a field that is read for nothing can go.
  const build = await rolldown({
    ...{ cwd: root, input, platform: 'browser', plugins },
    treeshake: { propertyReadSideEffects: false },
    optimization: { inlineConst: { mode: 'all', pass: 3 } },
  });
  return (await build.generate({ format: 'esm', minify: true, comments: false })).output;
}
