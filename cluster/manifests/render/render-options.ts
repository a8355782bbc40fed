/** How charts and Kustomize folders are rendered. */

import type { KindLookup } from '../../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { FilePosition } from '../problem.ts';

/** For which cluster a folder is rendered, and what its tool may do. */
export interface RenderOptions {
  /** Files with values for a chart. */
  readonly values?: readonly string[] | undefined;
  /** Values that follow those of the files. */
  readonly inlineValues?: readonly object[] | undefined;
  /** What follows those, as `KEY=VALUE` for `helm --set` and `--set-string`. */
  readonly parameters?: readonly { readonly assignment: string; readonly isString: boolean }[] | undefined;
  /** Whether the files take the place of the chart's `values.yaml`, as with Flux. */
  readonly replacesDefaults?: boolean | undefined;
  readonly skipsSchema?: boolean | undefined;
  /** What Kustomize changes in the output of a chart, in turn. */
  readonly postRenderers?: readonly KustomizeOverrides[] | undefined;
  /** The controller that deploys the folder. Then there is no pipeline that could fill in a value. */
  readonly deployer?: 'Flux' | 'Argo CD' | undefined;
  /** The name and the namespace of a chart's release; by default the chart's name and `default`. */
  readonly release?: string | undefined;
  readonly namespace?: string | undefined;
  /** What Flux or Argo CD changes in the kustomization of a folder. */
  readonly overrides?: KustomizeOverrides | undefined;
  /** As with Flux, a kustomization may use any file below this folder, and not only those below its own. */
  readonly top?: string | undefined;
  /** With this, a folder that lacks what a pipeline would give it is rendered all the same. */
  readonly gaps?: Gaps | undefined;
  /** The version of Kubernetes; the newest by default. */
  readonly version?: string | undefined;
  /** The custom kinds that the cluster has by then. */
  readonly kinds?: KindLookup | undefined;
  /** Whether a folder that needs anything from a server is refused. */
  readonly isOffline?: boolean | undefined;
  /** Gets a sentence on what the tool fetches, and on what it does not get to see. */
  readonly onNote?: ((note: string) => void) | undefined;
  /** Gets the first kind of these sentences instead. */
  readonly onFetch?: ((note: string) => void) | undefined;
}

/** Fields that are written into the kustomization of a folder. Paths begin at that folder. */
export interface KustomizeOverrides {
  /** For a folder without a kustomization: what the generated one lists. */
  readonly resources?: readonly string[];
  readonly labels?: readonly object[];
  readonly namespace?: string;
  readonly namePrefix?: string;
  readonly nameSuffix?: string;
  readonly images?: readonly object[];
  readonly replicas?: readonly object[];
  readonly patches?: readonly { readonly patch: string; readonly target?: unknown }[];
  readonly components?: readonly string[];
}

/** Takes what the files of a folder leave open. */
export interface Gaps {
  /** Returns the word that stands in for a value, such as `.Values.host`. */
  standIn(placeholder: string): string;
  /** Returns the text of a file as YAML, if it is a template that can be filled in. */
  fill(text: string, file: string): string;
  /** Is told of a part that was left out, and that may have workloads. */
  onUnread(part: UnreadPart): void;
  /** What would be refused as it is written, and was worked around: a clause for each, by a name without path or line. */
  readonly tolerated: Map<string, string>;
}

/** A workload that could not be read, or a part that may have some. */
export interface UnreadPart {
  readonly name: string;
  /** A clause: `the chart lacks its dependency redis`. */
  readonly what: string;
  readonly fix: string;
  readonly position?: FilePosition;
  /** Set if it could be read, but was not simulated. */
  readonly wasRead?: true;
  /** Set for an object of a deployer, which is a target of its own. */
  readonly isTarget?: true;
}

/** A chart on a server. */
export interface RemoteChart {
  readonly chart: string;
  /** `https://…` or `oci://…`, without the chart's name. */
  readonly repository: string;
  /** A version, a range, or the digest of an OCI manifest. The newest version if empty. */
  readonly version: string;
  readonly isPlainHttp?: boolean;
}

/** The folder of a chart in the cache, with a sentence on where it is from; or why it is not there. */
export type FetchedChart = { readonly folder: string; readonly note: string } | { readonly error: string };

/** What a tool has printed; undefined if it is not installed. `details` is the whole error. */
export type ToolResult =
  { readonly text: string } | { readonly error: string; readonly details?: string; readonly fix?: string } | undefined;
