/** The dependencies that stand for parts of the kernel, or report to a test. The files in `../overlay/modules/MODULE/` are added to them. */

/** What changes in a module, if a program uses it. */
export interface ModuleEdit {
  readonly module: string;
  /** The module whose added files it gets, if that is another one. */
  readonly like?: string;
  /** Matches the files that are left out, by their path in the module. */
  readonly omits: RegExp;
}

export const assertionModule = 'github.com/antithesishq/antithesis-sdk-go';

export const moduleEdits: readonly ModuleEdit[] = [
  // In place of inotify. Its backends differ with each release, but its API has only grown.
  { module: 'github.com/fsnotify/fsnotify', omits: /^[^/]*\.go$/ },
  { module: 'gopkg.in/fsnotify.v1', like: 'github.com/fsnotify/fsnotify', omits: /^[^/]*\.go$/ },
  // It enters the kernel by itself, not through package syscall.
  { module: 'golang.org/x/sys', omits: /^unix\/(.*\.s|syscall_(unix|linux)_gc\.go)$/ },
  // Depending on its release and on build tags, it needs cgo or does nothing.
  { module: assertionModule, omits: /^assert\/[^/]*\.go$/ },
];

/** Returns whether an edit leaves out a file of a package. */
export function isOmitted(importPath: string, file: string): boolean {
  const path = `${importPath}/${file}`;
  return moduleEdits.some(
    ({ module, omits }) => path.startsWith(`${module}/`) && omits.test(path.slice(module.length + 1)),
  );
}
