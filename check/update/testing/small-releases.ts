/** Small releases, written as edits of one Deployment web with its Service. */

import type { KubernetesObject } from '../../../protocol/objects.ts';
import { learnApplication } from '../../../story/application/learn/learn-application.ts';
import { ScenarioPlayer } from '../../scenarios/scenario-player.ts';
import { type Deployer, helmDeployer, kubectlDeployer } from '../../setup/deployer.ts';
import { type CheckedApplication, TestBed } from '../../setup/test-bed.ts';
import { PipelineGaps } from '../../sources/pipeline-gaps.ts';
import { makePlayable } from '../../sources/playable.ts';
import type { CheckInput } from '../../start/check-input.ts';
import { repairApplication } from '../../start/repaired-application.ts';
import { wellBuilt } from '../../testing/well-built-shop.ts';
import type { Refusals } from '../refusals.ts';
import { type Holder, idOf, type Release, type ReleaseInput, readRelease } from '../release.ts';
import { SimulatedRelease } from '../simulated-release.ts';
import { transitionOf } from '../transition.ts';
import { UpdatePlayer } from '../update-player.ts';
import { type Ending, playerOf } from './made-up-trials.ts';
import { withEdits } from './small-updates.ts';

/** Objects by any key, and fields by their paths, as `withEdits` takes them. */
export type Edits = Readonly<Record<string, unknown>>;

export const kubectl = kubectlDeployer;
export const helm = helmDeployer;
export const argo: Deployer = { tool: 'Argo CD', prunes: true };
export const flux: Deployer = { tool: 'Flux', prunes: true, isServerSide: true };

export const noRefusals: Refusals = { harms: [], questions: [], recreated: new Set() };

/** Returns a Deployment of one pod, and its Service. */
export function workload(name: string, calls?: string): Edits {
  return withEdits(wellBuilt(name, 1, calls), {
    [`budget/${name}`]: null,
    [`deployment/${name}.spec.template.spec.topologySpreadConstraints`]: null,
  });
}

/** Reads objects as a chart, without the YAML and the dry run that would take most of a test's time. */
function readChart(edits: Edits): ReleaseInput {
  const charts = ['all.yaml'];
  const position = { file: 'all.yaml', line: 1, column: 1 };
  const locate = () => ({ ...position, line: 2 });
  const documents = Object.values(withEdits(workload('web'), edits)).map((value) => ({ value, position, locate }));
  const { manifests, problems, nodes, ...parts } = makePlayable(documents, [], new PipelineGaps(), charts);
  if (problems.length > 0) throw new Error(problems[0]?.what);
  const { application } = learnApplication({ manifests, unplayed: parts.unplayed });
  return { manifests, application, release: { ...parts, charts, varyingNames: new Map() } };
}

const chartsByEdits = new Map<string, ReleaseInput>();

/** Returns the input of a check whose runs all pass. */
export function inputOf(edits: Edits = {}, deployer = helm): CheckInput {
  const chart = chartsByEdits.getOrInsertComputed(JSON.stringify(edits), () => readChart(edits));
  return { ...chart, deployer, cluster: { nodes: 1, zones: 1 }, triesFixes: false, play: playerOf().play };
}

/** Returns a release. */
export function releaseOf(edits: Edits = {}, deployer = helm): Release {
  return readRelease(inputOf(edits, deployer));
}

/** Returns an application that is ready after 20 seconds. */
export function checkedOf(edits: Edits = {}): CheckedApplication {
  return { ...repairApplication(inputOf(edits)).checked, readyMs: 20_000 };
}

/** Returns a release on a test bed. */
export function simulatedOf(edits: Edits = {}, before?: Edits, deployer = helm): SimulatedRelease {
  return new SimulatedRelease(
    releaseOf(edits, deployer),
    new TestBed(checkedOf(edits), 'kind'),
    before && simulatedOf(before, undefined, deployer),
  );
}

/** Returns the player of an update whose runs have a made-up ending. */
export function updateOf(base: Edits, head: Edits, ending?: Ending, deployer = helm): UpdatePlayer {
  const transition = transitionOf(checkedOf(base), checkedOf(head), []);
  const runner = new ScenarioPlayer(playerOf(ending).play, () => {});
  return new UpdatePlayer(transition, [releaseOf(base, deployer), releaseOf(head, deployer)], 'harsh', runner, 1);
}

