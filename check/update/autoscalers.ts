/** Finds what defeats an autoscaler: a deployment that resets its replicas, and a second one for the same pods. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { matchesLabels, selectorFromLabelSelector } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { SourceManifest } from '../../story/application/learn/sources.ts';
import { autoscalerSpecOf, type DeployedWorkload, ownSelectorOf } from '../../story/application/play/workloads.ts';
import type { Step } from '../../story/format/step.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { WiringMistake } from '../mistakes/mistake.ts';
import { replacementMs } from '../scenarios/scenario.ts';
import { BrokenRun, hasOnlyTimedOut, type ScenarioPlayer } from '../scenarios/scenario-player.ts';
import { type Deployer, settingsFor } from '../setup/deployer.ts';
import { TestBed } from '../setup/test-bed.ts';
import { stuckIndexOf } from './deployment-steps.ts';
import type { Harm } from './harm.ts';
import { idOf } from './release.ts';

const isScaled = ({ autoscaler, scaledObject }: DeployedWorkload) => (autoscaler ?? scaledObject) !== undefined;

/** Runs the autoscaled workloads of a test bed, each without the rest of the application. All methods throw BrokenRun. */
export class AutoscalerCheck {
  readonly #bed: TestBed;
  readonly #deployer: Deployer;
  readonly #player: ScenarioPlayer;
  readonly #seed: number;

  constructor(bed: TestBed, deployer: Deployer, player: ScenarioPlayer, seed: number) {
    this.#bed = bed;
    this.#deployer = deployer;
    this.#player = player;
    this.#seed = seed;
  }

