/** How charts and Kustomize folders are rendered. */

import type { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';

/** For which cluster a folder is rendered, and what its tool may do. */
export interface RenderOptions {
  /** Files with values for a chart. */
  readonly values?: readonly string[] | undefined;
  /** The version of Kubernetes; the newest by default. */
  readonly version?: string | undefined;
  /** The custom kinds that the cluster has by then. */
  readonly kinds?: KindLookup | undefined;
  /** Whether a folder that needs anything from a server is refused. */
  readonly isOffline?: boolean | undefined;
  /** Gets a sentence on what the tool fetches, and on what it does not get to see. */
  readonly onNote?: ((note: string) => void) | undefined;
}

/** What a tool has printed; undefined if it is not installed. */
export type ToolResult = { readonly text: string } | { readonly error: string } | undefined;
