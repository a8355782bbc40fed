/** What the bundler decides from the path of a module. `paths` is `node:path`; tests pass that of another platform. */

import path from 'node:path';

/** Stands for the relative path from a bundle to the output folder, until that is known. */
const outputMark = '__OUTPUT_FOLDER__';

/** Returns a path with `/` between its parts, as URLs and imports have it on every platform. */
export function withSlashes(file, paths = path) {
  return file.split(paths.sep).join('/');
}

/** Tells whether an import names a package or a module of Node. The bundler also asks about paths that it has resolved. */
export function isPackageImport(id, paths = path) {
  return !id.startsWith('.') && !paths.isAbsolute(id);
}

/** Rewrites `import.meta` in a module as if it lay in the output folder by itself. `file` is its path from the root. */
export function relocateImportMeta(code, file, paths = path) {
  const builtFile = withSlashes(file, paths).replace(/\.ts$/, '.js');
  const folderUrl = urlExpression(path.posix.dirname(builtFile));
  return code
    .replaceAll('import.meta.url', `${urlExpression(builtFile)}.href`)
    .replaceAll('import.meta.dirname', `process.getBuiltinModule('node:url').fileURLToPath(${folderUrl})`);
}

function urlExpression(place) {
  return `new URL(${JSON.stringify(`${outputMark}/${place}`)}, import.meta.url)`;
}

/** Completes the URLs of `relocateImportMeta` in a bundle. The bundler writes its name with `/` on every platform. */
export function linkToOutputFolder(code, bundleName) {
  const stepsUp = bundleName.split('/').slice(1).fill('..');
  return code.replaceAll(outputMark, stepsUp.join('/') || '.');
}