  /** Returns what is wrong whatever a change does. */
  async findMistakes(): Promise<WiringMistake[]> {
    const scaled = this.#bed.workloads.filter(isScaled);
    return (await Promise.all(scaled.flatMap((one) => [this.#findRival(one), this.#findReset(one)]))).flat();
  }

  /** Returns the harms of lowering or removing replicas, and a warning where the autoscaler is new. */
  async findHarmsOf(head: TestBed): Promise<{ harms: Harm[]; warnings: string[] }> {
    const harms: Harm[] = [];
    const warnings: string[] = [];
    for (const workload of head.workloads.filter(isScaled)) {
      const { name } = workload;
      const subject = workload.manifest;
      const former = this.#bed.workloads.find(({ manifest }) => idOf(manifest) === idOf(subject));
      const before = former && this.#appliedReplicas(former);
      const after = this.#appliedReplicas(workload);
      if (former === undefined || before === undefined || this.#isLeftAlone(workload)) continue;
      if (!isScaled(former)) {
        if (after === undefined && before > 1)
          warnings.push(`Removing replicas scales ${name} from ${before} pods to 1, until its new autoscaler reacts.`);
        continue;
      }
      // With server-side apply, an autoscaler that has changed the field owns it.
      if (after === undefined ? this.#deployer.isServerSide : after >= before) continue;
      const reset = await this.#reset(former, after, 'This update');
      if (reset) harms.push({ ...reset, subject, field: 'spec.replicas' });
    }
    return { harms, warnings };
  }

  #isLeftAlone({ manifest, object }: DeployedWorkload): boolean {
    const { onlyCreates, ignoredReplicas = [] } = settingsFor(this.#deployer, manifest.object);
    const isIgnored = ignoredReplicas.some((rule) =>
      (['kind', 'name'] as const).every((field) => [undefined, '*', object[field]].includes(rule[field] as string)),
    );
    // The replicas in a dump are those that the autoscaler has set.
    return isIgnored || onlyCreates === true || (manifest as SourceManifest).isDumped === true;
  }

  #appliedReplicas({ manifest: { object } }: DeployedWorkload): number | undefined {
    const written = valueAt(object, 'spec.replicas') as number | undefined;
    return written ?? (settingsFor(this.#deployer, object).replaces ? 1 : undefined);
  }

  async #findReset(workload: DeployedWorkload): Promise<WiringMistake[]> {
    const replicas = this.#appliedReplicas(workload);
    if (replicas === undefined || this.#isLeftAlone(workload)) return [];
    const reset = await this.#reset(workload, replicas, 'Each deployment');
    if (reset === undefined) return [];
    // Nothing in the files says that kubectl applies them. A pipeline may only set the image.
    const caveat = this.#deployer.tool === 'kubectl apply' && { question: 'Do you deploy by applying these files?' };
    const position = workload.manifest.locate('spec.replicas');
    return [{ ...reset, ...caveat, scenario: 'scaling', identity: { kind: 'reset-replicas' }, workload, position }];
  }

  /** Applies `replicas` after the autoscaler has added pods. Describes the loss, if there is one. */
  async #reset(workload: DeployedWorkload, replicas: number | undefined, what: string) {
    const { name, autoscaler, manifest } = workload;
    const { tool } = this.#deployer;
    const id = idOf(manifest);
    const left = replicas ?? 1;
    const most =
      (autoscaler && autoscalerSpecOf(autoscaler).maxReplicas) ?? workload.scaledObject?.maxReplicaCount ?? 100;
    const busy = Math.min(most, Math.max(left, workload.replicas ?? 1) + 3);
    if (replicas !== undefined && this.#deployer.stopsAtConflicts) return this.#conflict(workload, most, what);
    if (busy <= left) return undefined;
    const bed = this.#bedOf([workload]);
    const { object } = bed.objects.find((one) => idOf(one) === id) ?? manifest;
    const headline = `${what} scales ${name} down to ${left}, whatever its autoscaler has set.`;
    const story = await this.#failingStory(bed, headline, [
      { after: '30s', say: 'The autoscaler has added pods.', scale: { [id]: busy } },
      {
        after: '40s',
        say: `${tool} applies ${name}.`,
        apply: [withField(object, ['spec', 'replicas'], replicas ?? null)],
      },
      { after: formatMs(replacementMs(bed, workload)), when: { pods: { count: busy } }, within: '1s' },
    ]);
    if (story === undefined) return undefined;
    const cause = replicas === undefined ? 'removes the field replicas, whose default is 1' : 'sets replicas each time';
    return {
      headline,
      story,
      explanation: `${tool} ${cause}. That stopped ${busy - left} of ${busy} pods, which are missing until the autoscaler reacts.`,
      advice: this.#adviceOnReset(workload, replicas),
    };
  }

  /** Server-side apply refuses a field that the autoscaler has changed, and so has come to own. */
  #conflict(workload: DeployedWorkload, most: number, what: string) {
    const { name, autoscaler, manifest } = workload;
    const least = autoscaler && (autoscalerSpecOf(autoscaler).minReplicas ?? 1);
    if (least === most && valueAt(manifest.object, 'spec.replicas') === most) return undefined;
    return {
      headline: `${what} fails once the autoscaler has scaled ${name}.`,
      explanation: `Helm 4 applies replicas on the server, which refuses that as a conflict with the autoscaler. With --force-conflicts, Helm overwrites what the autoscaler has set.`,
      advice: 'Leave replicas to the autoscaler, and remove the field.',
    };
  }

  #adviceOnReset({ manifest }: DeployedWorkload, replicas: number | undefined): string {
    if (replicas === undefined)
      return 'This happens only once: deploy at a quiet time. With kubectl, first remove the field with kubectl apply edit-last-applied.';
    if (settingsFor(this.#deployer, manifest.object).replaces)
      return `Let ${this.#deployer.tool} patch this object instead of replacing it, and leave replicas to the autoscaler.`;
    return 'Leave replicas to the autoscaler. Remove the field at a quiet time, since that can scale to 1 once.';
  }

  /** An autoscaler counts all pods that its workload's selector matches, including those of other workloads. */
  async #findRival(workload: DeployedWorkload): Promise<WiringMistake[]> {
    const { name, object, autoscaler, manifest } = workload;
    const selector = selectorFromLabelSelector(ownSelectorOf(workload));
    const rival = this.#bed.workloads.find(
      (one) =>
        one.autoscaler !== undefined &&
        one.autoscaler !== autoscaler &&
        one.object.namespace === object.namespace &&
        matchesLabels(selector, one.pod.metadata.labels),
    );
    if (autoscaler === undefined || rival?.autoscaler === undefined) return [];
    const headline = `The autoscalers of ${name} and ${rival.name} never scale.`;
    const story = await this.#failingStory(this.#bedOf([workload, rival]), headline, [
      { after: '30s', apply: [autoscaler.object, rival.autoscaler.object] },
      { after: '1m', when: { event: { reason: 'AmbiguousSelector', count: 0 } }, within: '1s' },
    ]);
    if (story === undefined) return [];
    return [
      {
        scenario: 'scaling',
        identity: { kind: 'rival-autoscaler', names: [rival.name] },
        workload,
        headline,
        story,
        position: manifest.locate('spec.selector'),
        explanation: `The selector of ${name} also matches the pods of ${rival.name}, so both stop with AmbiguousSelector.`,
        advice:
          'Give each workload a label of its own in its selector. A selector is immutable, so that needs a new name.',
      },
    ];
  }

  #bedOf(subjects: readonly DeployedWorkload[]): TestBed {
    const { checked } = this.#bed;
    const workloads = checked.application.workloads.filter(({ name }) => subjects.some((one) => one.name === name));
    return new TestBed({ ...checked, flows: [], application: { ...checked.application, workloads } }, 'kind');
  }

  /** Returns the text of a story if its last step fails. */
  async #failingStory(bed: TestBed, about: string, story: readonly Step[]): Promise<string | undefined> {
    const plot = { name: `the autoscaling of ${bed.workloads[0]?.name}`, traffic: [], story };
    const trial = await this.#player.play(bed.jobOf(plot, false), this.#seed);
    if (!hasOnlyTimedOut(trial)) throw new BrokenRun({ bed, plot }, trial);
    return stuckIndexOf(trial) === story.length - 1 ? bed.write({ ...plot, about }, this.#seed) : undefined;
  }
}
