/** Prepares the manifests of an operator, so that they start its Go program in their own pods. */

import { findDescription } from '../../../actors/outside/registry/catalogue.ts';
import { hookEventsOf } from '../../../cluster/manifests/helm-release.ts';
import { findKind } from '../../../protocol/kubernetes/resources.ts';
import { titleOf } from '../../../protocol/model-scope.ts';
import type { Container, KubernetesObject, Pod } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { type AddonModule, languageDefaults } from '../../../runtimes/modules/addon-module.ts';
import { describeOmissions, list } from '../../../story/assumptions/wording.ts';
import type { ObjectName } from '../../../story/value-formats.ts';
import type { ControllerCommand } from '../controller-command.ts';
import { controllerAnnotation } from '../observed-objects.ts';
import { type AppliedObject, appliedObjects, type OwnManifests, type Workload } from '../workload.ts';
import { isOfCertManager, missingSecrets, webhookServersOf, withAuthority } from './webhook-secrets.ts';

/** How an operator is started. It is plain data. */
export interface Installation {
  /** What is applied to start it, in order. */
  readonly objects: readonly AppliedObject[];
  /** The Deployment or StatefulSet of the controller, and its container. */
  readonly owner: ObjectName;
  readonly replicas: number;
  readonly container: string;
}

/** An installation, the workload with what it needs, and what the run has to say about both. */
interface PreparedOperator {
  readonly installation: Installation;
  readonly workload: Workload;
  readonly notes: readonly string[];
}

type PodOwner = KubernetesObject & { readonly spec: { readonly replicas?: number; readonly template: Pod } };

/** A container that may be the controller's. */
interface Candidate {
  readonly write: AppliedObject;
  readonly container: Container;
}

/** `module` is the program as the test runs it. @throws InputError if it is unclear which container that is */
export function prepareOperator(
  { args, env }: ControllerCommand,
  module: AddonModule,
  workload: Workload,
  manifests: OwnManifests,
): PreparedOperator {
  const tasks = manifests.objects.filter(isHookTask);
  const written = manifests.objects.filter((write) => !tasks.includes(write));
  const candidates = written.flatMap(candidatesOf);
  const { write, container } = chooseContainer(candidates, module, workload, manifests.paths);
  const { spec } = write.object as PodOwner;
  const all = [...appliedObjects(workload), ...written].map(({ object }) => object);
  const secrets = missingSecrets([...all, ...manifests.leftOut], spec.template, write.namespace).map(applyOf);
  const trusting = <Write extends Workload['first'][number]>(one: Write): Write =>
    secrets.length > 0 && 'object' in one ? { ...one, object: withAuthority(one.object) } : one;
  const own = written.map((one) => {
    if (one === write) return { ...one, object: asController(one.object as PodOwner, container, args, env) };
    // Its status counts the controller's pods, to which some plans add one.
    return one.kind.kind === 'PodDisruptionBudget' ? { ...one, object: marked(one.object) } : trusting(one);
  });
  // Nothing answers them yet, so they would reject the rest.
  const [webhooks, others] = [true, false].map((is) =>
    own.filter(({ object }) => webhookServersOf(object).length > 0 === is),
  ) as [AppliedObject[], AppliedObject[]];
  const { cluster } = workload;
  const { image = '' } = container;
  const [name = ''] = module.names;
  const described = findDescription(cluster.images, image);
  const running = {
    ...described,
    image,
    workload: { ...languageDefaults.go, ...described?.workload, go: name, program: name },
  };
  const skipped = manifests.leftOut.filter((object) => !isOfCertManager(object));
  const leftOut = skipped.map((object) => ({ name: 'left-out', subject: titleOf(object) }) as const);
  const titlesOf = (some: readonly AppliedObject[]) => list(some.map(({ object }) => titleOf(object)));
  return {
    installation: {
      objects: [...secrets, ...others, ...webhooks],
      owner: { kind: write.kind, namespace: write.namespace, name: write.name },
      replicas: spec.replicas ?? 1,
      container: container.name,
    },
    workload: {
      ...workload,
      cluster: { ...cluster, images: [running, ...cluster.images] },
      first: [...missingNamespaces([...written, ...secrets], all), ...workload.first.map(trusting)],
    },
    notes: [
      ...(candidates.length > 1 ? [`the controller is ${describeCandidate({ write, container })}`] : []),
      ...(secrets.length > 0
        ? [`nothing issues or renews certificates: Troupe has made ${titlesOf(secrets)}, and the webhooks' CA`]
        : []),
      ...(tasks.length > 0 ? [`Helm's hooks are not run: ${titlesOf(tasks)}`] : []),
      ...(leftOut.length > 0 ? [describeOmissions('left-out', leftOut)] : []),
    ],
  };
}

