/** Runs the script of the process, after the modules of `--require` and `--import`. */

import { serveAdapter } from './adapter/serve-adapter.ts';
import { builtin } from './internals.ts';
import { setup } from './kernel.ts';

function importModule(specifier: string): Promise<unknown> {
  const loader = builtin('internal/modules/esm/loader').getOrInitializeCascadedLoader();
  return loader.import(specifier, builtin('url').pathToFileURL(`${setup.directory}/`).href, {});
}

function runMain(script: string): void {
  builtin('module').runMain(script);
  const { mainModule } = process as { mainModule?: NodeJS.Module };
  // Node itself reports that an ES module has failed.
  if (mainModule === undefined) importModule(builtin('url').pathToFileURL(script).href).then(serveAdapter, () => {});
  else serveAdapter(mainModule.exports);
}

async function importAll(specifiers: readonly string[]): Promise<void> {
  for (const specifier of specifiers) await importModule(specifier);
}

export function runScript(): void {
  const [script = ''] = setup.argv;
  builtin('module')._preloadModules([...setup.required]);
  if (setup.imported.length === 0) runMain(script);
  else importAll(setup.imported).then(() => runMain(script));
}
