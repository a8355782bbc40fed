/** All cluster mutants: at least one for each invariant. */

import type { ClusterMutant } from './cluster-mutants.ts';
import { controlPlaneMutants } from './wrong-masters.ts';
import { nodeMutants } from './wrong-nodes.ts';

export type { ClusterMutant } from './cluster-mutants.ts';

/** All cluster mutants. */
export const clusterMutants: readonly ClusterMutant[] = [...controlPlaneMutants, ...nodeMutants];
