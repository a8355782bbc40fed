/**
 * The run with the harsh guess for SIGTERM: servers exit at once. No manifest mends what that costs, so it is apart from the
 * other runs, whose requests take no time.
 */

import type { ClientSettings } from '../../protocol/client-settings.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import { addressOf } from '../../story/application/play/programs.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import { type CheckedApplication, TestBed, visitorTimeoutMs } from '../setup/test-bed.ts';
import { releaseOf } from './planned-changes.ts';
import { flowsTo, referenceTo, replacementMs, runOf, type ScenarioRun } from './scenario.ts';

// With these, six requests are in flight.
const rate = 20;
const latencyMs = 300;

/** Returns a rollout of some workloads, each with clients of its own that call it directly. */
export function abruptStops(
  checked: CheckedApplication,
  changes: readonly Change[],
  names: readonly string[],
): ScenarioRun {
  const programs = checked.application.workloads
    .filter(({ name }) => names.includes(name))
    .map(({ name, onSigterm = 'exit' }) => [name, { onSigterm, latencyMs }] as const);
  // How fast new pods start makes no difference here.
  const bed = new TestBed(checked, 'kind', changes, new Map(programs));
  const subjects = bed.workloads.filter(({ name }) => names.includes(name));
  const longestMs = (one: DeployedWorkload) => replacementMs(bed, one) * ((one.replicas ?? checked.cluster.nodes) + 1);
  const within = formatMs(Math.max(...subjects.map(longestMs)));
  const story: Step[] = [
    releaseOf(bed, subjects),
    { after: '2s', when: { ready: subjects.map(referenceTo) }, within },
    { when: { pods: { status: 'Terminating', count: 0 } }, within },
    { after: '1s' },
  ];
  const flows = flowsTo(bed, subjects);
  const run = runOf(bed, 'a rollout with requests in flight', { subjects, flows, rate, story });
  const traffic = run.plot.traffic.map(({ clients, ...plan }, i) => {
    const flow = flows[i] as Flow;
    const address = addressOf(flow.service, (flow.call ?? flow.entry).port, checked.application, bed.workloads);
    return { ...plan, to: `http://${address}/`, client: clientOf(flow) };
  });
  return { ...run, plot: { ...run.plot, traffic } };
}

/** A kept connection stays on the old pod throughout its preStop hook. Only a proxy that follows the endpoints leaves it. */
function clientOf({ call, entry }: Flow): ClientSettings {
  const isBehindProxy = call === undefined && /^(Ingress|\w*Route|VirtualService)\b/.test(entry.origin.detail);
  const like = isBehindProxy ? 'python-requests' : call?.protocol === 'grpc' ? 'grpc' : 'node';
  // Its own time limits are for its own requests, which may be much shorter.
  const { deadline, ...known } = call?.client ?? {};
  return { like, ...known, timeout: formatMs(visitorTimeoutMs) };
}
