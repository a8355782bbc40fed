/** The scenarios that need figures from the team or its telemetry: a slow dependency, and twice the load. */

import { type Flow, isOptional } from '../../story/application/play/flows.ts';
import { busyRateOf, objectNameOf } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import { TestBed } from '../setup/test-bed.ts';
import { runOf, type Scenario, usualRate } from './scenario.ts';

/** How much slower a dependency gets, in ms: as in a pause of its garbage collector, or a failover of its disk. */
export const slowerByMs = 200;

/** Returns whether the timeout of a flow's last call is known. */
export function hasKnownTimeout({ call }: Flow): boolean {
  return (call?.client?.timeout ?? call?.client?.deadline) !== undefined;
}

/** A dependency with a known timeout answers late. An optional one hangs, which its callers should survive. */
export const slow: Scenario = (bed, workloads) =>
  workloads.flatMap((workload) =>
    bed.checked.flows
      .filter((flow) => flow.workloads.includes(workload.name) && hasKnownTimeout(flow))
      .map((flow) => {
        const { kind, namespace, name } = objectNameOf(workload.manifest);
        const pod =
          kind === 'Pod'
            ? `${namespace}/pod/${name}`
            : { namespace, workload: `${kind.toLowerCase()}/${name}`, pick: 'all' };
        const by = formatMs(slowerByMs + (workload.latencyMs ?? 0));
        const fault: Step = isOptional(flow) ? { hang: { pod } } : { slow: { from: { pod }, by } };
        const story = [{ ...fault, for: '20s' }, { after: '35s' }];
        return runOf(bed, `${workload.name} is slow`, { subjects: [workload], flows: [flow], rate: usualRate, story });
      }),
  );

/** The most requests per second in a run. Beyond that, fewer and larger requests stand in. */
const rateMax = 40;
/** The most CPU time of one request. */
const cpuMsMax = 100;

/** Twice the busy load comes at once, for three minutes. Autoscalers react. */
export const load: Scenario = (bed, workloads) =>
  workloads.flatMap((workload) => {
    const { name, cpuMsPerRequest } = workload;
    const [flow] = bed.flowsTo(workload);
    const busyRate = busyRateOf(workload, bed.checked.application);
    if (flow === undefined || !busyRate || !cpuMsPerRequest) return [];
    const doubled = 2 * busyRate * flow.workloads.length;
    const scale = Math.max(1, Math.min(doubled / rateMax, cpuMsMax / cpuMsPerRequest));
    const rate = Math.max(0.1, Math.round((doubled / scale) * 10) / 10);
    const programs = new Map([[name, { cpuMsPerRequest: cpuMsPerRequest * scale }]]);
    const loaded = new TestBed(bed.checked, bed.guesses, bed.changes, programs);
    return [
      runOf(loaded, `twice the load on ${name}`, {
        subjects: [workload],
        flows: [flow],
        rate,
        story: [{ after: '3m' }],
      }),
    ];
  });
