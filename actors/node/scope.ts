/** What the kubelet, the container runtime and the network of a node act on. */

import type { Omission } from '../../protocol/assumptions.ts';
import { programAnnotation } from '../../protocol/container-program.ts';
import { isSidecar } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { allOf, type DeclareScope, type InventoryContainer, only, wholeKinds } from '../../protocol/model-scope.ts';
import { usesMusl } from '../network/resolver/resolv-conf.ts';
import { shellImage } from '../programs/process-plan.ts';

const container = {
  ...allOf('args command env envFrom image imagePullPolicy name resizePolicy resources restartPolicy'),
  ...allOf('livenessProbe readinessProbe startupProbe restartPolicyRules stdin stdinOnce tty'),
  lifecycle: allOf('postStart preStop'),
  ports: allOf('containerPort hostPort name protocol'),
  ...allOf('terminationMessagePath terminationMessagePolicy'),
  // `findReadOnlyMounts` has the exception.
  volumeMounts: { ...allOf('mountPath name readOnly subPath'), mountPropagation: only('None') },
};

const defaultMode = only(0o644);
const files = { items: allOf('key path'), defaultMode };

const podSpec = {
  ...allOf('activeDeadlineSeconds dnsConfig dnsPolicy enableServiceLinks hostAliases hostNetwork hostname'),
  ...allOf('hostnameOverride os resources restartPolicy setHostnameAsFQDN subdomain terminationGracePeriodSeconds'),
  containers: container,
  initContainers: container,
  ephemeralContainers: container,
  hostUsers: only(true),
  volumes: {
    ...allOf('emptyDir ephemeral image name persistentVolumeClaim'),
    hostPath: { path: true, type: only('DirectoryOrCreate') },
    configMap: { ...files, ...allOf('name optional') },
    secret: { ...files, ...allOf('secretName optional') },
    downwardAPI: { items: allOf('fieldRef path resourceFieldRef'), defaultMode },
    projected: { defaultMode, sources: allOf('configMap downwardAPI secret serviceAccountToken') },
  },
} as const;

const serviceSpec = {
  ...allOf('allocateLoadBalancerNodePorts clusterIP clusterIPs ipFamilies ipFamilyPolicy ports'),
  ...allOf('publishNotReadyAddresses selector type'),
  // The defaults. Any other value needs kube-proxy.
  externalTrafficPolicy: only('Cluster'),
  internalTrafficPolicy: only('Cluster'),
  sessionAffinity: only('None'),
};

/** The scope of a node. */
export const nodeScope: DeclareScope = ({ containers }) => ({
  kinds: {
    ...wholeKinds('networkpolicies.networking.k8s.io'),
    pods: { fields: { spec: podSpec }, annotations: [programAnnotation, 'kubernetes.io/config.*'] },
    services: { fields: { spec: serviceSpec }, annotations: ['troupe/forwarded-selector'] },
  },
  omissions: containers.flatMap((one) => [...findReadOnlyMounts(one), ...findMemoryVolumes(one), ...findMusl(one)]),
});

/** Finds mounts of writable volumes that should be read-only. */
function findReadOnlyMounts({ owner, pod, container }: InventoryContainer): Omission[] {
  const isIgnored = container.volumeMounts?.some(({ name, readOnly }) => {
    const volume = pod.spec.volumes?.find((one) => one.name === name);
    return (
      readOnly && !(volume?.configMap ?? volume?.secret ?? volume?.downwardAPI ?? volume?.projected ?? volume?.image)
    );
  });
  return isIgnored ? [{ name: 'fields', subject: 'readOnly', owner }] : [];
}

/** Finds volumes in memory that a program fills beside other containers. Alone, it has the limit of its pod. */
function findMemoryVolumes({ owner, pod, container, program }: InventoryContainer): Omission[] {
  if (pod.spec.containers.length === 1 && !pod.spec.initContainers?.some(isSidecar)) return [];
  return (container.volumeMounts ?? []).flatMap(({ name, mountPath }): Omission[] => {
    if (!program.writes?.some(({ to }) => `${to}/`.startsWith(`${mountPath}/`))) return [];
    if (pod.spec.volumes?.find((one) => one.name === name)?.emptyDir?.medium !== 'Memory') return [];
    const text = `after a restart, the files in the memory volume ${name} of ${owner} count against the limit of their container, not of the pod`;
    return [{ name: 'memory', subject: owner, text }];
  });
}

/** Finds what is guessed or left out about musl's resolver, in pods whose DNS settings make it matter. */
function findMusl({ owner, pod, container, program }: InventoryContainer): Omission[] {
  const { image = '' } = container;
  if (!usesMusl(image, program)) return [];
  const { dnsPolicy, dnsConfig: { options = [], nameservers = [] } = {} } = pod.spec;
  const texts: string[] = [];
  // A Go program has a resolver of its own, even in an image of Alpine.
  if (program.resolver === undefined && !shellImage.test(image) && options.some(({ name }) => name === 'ndots'))
    texts.push(`${owner} is assumed to resolve names with musl, because of the name of its image`);
  if (nameservers.length > (dnsPolicy === 'None' ? 1 : 0))
    texts.push(`${owner} asks its DNS servers one after the other; musl asks all at once`);
  return texts.map((text) => ({ name: 'dns', subject: owner, text }));
}
