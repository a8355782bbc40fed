/** The exports of `troupe/testing`: clusters for tests, in virtual time (`cluster`) and live (`up`). */

export * from '../lab/world/cluster.ts';
export { type RestClient, RestError } from './cluster/rest-client.ts';
export { type LiveFault, type TestCluster, type UpTestOptions, up } from './cluster/test-cluster.ts';
