/** What the kubelet, the container runtime and the network of a node act on. */

import type { Omission } from '../../protocol/assumptions.ts';
import { programAnnotation } from '../../protocol/container-program.ts';
import { istioRoleOf } from '../../protocol/istio.ts';
import { isSidecar } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { kwokAnnotations } from '../../protocol/kubernetes/kwok.ts';
import { allOf, type DeclareScope, type InventoryContainer, only, wholeKinds } from '../../protocol/model-scope.ts';
import { usesMusl } from '../network/resolver/resolv-conf.ts';
import { shellImage } from '../programs/process-plan.ts';

const securityContext = {
  ...allOf('runAsGroup runAsNonRoot runAsUser'),
  seccompProfile: { type: only('RuntimeDefault', 'Unconfined') },
};

const container = {
  ...allOf('args command env envFrom image imagePullPolicy name resizePolicy resources restartPolicy'),
  ...allOf('livenessProbe readinessProbe startupProbe restartPolicyRules stdin stdinOnce tty'),
  lifecycle: allOf('postStart preStop'),
  ports: allOf('containerPort hostIP hostPort name protocol'),
  ...allOf('terminationMessagePath terminationMessagePolicy workingDir'),
  securityContext: {
    ...securityContext,
    ...allOf('allowPrivilegeEscalation capabilities privileged readOnlyRootFilesystem'),
    procMount: only('Default'),
  },
  volumeMounts: {
    ...allOf('mountPath name readOnly recursiveReadOnly subPath subPathExpr'),
    mountPropagation: only('None'),
  },
};

const podSpec = {
  ...allOf('activeDeadlineSeconds dnsConfig dnsPolicy enableServiceLinks hostAliases hostNetwork hostname'),
  ...allOf('hostnameOverride os resources restartPolicy setHostnameAsFQDN subdomain terminationGracePeriodSeconds'),
  containers: container,
  initContainers: container,
  ephemeralContainers: container,
  imagePullSecrets: true,
  hostUsers: only(true),
  securityContext: { ...securityContext, ...allOf('fsGroup supplementalGroups supplementalGroupsPolicy sysctls') },
  volumes: {
    ...allOf('configMap downwardAPI emptyDir ephemeral image name persistentVolumeClaim secret'),
    // Nobody knows which paths a node has.
    hostPath: { path: true, type: only('DirectoryOrCreate', 'FileOrCreate') },
    projected: { defaultMode: true, sources: allOf('configMap downwardAPI secret serviceAccountToken') },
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
    pods: {
      fields: { spec: podSpec },
      annotations: [programAnnotation, 'kubernetes.io/config.*', ...Object.values(kwokAnnotations)],
    },
    services: { fields: { spec: serviceSpec }, annotations: ['troupe/forwarded-selector'] },
  },
  omissions: containers.flatMap((one) =>
    [findSecurityGuess, findUncheckedLogin, findMemoryVolumes, findMusl].flatMap((find) => find(one)),
  ),
});

/** Finds what is assumed about a container's security context. */
function findSecurityGuess({ owner, pod, container, program, describedBy }: InventoryContainer): Omission[] {
  const context = { ...pod.spec.securityContext, ...container.securityContext };
  const { runAsNonRoot, runAsUser, readOnlyRootFilesystem, capabilities } = context;
  // Scripts and programs in TypeScript make their system calls, which are checked.
  const isPlayed =
    (program.program ?? program.executables) !== undefined || (describedBy === 'catalogue' && program.startupMs === 0);
  // Istio chooses the context of its own containers.
  if (istioRoleOf(container) !== undefined) return [];
  const isRestricted = runAsUser || runAsNonRoot || readOnlyRootFilesystem || capabilities?.drop?.length;
  const name = `the container ${container.name} of ${owner}`;
  const omission = { name: 'fields', subject: 'securityContext', owner } as const;
  if (runAsNonRoot && (runAsUser ?? program.user) === undefined)
    return [
      {
        ...omission,
        text: `${name} has runAsNonRoot, and its image is assumed to have a numeric user other than root`,
      },
    ];
  const text = `${name} is assumed to need no access that its securityContext denies`;
  return isRestricted && !isPlayed ? [{ ...omission, text, isUsual: true }] : [];
}

/** Finds pull secrets that cannot be wrong, because the image is not described as private. */
function findUncheckedLogin({ owner, pod, container, isPrivate }: InventoryContainer): Omission[] {
  if (isPrivate || !pod.spec.imagePullSecrets?.length) return [];
  const text = `the imagePullSecrets of ${owner} are assumed to work for ${container.image}, which is not described with credentials`;
  return [{ name: 'fields', subject: 'imagePullSecrets', owner, text }];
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
