/** Makes of a team's application the one that is simulated: with its mistakes repaired, and on nodes that fit it. */

import type { AppWorkload } from '../../story/application/application.ts';
import { flowsOf } from '../../story/application/play/flows.ts';
import { findWorkloads } from '../../story/application/play/workloads.ts';
import { findMistakes } from '../mistakes/find-mistakes.ts';
import { withoutStrangers } from '../mistakes/wide-selectors.ts';
import { clusterFor, nodeGroupsFor } from '../setup/nodes.ts';
import { withChanges } from '../setup/test-bed.ts';
import type { CheckInput } from './check-input.ts';

/** Returns the application as it is `written` and as it is `checked`, the mistakes `seen` in it, and its workloads. */
export function repairApplication(input: Pick<CheckInput, 'manifests' | 'application' | 'cluster' | 'release'>) {
  const written = {
    ...input,
    flows: flowsOf(input.application),
    workloads: findWorkloads(input.application, input.manifests),
  };
  const seen = findMistakes(written);
  const application = withoutStrangers(input.application, seen);
  const flows = flowsOf(application);
  const manifests = withChanges(
    input,
    seen.flatMap(({ repairs = [] }) => repairs),
  );
  const onTheWay = new Set(flows.flatMap(({ workloads }) => workloads));
  // Telemetry is often larger than the application, and cannot fail a client.
  const isPlayed = ({ name, role }: AppWorkload) =>
    onTheWay.has(name) || (role !== 'telemetry' && role !== 'load-generator');
  const product = application.workloads.filter(isPlayed);
  // Where there is nothing else, it is judged like any worker.
  const played = product.length > 0 ? { ...application, workloads: product } : application;
  const deployed = findWorkloads(played, manifests);
  const usual = clusterFor(deployed);
  const nodeCount = input.cluster?.nodes ?? usual.nodes;
  const cluster = { nodes: nodeCount, zones: Math.min(nodeCount, input.cluster?.zones ?? usual.zones) };
  const nodes = nodeGroupsFor(cluster, deployed);
  const checked = { manifests, application: played, flows, cluster, nodes, readyMs: 0 };
  return { written, seen, checked, deployed };
}
