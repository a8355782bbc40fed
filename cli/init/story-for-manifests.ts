/** `troupe init --manifests`: a first story about somebody's own manifests. */

import type { Manifest } from '../../cluster/manifests/object.ts';
import { nameOf, selectorOf, urlOf, visitedServices, yamlText } from './visited-services.ts';

/** More flows of requests make a long story, not a better one. */
const flowsMax = 5;

/**
 * Writes a story about these manifests: a node dies while a new version is rolled out. `path` is where they are, as seen
 * from the story. Returns undefined if no Service leads to a workload.
 */
export function storyForManifests(path: string, manifests: readonly Manifest[]): string | undefined {
  const visited = visitedServices(manifests).slice(0, flowsMax);
  const [first] = visited;
  if (first === undefined) return undefined;
  const flows = visited.map(
    ({ service }) => `  - { name: ${service.metadata.name}, to: "${urlOf(service)}", rate: 20/s }`,
  );
  const claims = visited.map(
    ({ service: { metadata } }) =>
      `  - traffic: { of: ${metadata.name}, success: ">= 99%" }\n    say: 99 % of the requests to ${metadata.name} are answered`,
  );
  return `name: a node dies during a rollout
cluster: { nodes: 3 }
manifests: ${yamlText(path)}

# Requests from outside. They begin when everything that was applied is ready.
traffic:
${flows.join('\n')}

story:
  - when: { ready: all }
  - after: 30s
    say: A new version is rolled out.
    patch: { ${nameOf(first.workload)}: { spec: { template: { metadata: { annotations: { version: "2" } } } } } }
  - after: 5s
    say: The node with most of its pods loses power.
    crash: { node: { most: ${selectorOf(first.service)}, as: lost } }
  - after: 3m
    restart: { node: lost }
  - when: { ready: all }
    within: 15m
  - after: 30s
    show: pods

expect:
${claims.join('\n')}
`;
}
