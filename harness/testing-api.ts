/** The exports of `troupe/testing`: clusters for tests, in virtual time (`cluster`) and live (`up`). */

export * from '../lab/world/cluster.ts';
export type { LiveFault } from '../lab/world/test-faults.ts';
export { type RestClient, RestError } from './cluster/rest-client.ts';
export { type TestCluster, type UpTestOptions, up } from './cluster/test-cluster.ts';
