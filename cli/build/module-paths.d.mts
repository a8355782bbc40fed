/** The types of `module-paths.mjs`, which has to run before any TypeScript is compiled. */

import type { PlatformPath } from 'node:path';

export function withSlashes(file: string, paths?: PlatformPath): string;
export function isPackageImport(id: string, paths?: PlatformPath): boolean;
export function relocateImportMeta(code: string, file: string, paths?: PlatformPath): string;
export function linkToOutputFolder(code: string, bundleName: string): string;
