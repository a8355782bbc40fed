/** The exports of `troupe/testing`: clusters for tests, in virtual time (`cluster`) and live (`up`). */

export { type RestClient, RestError } from '../gateway/live/rest-client.ts';
export { type TestCluster, type UpTestOptions, up } from './testing/live/test-cluster.ts';
export type { LiveFault } from './testing/live/test-faults.ts';
export {
  type SearchFinding,
  type SearchOptions,
  type SearchOutcome,
  search,
} from './testing/search-story.ts';
export * from './testing/world/cluster.ts';
