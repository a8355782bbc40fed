/** The licences of other people's packages whose files are in a build, made from the list of these files. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const isLicence = /^(licen[cs]e|copying|notice)(\.(md|txt))?$/i;

/**
 * Returns the text with all licences.
 *
 * @param modules the ids of modules in bundles, and the paths of copied files
 * @throws Error for a package that has no licence file
 */
export function licencesOf(modules) {
  const packages = [...new Set(modules.flatMap(packageOf))].map(describePackage);
  const texts = packages.sort((a, b) => (a.title < b.title ? -1 : 1)).map(({ title, text }) => `${title}\n\n${text}\n`);
  return ['This program contains files of these packages.\n', ...texts].join(`\n${'-'.repeat(80)}\n\n`);
}

/** Returns the folder of the package that a module is from, or nothing for a module of this project. */
function packageOf(id) {
  // The bundler adds functions of its own, which have no file.
  if (id.startsWith('\0rolldown')) return [folderWithPackage(fileURLToPath(import.meta.resolve('rolldown')))];
  return id.includes('node_modules') ? [folderWithPackage(id.replace(/^\0|\?.*$/g, ''))] : [];
}

function folderWithPackage(path) {
  const folder = dirname(path);
  // Folders within a package may have a package.json too, without a version.
  const info = join(folder, 'package.json');
  const isPackage = existsSync(info) && JSON.parse(readFileSync(info, 'utf8')).version !== undefined;
  return isPackage ? folder : folderWithPackage(folder);
}

function describePackage(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder).filter((file) => isLicence.test(file));
  if (files.length === 0) throw new Error(`the package ${name} is in the bundle, and has no licence file`);
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return { title: `${name} ${version} (${license})`, text: texts.join('\n\n') };
}
