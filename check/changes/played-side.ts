/** What the runs had of one side of a pull request: its objects as they were applied, its pods and its requests. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { KubernetesObject, LabelSelector } from '../../protocol/objects.ts';
import { chainOf, type Flow } from '../../story/application/play/flows.ts';
import { type DeployedWorkload, keyOfObject, objectNameOf } from '../../story/application/play/workloads.ts';
import { stoppedPartsOf } from '../report/base.ts';
import type { CheckReport, ScenarioName } from '../report/check-report.ts';
import { TestBed } from '../setup/test-bed.ts';
import { repairApplication } from '../start/repaired-application.ts';
import type { Holder, ReleaseInput } from '../update/release.ts';

const keyOf = (one: Holder) => keyOfObject(objectNameOf(one));

/** The test bed of one side. It is built anew, since the report of a base may come from the cache. */
export class PlayedSide {
  /** Those that had pods. */
  readonly workloads: readonly DeployedWorkload[];
  readonly flows: readonly Flow[];
  readonly #objects: Map<string, KubernetesObject>;
  readonly #workloads: ReadonlyMap<string, DeployedWorkload>;
  readonly #flowsByService: ReadonlyMap<string | undefined, Flow[]>;
  readonly #scenarios: ReadonlySet<string>;

  constructor(side: ReleaseInput, report: CheckReport) {
    const { checked } = repairApplication({ ...side, cluster: report.cluster });
    // The report is that of the head. What it scales to zero may have had pods at the base.
    const broken = new Set([
      ...(report.leftOut ?? []).flatMap(({ name, isScaledToZero }) => (isScaledToZero ? [] : name)),
      ...stoppedPartsOf(report).flatMap(({ workload, asks }) => (asks === 'scaled-to-zero' ? [] : workload)),
    ]);
    const bed = new TestBed(checked, 'kind');
    const services = new Map(checked.application.services.map(({ name, object }) => [name, keyOfObject(object)]));
    this.workloads = bed.workloads.filter(({ name, replicas }) => replicas !== 0 && !broken.has(name));
    const running = new Set(this.workloads.map(({ name }) => name));
    const isBroken = ({ service, workloads }: Flow) =>
      broken.has(service) || !workloads.some((name) => running.has(name));
    this.flows = checked.flows.filter((flow) => !chainOf(flow).some(isBroken));
    this.#workloads = new Map(this.workloads.map((one) => [keyOf(one.manifest), one]));
    this.#flowsByService = Map.groupBy(this.flows, ({ service }) => services.get(service));
    this.#scenarios = new Set(report.results.flatMap(({ scenario, key }) => [scenario, key]));
    // An autoscaler is played as the replicas of its workload.
    const autoscalers = [
      ...bed.workloads.flatMap(({ autoscaler }) => autoscaler ?? []),
      ...(side.release?.unplayed ?? []).filter(({ object }) => object.kind === 'ScaledObject'),
    ];
    this.#objects = new Map([...bed.objects, ...autoscalers].map((one) => [keyOf(one), one.object]));
    for (const { manifest, templateObject } of bed.workloads) {
      const played = this.objectOf(manifest);
      if (templateObject && played) this.#objects.set(keyOfObject(templateObject), played);
    }
  }

  /** Returns an object as the runs had it. */
  objectOf(written: Holder): KubernetesObject | undefined {
    return this.#objects.get(keyOf(written));
  }

  workloadOf(object: KubernetesObject): DeployedWorkload | undefined {
    return this.#workloads.get(keyOf({ object }));
  }

  flowsTo(service: KubernetesObject): readonly Flow[] {
    return this.#flowsByService.get(keyOf({ object: service })) ?? [];
  }

  /** Returns the workloads in the namespace of an object that a selector matches. */
  selectedBy(object: KubernetesObject, labels: unknown): DeployedWorkload[] {
    const { namespace } = objectNameOf({ object });
    const selector = selectorFromLabelSelector(labels as LabelSelector | undefined);
    return this.workloads.filter(
      (one) => one.object.namespace === namespace && matchesLabels(selector, one.pod.metadata.labels),
    );
  }

  /** Returns the workload of an autoscaler. */
  scaledBy(autoscaler: KubernetesObject): DeployedWorkload | undefined {
    const name = valueAt(autoscaler, 'spec.scaleTargetRef.name');
    return this.selectedBy(autoscaler, {}).find(({ object }) => object.name === name);
  }

  /** Returns whether a scenario was run for a workload, or for any. */
  hasRun(scenario: ScenarioName, workload?: DeployedWorkload): boolean {
    return this.#scenarios.has(workload === undefined ? scenario : `${scenario}/${workload.name}`);
  }
}
