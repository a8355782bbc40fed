/**
 * The edits of dependencies that do not build or run for WebAssembly. The files in `../overlay/modules/MODULE/` are added
 * to a module, or take the place of its own.
 */

import type { SourceEdit } from './library-edits.ts';

/** What changes in a module, if a program uses it. */
export interface ModuleEdit {
  readonly module: string;
  /** The module whose added files it gets, if that is another one. */
  readonly like?: string;
  /** The first pseudo-version that needs no edit. */
  readonly fixedIn?: string;
  /** Matches the files that are left out, by their path in the module. */
  readonly omits?: RegExp;
  /** An edit of a package that the program does not import is skipped. */
  readonly edits?: readonly SourceEdit[];
}

const quotaFile = 'internal/runtime/cpu_quota_unsupported.go';

export const moduleEdits: readonly ModuleEdit[] = [
  // Its backends differ with each release, but its API has only grown. So the whole package is replaced.
  { module: 'github.com/fsnotify/fsnotify', omits: /^[^/]*\.go$/ },
  { module: 'gopkg.in/fsnotify.v1', like: 'github.com/fsnotify/fsnotify', omits: /^[^/]*\.go$/ },
  // For client-go before v0.21. Since then ssh/terminal is a wrapper of x/term.
  { module: 'golang.org/x/crypto', fixedIn: 'v0.0.0-20201117144127' },
  // For k8s.io/apiserver, and for moby/term, which k8s.io/component-base and kubectl import.
  { module: 'golang.org/x/sys', omits: /\.s$/ },
  // For memberlist, and the client of Vault.
  { module: 'github.com/hashicorp/go-sockaddr', omits: /^route_info_/ },
  { module: 'github.com/sirupsen/logrus', omits: /^terminal_check_/ },
  // These two find the container's limits only on Linux.
  {
    module: 'go.uber.org/automaxprocs',
    edits: [
      { file: quotaFile, text: '(_ int', by: '(least int' },
      { file: quotaFile, text: ', _ func(', by: ', round func(', isOptional: true },
      { file: quotaFile, text: 'return -1, CPUQuotaUndefined, nil', by: 'return troupeQuota(least, round)' },
    ],
  },
  { module: 'github.com/KimMachineGun/automemlimit' },
];
