/** Finds the Services and disruption budgets that also select pods which they are not meant for. */

import { listeningPorts } from '../../actors/node/pod/container-worker/config/listening-ports.ts';
import { valueAt } from '../../cluster/manifests/field-path.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { templateOf } from '../../cluster/manifests/pod-templates.ts';
import { withoutVersion } from '../../protocol/image-reference.ts';
import type { Pod, PodDisruptionBudget, Service } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { Application } from '../../story/application/application.ts';
import { type DeployedWorkload, targetPortOf } from '../../story/application/play/workloads.ts';
import { setField, setInWorkload } from '../../story/application/remedies/changes.ts';
import { formatLabels, type MistakeFinder, type WiringMistake, type WrittenApplication } from './mistake.ts';

/** What follows the name of a workload in those of its variants. */
const variantSuffix = /^-(canary|stable|primary|preview|blue|green|spot|next|old|new|v\d+)$/;

const programOf = ({ main: { image = '', command, args } }: DeployedWorkload) =>
  JSON.stringify([withoutVersion(image), command, args]);

/** Returns whether a workload is another version of the same program, which shares a Service on purpose. */
function isVariantOf(workload: DeployedWorkload, other: DeployedWorkload): boolean {
  const { name } = workload.object;
  const isNamedSo = other.object.name.startsWith(name) && variantSuffix.test(other.object.name.slice(name.length));
  return isNamedSo && programOf(other) === programOf(workload);
}

const labelled = (workload: DeployedWorkload, label: string) =>
  setInWorkload(workload, 'a label', [...workload.podPath.slice(0, -1), 'metadata', 'labels', label], 'true');

function hasOwnService({ services, object }: DeployedWorkload): boolean {
  return services.some((service) => service.object.metadata.name === object.name);
}

function listens(pod: Pod, port: number | undefined): boolean {
  return pod.spec.containers.some((one) =>
    listeningPorts(pod, one).some(({ containerPort }) => containerPort === port),
  );
}

/** Finds a Service of a workload whose requests also go to pods that do not listen, or that are another server. */
export const findWideService: MistakeFinder = (workload, written) =>
  workload.services.flatMap((manifest) => {
    const service = manifest.object as Service;
    const { name, namespace } = service.metadata;
    const known = written.application.services.find(
      ({ object }) => object.name === name && object.namespace === namespace,
    );
    const flow = written.flows.find((one) => one.service === known?.name);
    if (flow === undefined || known?.meantBy !== undefined) return [];
    const { port } = flow.call ?? flow.entry;
    const portOf = (pod: Pod) => targetPortOf(service, port, pod);
    const behind = written.workloads.filter((one) => flow.workloads.includes(one.name) && one.replicas !== 0);
    const servers = behind.filter(({ pod }) => listens(pod, portOf(pod)));
    // The Services web and web-internal are both named after the workload web.
    const [namesake] = servers
      .filter(({ object }) => `${name}-`.startsWith(`${object.name}-`))
      .sort((a, b) => b.object.name.length - a.object.name.length);
    if ((namesake ?? servers[0]) !== workload) return [];
    const others = behind.filter((one) => one !== workload);
    const deaf = others.filter(
      (one) => !servers.includes(one) && (one.main.ports !== undefined || programOf(one) !== programOf(workload)),
    );
    const foreign = others.filter((one) => namesake !== undefined && hasOwnService(one) && !isVariantOf(workload, one));
    const tasks = tasksSelectedBy(service, written).filter(({ pod }) => portOf(pod) && !listens(pod, portOf(pod)));
    const failing = [...deaf, ...tasks];
    const names = listWords(
      (failing.length > 0 ? failing : foreign).map((one) => one.name),
      4,
    );
    if (failing.length + foreign.length === 0) return [];
    const target = portOf(workload.pod) ?? port;
    // A workload may listen on a port that it does not declare. A Job is no server.
    const isSure = tasks.length > 0;
    const label = `serves/${name}`;
    return {
      identity: {
        kind: 'wide-service',
        facts: tasks.map(() => 'a Job'),
        names: [flow.service, ...new Set([...deaf, ...foreign].map((one) => one.name))],
      },
      headline: `The Service ${flow.service} also selects the pods of ${names}, so some of its requests ${failing.length === 0 ? 'reach the wrong server' : deaf.length > 0 ? 'fail' : 'fail while those run'}.`,
      explanation: `They have ${formatLabels(service.spec.selector)} too, ${failing.length > 0 ? `but do not declare port ${target}` : 'although they have a Service of their own'}.`,
      advice: `Add a label that only the pods of ${workload.name} have to its selector. If the label is new, deploy it to the pods first.`,
      ...(!isSure && { question: `Is ${names} meant to answer requests to ${flow.service}?` }),
      restsOn: { ports: true },
      position: manifest.locate('spec.selector'),
      strangers: { service: flow.service, workloads: deaf.map((one) => one.name) },
      ...(deaf.length > 0 && {
        repairs: [
          setField(manifest, 'a selector', ['spec', 'selector', label], 'true'),
          ...behind.filter((one) => !deaf.includes(one)).map((one) => labelled(one, label)),
        ],
      }),
    };
  });