function isHookTask({ object }: AppliedObject): boolean {
  return hookEventsOf(object).length > 0 && (object.kind === 'Job' || object.kind === 'Pod');
}

function candidatesOf(write: AppliedObject): Candidate[] {
  if (write.kind.group !== 'apps' || !['Deployment', 'StatefulSet'].includes(write.kind.kind)) return [];
  const { containers = [] } = (write.object as Partial<PodOwner>).spec?.template?.spec ?? {};
  return containers.map((container) => ({ write, container }));
}

/** Narrows the containers down: by the image to which the workload gives this program, and then by their names. */
function chooseContainer(
  candidates: readonly Candidate[],
  { hash }: AddonModule,
  { cluster: { images, addons = [] } }: Workload,
  paths: readonly string[],
): Candidate {
  const [program] = addons.find((module) => module.hash === hash)?.names ?? [];
  const tests: readonly ((one: Candidate) => boolean)[] = [
    ({ container: { image = '' } }) =>
      program !== undefined && findDescription(images, image)?.workload?.go === program,
    ({ container }) => !/proxy|webhook/.test(container.name),
    ({ container }) => container.name === 'manager',
    ({ container }) => /manager|operator|controller/.test(container.name),
  ];
  const left = tests.reduce((all, isLikely) => (all.some(isLikely) ? all.filter(isLikely) : all), candidates);
  const [chosen, other] = left;
  if (chosen !== undefined && other === undefined) return chosen;
  const file = `--manifests ${paths.join(', ')}`;
  if (chosen === undefined) {
    const fix = 'name the manifests that deploy it, such as config/default; for CRDs alone use --crds';
    throw new InputError([{ file, what: 'no Deployment or StatefulSet here can run the controller', fix }]);
  }
  const fix = left.every(({ container }) => container.image === chosen.container.image)
    ? 'pass the other workloads with --crds'
    : 'name its image in the workload: cluster: { images: [{ image: IMAGE, workload: { go: PACKAGE } }] }';
  throw new InputError([{ file, what: `the controller could be ${left.map(describeCandidate).join(', or ')}`, fix }]);
}

function describeCandidate({ write, container }: Candidate): string {
  return `the container ${container.name} of ${titleOf(write.object)}`;
}

/** Returns the workload of the controller, marked, and with the arguments and variables of the command line. */
function asController(
  owner: PodOwner,
  container: Container,
  args: readonly string[],
  env: ControllerCommand['env'],
): KubernetesObject {
  const added = Object.entries(env).map(([name, value]) => ({ name, value }));
  const changed = {
    ...container,
    ...(args.length > 0 && { args: [...(container.args ?? []), ...args] }),
    ...(added.length > 0 && {
      env: [...(container.env ?? []).filter(({ name }) => !Object.hasOwn(env, name)), ...added],
    }),
    // For an image that is loaded into the nodes, as with kind.
    ...(container.imagePullPolicy === 'Never' && { imagePullPolicy: 'IfNotPresent' }),
  };
  const { template } = owner.spec;
  const containers = template.spec.containers.map((one) => (one === container ? changed : one));
  const spec = { ...owner.spec, template: marked({ ...template, spec: { ...template.spec, containers } } as Pod) };
  return marked({ ...owner, spec } as KubernetesObject);
}

function marked<Object extends KubernetesObject>(object: Object): Object {
  const annotations = { ...object.metadata?.annotations, [controllerAnnotation]: 'true' };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/** Returns the namespaces that objects are in and that nothing defines, as `helm install --create-namespace` makes them. */
function missingNamespaces(writes: readonly AppliedObject[], all: readonly KubernetesObject[]): AppliedObject[] {
  const defined = all.flatMap(({ kind, metadata }) => (kind === 'Namespace' ? metadata.name : []));
  return [...new Set(writes.map(({ namespace }) => namespace))]
    .filter((name) => !['', 'default', 'kube-system', ...defined].includes(name))
    .map((name) => applyOf({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
}

/** Returns the write of an object of the core group. */
function applyOf(object: KubernetesObject): AppliedObject {
  const { name, namespace = '' } = object.metadata;
  return { verb: 'apply', object, kind: findKind('v1', object.kind ?? '') as AppliedObject['kind'], name, namespace };
}
