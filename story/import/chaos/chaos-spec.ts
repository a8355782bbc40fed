/** The fields of Chaos Mesh's experiments that the import reads. */

import type { NoteDifference } from './experiment-plan.ts';
import type { PodSelector } from './pod-selection.ts';

interface Correlated {
  readonly correlation?: string;
}

/** How late packets are. */
export interface DelaySpec extends Correlated {
  readonly latency: string;
  readonly jitter?: string;
  readonly reorder?: Correlated & { readonly reorder: string; readonly gap?: number };
}

interface MemoryStressor {
  readonly workers?: number;
  readonly size?: string;
  readonly time?: string;
}

/** The fields of all kinds of experiments that are read. */
export interface ChaosSpec extends PodSelector {
  readonly action?: string;
  readonly duration?: string;
  readonly containerNames?: readonly string[];
  readonly gracePeriod?: number;
  readonly direction?: string;
  readonly target?: PodSelector;
  readonly externalTargets?: readonly string[];
  readonly device?: string;
  readonly targetDevice?: string;
  readonly delay?: string | DelaySpec;
  readonly loss?: Correlated & { readonly loss: string };
  readonly duplicate?: Correlated & { readonly duplicate: string };
  readonly corrupt?: Correlated & { readonly corrupt: string };
  readonly bandwidth?: { readonly rate: string };
  readonly rate?: { readonly rate: string };
  readonly stressors?: { readonly memory?: MemoryStressor; readonly cpu?: object };
  readonly errno?: number;
  readonly percent?: number;
  readonly timeOffset?: string;
  readonly clockIds?: readonly string[];
}

/** What a converter needs beside the experiment. */
export interface ConversionContext {
  /** The namespace of the experiment. */
  readonly namespace: string;
  readonly differs: NoteDifference;
}