/** Returns `deployment/web`. */
export const shortIdOf = (one: Holder) => idOf(one).replace('default/', '');

/** Returns an object or a hook by its short id. */
export function manifestIn({ objects, hooks }: Release, id = 'deployment/web') {
  const found = [...objects.values(), ...hooks].find((one) => shortIdOf(one) === id);
  if (found === undefined) throw new Error(`the release has no ${id}`);
  return found;
}

/** Returns an object, by default of the core group. */
export function objectOf(kind: string, name: string, fields: object = {}, annotations?: object): KubernetesObject {
  return {
    apiVersion: 'v1',
    kind,
    metadata: { name, ...(annotations && { annotations: { ...annotations } }) },
    ...fields,
  };
}

/** Returns a ConfigMap with the key A. */
export const configMap = (name: string, annotations?: object) =>
  objectOf('ConfigMap', name, { data: { A: '1' } }, annotations);

/** Returns a Job. */
export function job(name: string, annotations?: object, container: object = {}, pod: object = {}): KubernetesObject {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'tool:1', ...container }], ...pod };
  return objectOf('Job', name, { apiVersion: 'batch/v1', spec: { template: { spec } } }, annotations);
}

/** Returns the field with which a container reads a key of the ConfigMap a. */
export const readingKey = (key: string) => ({
  env: [{ name: 'VALUE', valueFrom: { configMapKeyRef: { name: 'a', key } } }],
});

// Annotations.
export const hookAt = (events: string) => ({ 'helm.sh/hook': events });
export const early = hookAt('pre-install,pre-upgrade');
export const transient = { ...early, 'helm.sh/hook-delete-policy': 'hook-succeeded' };
export const inWave = (wave: number | string) => ({ 'argocd.argoproj.io/sync-wave': String(wave) });
export const onlyCreated = { 'kustomize.toolkit.fluxcd.io/ssa': 'IfNotPresent' };

// Edits.
export const newImage = { 'container.image': 'example.com/web:2' };
export const newSelector = { 'pod.metadata.labels.tier': 'a', 'web.spec.selector.matchLabels.tier': 'a' };
export const narrowerService = { 'pod.metadata.labels.tier': 'a', 'service/web.spec.selector.tier': 'a' };
export const renamed = { 'web.metadata.name': 'web-2' };
export const stateful = { 'web.kind': 'StatefulSet', 'web.spec.strategy': null };
export const callingApi = { ...workload('web', 'api'), ...workload('api') };
export const needingConfig = (name: string) => ({ 'container.envFrom': [{ configMapRef: { name } }] });
export const withConfig = (name: string, annotations?: object) => ({
  config: configMap(name, annotations),
  ...needingConfig(name),
});
export const mounting = (volume: object) => ({
  'pod.spec.volumes': [{ name: 'data', ...volume }],
  'container.volumeMounts': [{ name: 'data', mountPath: '/data' }],
});
export const claimSpec = (storage = '2Gi') => ({
  accessModes: ['ReadWriteMany'],
  resources: { requests: { storage } },
});
export const withClaim = (name: string, storage?: string) => ({
  claim: objectOf('PersistentVolumeClaim', name, { spec: claimSpec(storage) }),
  ...mounting({ persistentVolumeClaim: { claimName: name } }),
});
export const needingProvider = (name: string) =>
  mounting({ csi: { driver: 'secrets-store.csi.k8s.io', volumeAttributes: { secretProviderClass: name } } });
export const withProvider = (name: string, annotations?: object) => ({
  provider: objectOf(
    'SecretProviderClass',
    name,
    { apiVersion: 'secrets-store.csi.x-k8s.io/v1', spec: { provider: 'vault' } },
    annotations,
  ),
  ...needingProvider(name),
});
export const withCertificate = (secretName: string) => ({
  certificate: objectOf('Certificate', 'site', { apiVersion: 'cert-manager.io/v1', spec: { secretName } }),
});
export const withAutoscaler = (name = 'web', maxReplicas = 10) => ({
  [`autoscaler/${name}`]: objectOf('HorizontalPodAutoscaler', name, {
    apiVersion: 'autoscaling/v2',
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas },
  }),
});
