/** The objects of a release as a simulated cluster gets them. Unlike those of a test bed, they keep all that pods wait for. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { withField } from '../../cluster/manifests/field-values.ts';
import { hookEventsOf, listIn } from '../../cluster/manifests/helm-release.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { changeTemplate, templateOf } from '../../cluster/manifests/pod-templates.ts';
import { deepEqual } from '../../protocol/deep-equal.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { replacementMs } from '../scenarios/scenario.ts';
import { withoutValues } from '../setup/played-objects.ts';
import type { TestBed } from '../setup/test-bed.ts';
import { findNewNeeds } from './new-needs.ts';
import { dataKeysOf, idOf, isTask, needsOf, type Release } from './release.ts';
import { isProvider, standInFor } from './secret-providers.ts';

const isConfiguration = ({ object }: Pick<Manifest, 'object'>) => /^(ConfigMap|Secret)$/.test(object.kind);

/** Returns whether a change replaces the pods of a workload that both releases have. */
export function isRolled(id: string, from: Release, to: Release): boolean {
  const before = from.objects.get(id);
  const after = to.objects.get(id);
  if (before === undefined || after === undefined) return false;
  const annotations = { ...after.object.metadata.annotations, ...templateOf(after.object)?.metadata?.annotations };
  const isReloaded =
    Object.keys(annotations).some((key) => /^((configmap|secret)\.)?reloader\.stakater\.com\//.test(key)) &&
    needsOf(after)
      .map(idOf)
      .some((one) => !deepEqual(from.objects.get(one)?.object, to.objects.get(one)?.object));
  return isReloaded || !deepEqual(templateOf(before.object), templateOf(after.object));
}

/** A release on a test bed. */
export class SimulatedRelease {
  readonly release: Release;
  readonly bed: TestBed;
  readonly #before: SimulatedRelease | undefined;
  readonly #ofBed: ReadonlyMap<string, Manifest>;
  readonly #written: ReadonlyMap<string, Manifest>;
  readonly #needed: ReadonlySet<string>;
  /** What the files should have, and do not. It gets no placeholder. */
  readonly missing: ReadonlySet<string>;

  constructor(release: Release, bed: TestBed, before?: SimulatedRelease) {
    this.release = release;
    this.bed = bed;
    this.#before = before;
    const all = [...release.hooks, ...release.objects.values()];
    this.#ofBed = new Map(bed.objects.map((one) => [idOf(one), one]));
    this.#written = new Map(all.map((one) => [idOf(one), one]));
    this.#needed = new Set(all.flatMap(needsOf).map(idOf));
    this.missing = new Set(
      before &&
        findNewNeeds(before.release, release)
          .filter(({ isMissing }) => isMissing)
          .map(idOf),
    );
  }

  /** The objects that the files do not have: placeholders, and those of the test bed itself. And all Namespaces. */
  get surroundings(): Manifest[] {
    return this.bed.objects.filter((one) => one.object.kind === 'Namespace' || !this.#isWritten(idOf(one)));
  }

  /** Returns the simulated form of an object; undefined if it is left out. */
  objectOf(written: Manifest): KubernetesObject | undefined {
    const id = idOf(written);
    const { object } = this.#ofBed.get(id) ?? {};
    if (isTask(written)) return this.#taskOf(written);
    if (isProvider(written)) return standInFor(written).object;
    if (isConfiguration(written))
      return object && this.#written.get(id) === written ? object : withoutValues(written.object, '');
    const former = this.#before?.release.objects.get(id);
    const live = former && this.#before?.objectOf(former);
    if (written.object.kind === 'PersistentVolumeClaim') return live ?? object;
    if (object === undefined || templateOf(object) === undefined) return object;
    // Only the team's template decides whether the pods are replaced.
    if (live && this.#before && !isRolled(id, this.#before.release, this.release))
      return changeTemplate(object, () => templateOf(live) ?? {});
    const waiting = changeTemplate(object, ({ spec }) => ({
      spec: withField(
        spec,
        ['containers', 0, 'env'],
        [...(spec.containers[0]?.env ?? []), ...this.#references(written).env],
      ),
    }));
    return changeTemplate(waiting, ({ metadata = {}, spec }) => ({
      metadata: withField(metadata, ['annotations', 'troupe/commit'], this.#before ? 'head' : 'base'),
      spec: withField(spec, ['containers', 0, 'envFrom'], this.#references(written).envFrom),
    }));
  }

  /** Returns more ms than an object needs to get ready; undefined if nobody can wait for that. */
  patienceMs(written: Manifest): number | undefined {
    if (isTask(written)) return 60_000;
    const workload = this.bed.workloads.find(({ manifest }) => idOf(manifest) === idOf(written));
    const at = (path: string) => valueAt(written.object, `spec.${path}`);
    if (
      !workload ||
      at('paused') ||
      at('updateStrategy.type') === 'OnDelete' ||
      at('updateStrategy.rollingUpdate.partition')
    )
      return undefined;
    const former = this.#before?.bed.workloads.find(({ name }) => name === workload.name) ?? workload;
    const pods = Math.max(former.replicas ?? 0, workload.replicas ?? this.bed.checked.cluster.nodes);
    return Math.max(replacementMs(this.bed, workload), replacementMs(this.bed, former)) * (pods + 1);
  }

  #isWritten(id: string): boolean {
    return this.#written.has(id) || this.missing.has(id) || this.#before?.release.objects.has(id) === true;
  }

  /** What the base needed and did not have in its files is in the cluster anyway. */
  #needsOf(written: Manifest) {
    const before = this.#before;
    const isOutside = (id: string) => before !== undefined && !before.#written.has(id) && before.#needed.has(id);
    return needsOf(written).filter((one) => this.#isWritten(idOf(one)) && !isOutside(idOf(one)));
  }

  #references(written: Manifest) {
    const needs = this.#needsOf(written).map(standInFor).filter(isConfiguration);
    const prefixOf = ({ kind }: KubernetesObject) => (kind === 'Secret' ? 'secret' : 'configMap');
    const keys = needs.flatMap((need) =>
      dataKeysOf(need)
        .filter((key) => dataKeysOf(this.#written.get(idOf(need))).includes(key))
        .map((key) => ({ [`${prefixOf(need.object)}KeyRef`]: { name: need.object.metadata.name, key } })),
    );
    return {
      envFrom: needs.map(({ object }) => ({ [`${prefixOf(object)}Ref`]: { name: object.metadata.name } })),
      env: keys.map((valueFrom, i) => ({ name: `KEY_${i}`, valueFrom })),
    };
  }

  /** A task succeeds once it has started. It mounts no claim that is in use, since luck would decide about its node. */
  #taskOf(written: Manifest): KubernetesObject {
    const { name, namespace } = written.object.metadata;
    const pod = templateOf(written.object)?.spec;
    const { resources, securityContext } = pod?.containers[0] ?? {};
    const needs = this.#needsOf(written);
    const events = [...hookEventsOf(written.object), ...listIn(written.object, 'argocd.argoproj.io/hook')];
    const isEarly = events.some((event) => ['pre-install', 'pre-upgrade', 'presync'].includes(event));
    const claims = needs.filter(
      (one) =>
        isEarly &&
        one.object.kind === 'PersistentVolumeClaim' &&
        this.release.objects.has(idOf(one)) &&
        !this.release.neighbours.has(this.#written.get(idOf(one)) as Manifest) &&
        !this.#before?.release.objects.has(idOf(one)),
    );
    const spec = {
      restartPolicy: 'Never',
      securityContext: pod?.securityContext,
      serviceAccountName: needs.find(({ object }) => object.kind === 'ServiceAccount')?.object.metadata.name,
      containers: [
        { name: 'task', image: 'busybox', command: ['true'], resources, securityContext, ...this.#references(written) },
      ],
      volumes: claims.map(({ object }, i) => ({
        name: `claim-${i}`,
        persistentVolumeClaim: { claimName: object.metadata.name },
      })),
    };
    return JSON.parse(
      JSON.stringify({
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name, namespace },
        spec: { template: { spec } },
      }),
    );
  }
}