/** Finds pods with several budgets. The runs keep the one that covers the fewest workloads. */
export const findOverlappingBudgets: MistakeFinder = (workload, { workloads }) => {
  const { name, budgets, object } = workload;
  const widthOf = (budget: Manifest) => workloads.filter((one) => one.budgets.includes(budget)).length;
  const surplus = budgets.toSorted((a, b) => widthOf(a) - widthOf(b)).slice(1);
  const widest = surplus.at(-1);
  // A drain does not evict the pods of a DaemonSet.
  if (widest === undefined || object.kind === 'DaemonSet') return [];
  const namesOf = (some: readonly Manifest[]) => listWords(some.map((one) => one.object.metadata.name));
  return [
    {
      scenario: 'budget',
      identity: { kind: 'overlapping-budgets' },
      headline: `No node of ${name} can be drained: the disruption budgets ${namesOf(budgets)} overlap on its pods.`,
      explanation: 'The API server refuses to evict a pod that more than one budget selects.',
      advice:
        widthOf(widest) > 1
          ? `Narrow the selector of ${namesOf(surplus)}, so that it leaves these pods out.`
          : 'Keep only one of these budgets.',
      restsOn: { names: budgets.map((one) => JSON.stringify(valueAt(one.object, 'spec.selector'))) },
      position: widest.locate('spec.selector'),
      repairs: surplus.flatMap((budget) => {
        const { metadata, spec } = budget.object as PodDisruptionBudget;
        const key = `${metadata.name}/excluded`;
        const expressions = [...(spec?.selector?.matchExpressions ?? []), { key, operator: 'DoesNotExist' }];
        return [
          setField(budget, 'a selector', ['spec', 'selector', 'matchExpressions'], expressions),
          labelled(workload, key),
        ];
      }),
    },
  ];
};

/** The pod of a Job is ready while it runs, unless a probe says otherwise. */
function tasksSelectedBy({ metadata, spec }: Service, { manifests, release }: WrittenApplication) {
  return [...manifests, ...(release?.hooks ?? [])].flatMap(({ object }) => {
    const pod = { metadata: {}, ...templateOf(object) } as Pod;
    const isSelected =
      /^(Cron)?Job$/.test(object.kind) &&
      object.metadata.namespace === metadata.namespace &&
      // No client is there yet.
      object.metadata.annotations?.['helm.sh/hook'] !== 'pre-install' &&
      Object.entries(spec.selector ?? {}).every(([key, value]) => pod.metadata.labels?.[key] === value) &&
      pod.spec?.containers.every(({ readinessProbe }) => readinessProbe === undefined);
    return isSelected ? { name: `the ${object.kind} ${object.metadata.name}`, pod } : [];
  });
}

/** Returns an application whose Services no longer have the workloads that they select by mistake. */
export function withoutStrangers(application: Application, mistakes: readonly WiringMistake[]): Application {
  const services = application.services.map((service) => {
    const wrong = mistakes.flatMap(({ strangers }) => (strangers?.service === service.name ? strangers.workloads : []));
    return { ...service, workloads: service.workloads.filter((name) => !wrong.includes(name)) };
  });
  return { ...application, services };
}
