/** The mistakes that keep pods from starting: keys, ports of probes, and disks that several pods need. */

import { type FieldPath, fieldAt } from '../../cluster/manifests/field-values.ts';
import type { Manifest } from '../../cluster/manifests/manifests.ts';
import { listWords } from '../../protocol/text/lists.ts';
import { contestedDisksOf, isSurelyAttached, rivalsFor } from '../../story/application/play/disks.ts';
import { objectNameOf } from '../../story/application/play/workloads.ts';
import { fieldOf, setInWorkload } from '../../story/application/remedies/changes.ts';
import { adviceOnSharing } from '../fixes/choice-questions.ts';
import { servedPortOf } from '../setup/played-objects.ts';
import type { MistakeFinder } from './mistake.ts';

/** A reference to keys of a ConfigMap or Secret. */
interface KeyReference {
  readonly name?: string;
  readonly secretName?: string;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

const referenceKinds = new Map([
  ['configMapKeyRef', 'ConfigMap'],
  ['configMap', 'ConfigMap'],
  ['secretKeyRef', 'Secret'],
  ['secret', 'Secret'],
]);

function referencesIn(value: unknown, path: FieldPath): { kind: string; reference: KeyReference; path: FieldPath }[] {
  if (typeof value !== 'object' || value === null) return [];
  const kind = referenceKinds.get(String(path.at(-1)));
  if (kind !== undefined) return [{ kind, reference: value, path }];
  return Object.entries(value).flatMap(([step, inner]) =>
    referencesIn(inner, [...path, Array.isArray(value) ? Number(step) : step]),
  );
}

/** The annotations with which well-known controllers are asked to fill a ConfigMap or Secret. */
const fillingAnnotations = [
  'replicator.v1.mittwald.de/replicate-from',
  'reflector.v1.k8s.emberstack.com/reflects',
  'secret-generator.v1.mittwald.de/autogenerate',
  'secret-generator.v1.mittwald.de/type',
  'sealedsecrets.bitnami.com/managed',
  'sealedsecrets.bitnami.com/patch',
  'service.beta.openshift.io/inject-cabundle',
  'kubernetes.io/service-account.name',
];

const annotationsOf = ({ object }: Manifest) => Object.keys(object.metadata.annotations ?? {});

/** Returns the keys of a ConfigMap or Secret; none if a controller is known to fill it. */
function keysOf(holder: Manifest): string[] {
  if (annotationsOf(holder).some((key) => fillingAnnotations.includes(key))) return [];
  return ['data', 'stringData', 'binaryData'].flatMap((field) => Object.keys(fieldAt(holder.object, [field]) ?? {}));
}

/** Returns whether an annotation sounds like that of a controller that adds keys. */
function mayBeFilled(holder: Manifest): boolean {
  return annotationsOf(holder).some((key) => /replicat|reflect|generat|inject/.test(key));
}

/** Finds the keys that pods need, and that a ConfigMap or Secret of the files lacks. */
export const findMissingKeys: MistakeFinder = (workload, { manifests }) => {
  const { name, pod, podPath, object, manifest } = workload;
  const mounts = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].flatMap((one) => one.volumeMounts ?? []);
  return referencesIn(pod.spec, []).flatMap(({ kind, reference, path }) => {
    const { key, items = [], optional } = reference;
    const holderName = reference.name ?? reference.secretName;
    const holder = manifests.find(
      (one) =>
        one.kind.kind === kind &&
        one.object.metadata.name === holderName &&
        objectNameOf(one).namespace === object.namespace,
    );
    // The kubelet skips a volume that no container mounts.
    const volume = path[0] === 'volumes' ? pod.spec.volumes?.[Number(path[1])] : undefined;
    if (holder === undefined || optional || (volume && !mounts.some((one) => one.name === volume.name))) return [];
    const keys = keysOf(holder);
    const missing = [key ?? [], items.map((item) => item.key)].flat().filter((one) => !keys.includes(one));
    if (keys.length === 0 || missing.length === 0) return [];
    return {
      identity: { kind: 'missing-key', facts: [kind, ...missing] },
      headline: `No pod of ${name} starts: the ${kind} ${holderName} has no key ${listWords(missing, 4)}.`,
      explanation: `It has ${listWords(keys, 6)}.`,
      advice: 'Add the key, correct its name, or mark the reference as optional.',
      ...(mayBeFilled(holder) && { question: `Does a controller add keys to ${holderName}?` }),
      restsOn: { names: missing },
      position: manifest.locate(fieldOf([...podPath, ...path])),
      repairs: [setInWorkload(workload, 'a key', [...podPath, ...path, 'optional'], true)],
    };
  });
};

/** Finds a probe whose port has a name that its container does not declare. */
export const findUnnamedProbePort: MistakeFinder = (workload) =>
  workload.pod.spec.containers.flatMap((container, index) =>
    (['startupProbe', 'readinessProbe'] as const).flatMap((probe) => {
      const handler = container[probe]?.httpGet === undefined ? 'tcpSocket' : 'httpGet';
      const { port } = container[probe]?.[handler] ?? {};
      if (typeof port !== 'string' || /^\d+$/.test(port) || container.ports?.some(({ name }) => name === port))
        return [];
      const path = [...workload.podPath, 'containers', index, probe];
      const served = container === workload.main ? servedPortOf(workload) : undefined;
      return {
        identity: { kind: 'probe-port-name', facts: [probe, port] },
        headline: `No pod of ${workload.name} gets ready: its ${probe} uses the port ${port}.`,
        explanation: `The container ${container.name} has no port with that name.`,
        advice: 'Give its port that name, or correct the probe.',
        position: workload.manifest.locate(fieldOf(path)),
        repairs: [
          served === undefined
            ? setInWorkload(workload, 'a port', path, null)
            : setInWorkload(workload, 'a port', [...path, handler, 'port'], served),
        ],
      };
    }),
  );

/** Finds a claim that only one node can mount, and that pods on several nodes need. The runs let them all mount it. */
export const findContestedDisk: MistakeFinder = (workload, { manifests, workloads, flows }) =>
  contestedDisksOf(workload, workloads, manifests).flatMap((claim) => {
    const rivals = rivalsFor(claim, workloads);
    const first = rivals.find(({ name }) => flows.some((flow) => flow.workloads.includes(name))) ?? rivals[0];
    if (first !== workload) return [];
    const who = rivals.length > 1 ? listWords(rivals.map(({ name }) => name)) : `The pods of ${workload.name}`;
    const { name } = claim.object.metadata;
    return {
      identity: { kind: 'contested-claim', names: rivals.map((one) => one.name) },
      headline: `${who} share the claim ${name}, which only one node can mount.`,
      explanation:
        'Nothing keeps them on one node. A pod that lands on another never starts, so rollouts and drains hang.',
      advice: `Keep the pods on one node with a required pod affinity, or ${adviceOnSharing(rivals)}`,
      ...(!isSurelyAttached(claim) && { question: `Is ${name} a disk that gets attached to a node?` }),
      position: claim.locate('spec.accessModes'),
    };
  });
