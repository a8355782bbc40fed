/** Says how an assumption can have changed the verdict of a run, where the run itself gives a reason to think so. */

import type { AssumptionName, Omission } from '../../protocol/assumptions.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import type { InventoryContainer } from '../../protocol/model-scope.ts';
import type { Inventory } from './inventory.ts';
import { ServiceIndex } from './service-index.ts';
import { list } from './wording.ts';

/** What has happened in a run. Workloads have titles such as `Deployment/web`. */
export interface RunCourse {
  readonly hasPassed: boolean;
  /** Whether it sent requests. */
  readonly hasTraffic: boolean;
  /** Whether some of them failed, and whether all of one flow did. */
  readonly hasFailedRequests: boolean;
  readonly hasDeadFlow: boolean;
  /** Whether a node has lost its power. */
  readonly hasPowerCut: boolean;
  /** Whether a step waited in vain, or an expectation missed an object. */
  readonly missesSomething: boolean;
  /** The workloads that have lost a ready pod, or that a fault has hit. */
  readonly disturbed: ReadonlySet<string>;
  /** The workloads with a pod that is not ready at the end. */
  readonly unready: ReadonlySet<string>;
  /** Returns the workloads whose containers have reported an omission while they ran. */
  reportersOf(omission: Omission): readonly string[];
}

/** The assumptions by which a simulated container can fail where the real one works. */
const canBreak: readonly AssumptionName[] = [
  ...(['programs', 'commands', 'image-files', 'probes', 'ports', 'pages', 'protocols', 'classes'] as const),
  ...(['memory', 'dns', 'disks', 'sidecars', 'catalogue-images'] as const),
];

/** What can happen to a real container that works here, by the assumption that lets it work. */
const risks: Partial<Record<AssumptionName, string>> = {
  probes: 'if the real probe fails, it is never ready or keeps restarting',
  memory: 'if the real program needs more memory, it is OOMKilled',
  commands: 'the real command may fail, wait or do something else',
  'image-files': 'the program may behave differently in the real image',
};

/** The custom kinds of network plugins and meshes that turn requests away. */
const accessPolicy = /(NetworkPolicy|AuthorizationPolicy)\//;

/** Finds the effects of assumptions on one run. */
export class VerdictEffects {
  readonly #course: RunCourse;
  readonly #inventory: Inventory;
  readonly #services: ServiceIndex;

  constructor(course: RunCourse, inventory: Inventory) {
    this.#course = course;
    this.#inventory = inventory;
    this.#services = new ServiceIndex(inventory);
  }

  /** Returns how omissions of one name can have changed the verdict; undefined where nothing in the run points to it. */
  of(name: AssumptionName, omissions: readonly Omission[]): string | undefined {
    if (name === 'traffic') return 'no request of it was sent, so none could fail';
    if (name === 'hollow-nodes' && omissions.some(({ subject }) => subject === 'pods'))
      return 'it says nothing about the programs of these pods';
    if (!this.#course.hasPassed) return this.#ofFailure(name, this.#allWorkloadsOf(omissions));
    const serious = omissions.filter(({ isMinor }) => !isMinor);
    const policies = serious.map(({ subject }) => subject).filter((subject) => accessPolicy.test(subject));
    if ((name === 'kinds' || name === 'left-out') && policies.length > 0 && this.#course.hasTraffic)
      return `${list(policies)} may block requests that succeeded here`;
    return serious.length === 0 ? undefined : this.#ofPass(name, this.#allWorkloadsOf(serious));
  }

  #ofPass(name: AssumptionName, workloads: readonly string[]): string | undefined {
    if (name === 'protocols') return 'the client never got the answer of a real server, so it has not done its work';
    if (name === 'computing') return 'on a real node, the container may be restarted meanwhile';
    const { disturbed, hasTraffic, hasPowerCut } = this.#course;
    const hit = workloads.filter((one) => disturbed.has(one));
    const was = `${list(hit)} ${hit.length === 1 ? 'was' : 'were'} disrupted`;
    if (name === 'programs' && workloads.length > 0) return `${list(workloads)} did not run as written`;
    if (risks[name] !== undefined && workloads.length > 0) return `for ${list(workloads)}, ${risks[name]}`;
    if (name === 'pages' && hasTraffic) return 'requests that succeeded here may get 404 from the real server';
    if (hit.length === 0) return undefined;
    if (name === 'disks' && hasPowerCut) return `${was}, and a real power cut loses what was not synced`;
    if (name === 'calls' || name === 'uncalled-services') return `${was}, and no caller noticed; real callers may fail`;
    const unprobed = name === 'unknown-images' && hasTraffic ? hit.filter((one) => this.#isUnprobed(one)) : [];
    if (unprobed.length === 0) return undefined;
    return `new pods of ${list(unprobed)} get requests without a readiness probe; a slower start fails more of them`;
  }

  #ofFailure(name: AssumptionName, workloads: readonly string[]): string | undefined {
    const { unready, hasFailedRequests, hasDeadFlow, missesSomething } = this.#course;
    const broken = canBreak.includes(name) ? workloads.filter((one) => unready.has(one)) : [];
    if (broken.length > 0)
      return `${list(broken)} ${broken.length === 1 ? 'is' : 'are'} not ready at the end, perhaps only for this reason`;
    if (['kinds', 'left-out', 'classes'].includes(name) && (hasDeadFlow || missesSomething))
      return 'the story may fail only because nothing here does what the real controller would';
    if (name === 'ports' && hasDeadFlow) return 'the requests may fail only because the port is closed here';
    if ((name === 'sidecars' || name === 'proxies') && hasFailedRequests)
      return 'a real proxy may retry requests that failed here';
    return undefined;
  }

  #allWorkloadsOf(omissions: readonly Omission[]): string[] {
    return [...new Set(omissions.flatMap((one) => this.#workloadsOf(one)))];
  }

  /** Returns the workloads that an omission is about. For a Service, these are the ones behind it. */
  #workloadsOf(omission: Omission): readonly string[] {
    const { name, subject, owner } = omission;
    const ownersOf = (containers: readonly InventoryContainer[]) => containers.map((one) => one.owner);
    if (name === 'unknown-images' || name === 'catalogue-images')
      return ownersOf(
        this.#inventory.containers.filter((one) => withoutVersion(one.container.image ?? '') === subject),
      );
    if (name === 'calls' || name === 'uncalled-services' || name === 'ports') {
      const named = this.#services.all.filter(({ metadata }) => metadata.name === subject.replace(/^Service\//, ''));
      return ownersOf(named.flatMap((service) => this.#services.containersBehind(service)));
    }
    const reporters = this.#course.reportersOf(omission);
    return reporters.length > 0 ? reporters : [owner ?? subject].filter((one) => /^[A-Z]\w*\//.test(one));
  }

  #isUnprobed(workload: string): boolean {
    return this.#inventory.containers.some(
      ({ owner, container, describedBy, isTask }) =>
        owner === workload &&
        describedBy === 'nobody' &&
        !isTask &&
        container.ports !== undefined &&
        (container.readinessProbe ?? container.startupProbe) === undefined,
    );
  }
}
