/** Where the image of a Node.js program has its parts. */

/** The program's folder. */
export const imageFolder = '/app';
/** The system's commands. `/bin`, `/sbin` and `/usr/sbin` lead there. */
export const commandFolder = '/usr/bin';

/** The module with which `node --require` runs TypeScript as tsx does. */
export const typeScriptModule = 'troupe-typescript';
/** Below this folder, the path of each TypeScript file has its `CompiledFile` as JSON. */
export const compiledFolder = `/usr/local/share/${typeScriptModule}`;

export interface CompiledFile {
  readonly original: string;
  readonly format: 'module' | 'commonjs';
  /** With its source map. */
  readonly source: string;
}
