/** The checks of the Pod Security Standards, for the levels baseline and restricted. */

import type * as core from '../../../../protocol/api-types/core-v1.ts';
import type { ObjectMeta, PodSpec } from '../../../../protocol/objects.ts';

/** Returns the reason and the detail of a violation, or undefined if there is none. */
type Check = (spec: PodSpec, metadata: Partial<ObjectMeta>) => readonly [reason: string, detail: string] | undefined;
type Container = core.Container;

function containersOf({ initContainers = [], containers, ephemeralContainers = [] }: PodSpec): Container[] {
  return [...initContainers, ...containers, ...(ephemeralContainers as Container[])];
}

function quoteAll(texts: readonly string[]): string {
  return texts.map((text) => `"${text}"`).join(', ');
}

function unique(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}

/** Formats names as `container "a"` or `containers "a", "b"`. */
function nameAll(word: string, names: readonly string[]): string {
  return `${names.length === 1 ? word : `${word}s`} ${quoteAll(names)}`;
}

/** Names what sets a field: the pod itself, and containers. */
function nameSetters(isPod: boolean, names: readonly string[]): string {
  return [...(isPod ? ['pod'] : []), ...(names.length > 0 ? [nameAll('container', names)] : [])].join(' and ');
}

function namesOf(spec: PodSpec, isBad: (container: Container) => boolean): string[] {
  return containersOf(spec)
    .filter(isBad)
    .map(({ name }) => name);
}

/** Returns the values that a check refuses, and the names of their containers. */
function badValues(
  spec: PodSpec,
  valuesOf: (container: Container) => readonly string[],
): { names: string[]; values: string[] } {
  const names = namesOf(spec, (container) => valuesOf(container).length > 0);
  return { names, values: unique(containersOf(spec).flatMap(valuesOf)) };
}

const harmlessCapabilities = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(
    ' ',
  ),
);
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const selinuxTypes = new Set(['', 'container_t', 'container_init_t', 'container_kvm_t', 'container_engine_t']);
const safeSysctls = new Set([
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ping_group_range',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.tcp_wmem',
]);

const isProfile = (type: string) => type === 'RuntimeDefault' || type === 'Localhost';

const appArmor: Check = (spec, { annotations = {} }) => {
  const typeOf = (context: { appArmorProfile?: { type?: string } } | undefined) => {
    const type = context?.appArmorProfile?.type;
    return type === undefined || isProfile(type) ? [] : [type];
  };
  const ofPod = typeOf(spec.securityContext as { appArmorProfile?: { type?: string } } | undefined);
  const { names, values } = badValues(spec, ({ securityContext }) =>
    typeOf(securityContext as { appArmorProfile?: { type?: string } } | undefined),
  );
  const annotationProblems = Object.entries(annotations)
    .filter(([key, value]) => key.startsWith(appArmorPrefix) && !/^$|^runtime\/default$|^localhost\//.test(value))
    .map(([key, value]) => `${key}="${value}"`)
    .sort();
  const bad = [...unique([...ofPod, ...values]), ...annotationProblems];
  if (bad.length === 0) return undefined;
  const setters = [
    nameSetters(ofPod.length > 0, names),
    annotationProblems.length === 0 ? '' : annotationProblems.length === 1 ? 'annotation' : 'annotations',
  ];
  const detail = `${setters.filter((text) => text !== '').join(' and ')} must not set AppArmor profile type to ${quoteAll(bad)}`;
  return [bad.length === 1 ? 'forbidden AppArmor profile' : 'forbidden AppArmor profiles', detail];
};

const capabilities: Check = (spec) => {
  const { names, values } = badValues(spec, ({ securityContext }) =>
    (securityContext?.capabilities?.add ?? []).filter((one) => !harmlessCapabilities.has(one)),
  );
  if (names.length === 0) return undefined;
  const detail = `${nameAll('container', names)} must not include ${quoteAll(values)} in securityContext.capabilities.add`;
  return ['non-default capabilities', detail];
};

const hostNamespaces: Check = (spec) => {
  const shared = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((field) => spec[field] === true);
  return shared.length === 0 ? undefined : ['host namespaces', shared.map((field) => `${field}=true`).join(', ')];
};

const hostPaths: Check = ({ volumes = [] }) => {
  const names = volumes.filter(({ hostPath }) => hostPath !== undefined).map(({ name }) => name);
  return names.length === 0 ? undefined : ['hostPath volumes', nameAll('volume', names)];
};

const hostPorts: Check = (spec) => {
  const { names, values } = badValues(spec, ({ ports = [] }) =>
    ports.flatMap(({ hostPort }) => (hostPort ? [String(hostPort)] : [])),
  );
  if (names.length === 0) return undefined;
  const word = values.length === 1 ? 'hostPort' : 'hostPorts';
  return [
    'hostPort',
    `${nameAll('container', names)} ${names.length === 1 ? 'uses' : 'use'} ${word} ${values.join(', ')}`,
  ];
};

const privileged: Check = (spec) => {
  const names = namesOf(spec, ({ securityContext }) => securityContext?.privileged === true);
  if (names.length === 0) return undefined;
  return ['privileged', `${nameAll('container', names)} must not set securityContext.privileged=true`];
};

const probeHosts: Check = (spec) => {
  const { names, values } = badValues(spec, ({ livenessProbe, readinessProbe, startupProbe, lifecycle }) =>
    [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop].flatMap(
      (handler) => handler?.httpGet?.host || handler?.tcpSocket?.host || [],
    ),
  );
  if (names.length === 0) return undefined;
  const reason = 'probe or lifecycle host';
  const verb = names.length === 1 ? 'uses' : 'use';
  return [reason, `${nameAll('container', unique(names))} ${verb} ${nameAll(reason, values)}`];
};

const procMount: Check = (spec) => {
  const { names, values } = badValues(spec, ({ securityContext }) => {
    const mount = securityContext?.procMount;
    return mount === undefined || mount === 'Default' ? [] : [mount];
  });
  if (names.length === 0) return undefined;
  return ['procMount', `${nameAll('container', names)} must not set securityContext.procMount to ${quoteAll(values)}`];
};

const selinux: Check = (spec) => {
  const all = [spec.securityContext, ...containersOf(spec).map(({ securityContext }) => securityContext)]
    .map((context) => context?.seLinuxOptions)
    .filter((options) => options !== undefined);
  const isBad = (options: core.SELinuxOptions | undefined) =>
    options !== undefined && (!selinuxTypes.has(options.type ?? '') || !!options.user || !!options.role);
  const names = namesOf(spec, ({ securityContext }) => isBad(securityContext?.seLinuxOptions));
  const setters = nameSetters(isBad(spec.securityContext?.seLinuxOptions), names);
  if (setters === '') return undefined;
  const types = unique(all.map(({ type = '' }) => type).filter((type) => !selinuxTypes.has(type)));
  const problems = [
    ...(types.length > 0 ? [nameAll('type', types)] : []),
    ...(all.some(({ user }) => user) ? ['user may not be set'] : []),
    ...(all.some(({ role }) => role) ? ['role may not be set'] : []),
  ];
  return ['seLinuxOptions', `${setters} set forbidden securityContext.seLinuxOptions: ${problems.join('; ')}`];
};

const seccompBaseline: Check = (spec) => {
  const typeOf = (context: { seccompProfile?: core.SeccompProfile } | undefined) => {
    const type = context?.seccompProfile?.type;
    return type === undefined || isProfile(type) ? [] : [type];
  };
  const ofPod = typeOf(spec.securityContext);
  const { names, values } = badValues(spec, ({ securityContext }) => typeOf(securityContext));
  const setters = nameSetters(ofPod.length > 0, names);
  if (setters === '') return undefined;
  const types = quoteAll(unique([...ofPod, ...values]));
  return ['seccompProfile', `${setters} must not set securityContext.seccompProfile.type to ${types}`];
};

const sysctls: Check = ({ securityContext }) => {
  const names = (securityContext?.sysctls ?? []).map(({ name }) => name).filter((name) => !safeSysctls.has(name));
  return names.length === 0 ? undefined : ['forbidden sysctls', names.join(', ')];
};

const hostProcess: Check = (spec) => {
  const isBad = (context: { windowsOptions?: core.WindowsSecurityContextOptions } | undefined) =>
    context?.windowsOptions?.hostProcess === true;
  const setters = nameSetters(
    isBad(spec.securityContext),
    namesOf(spec, ({ securityContext }) => isBad(securityContext)),
  );
  return setters === ''
    ? undefined
    : ['hostProcess', `${setters} must not set securityContext.windowsOptions.hostProcess=true`];
};

const escalation: Check = (spec) => {
  if (spec.os?.name === 'windows') return undefined;
  const names = namesOf(spec, ({ securityContext }) => securityContext?.allowPrivilegeEscalation !== false);
  if (names.length === 0) return undefined;
  const detail = `${nameAll('container', names)} must set securityContext.allowPrivilegeEscalation=false`;
  return ['allowPrivilegeEscalation != false', detail];
};

const capabilitiesRestricted: Check = (spec) => {
  if (spec.os?.name === 'windows') return undefined;
  const keeping = namesOf(spec, ({ securityContext }) => !(securityContext?.capabilities?.drop ?? []).includes('ALL'));
  const { names, values } = badValues(spec, ({ securityContext }) =>
    (securityContext?.capabilities?.add ?? []).filter((one) => one !== 'NET_BIND_SERVICE'),
  );
  const details = [
    ...(keeping.length > 0
      ? [`${nameAll('container', keeping)} must set securityContext.capabilities.drop=["ALL"]`]
      : []),
    ...(names.length > 0
      ? [`${nameAll('container', names)} must not include ${quoteAll(values)} in securityContext.capabilities.add`]
      : []),
  ];
  return details.length === 0 ? undefined : ['unrestricted capabilities', details.join('; ')];
};

const harmlessVolumes = [
  'configMap',
  'csi',
  'downwardAPI',
  'emptyDir',
  'ephemeral',
  'persistentVolumeClaim',
  'projected',
  'secret',
];

const volumeTypes: Check = ({ volumes = [] }) => {
  const typeOf = (volume: core.Volume) => Object.keys(volume).find((field) => field !== 'name') ?? 'unknown';
  const bad = volumes.filter((volume) => !harmlessVolumes.some((field) => field in volume));
  if (bad.length === 0) return undefined;
  const names = bad.map(({ name }) => name);
  const types = unique(bad.map(typeOf));
  const verb = names.length === 1 ? 'uses' : 'use';
  return ['restricted volume types', `${nameAll('volume', names)} ${verb} ${nameAll('restricted volume type', types)}`];
};

const nonRoot: Check = (spec) => {
  const ofPod = spec.securityContext?.runAsNonRoot;
  const setters = nameSetters(
    ofPod === false,
    namesOf(spec, ({ securityContext }) => securityContext?.runAsNonRoot === false),
  );
  if (setters !== '') return ['runAsNonRoot != true', `${setters} must not set securityContext.runAsNonRoot=false`];
  const open = namesOf(spec, ({ securityContext }) => securityContext?.runAsNonRoot === undefined);
  if (ofPod === true || open.length === 0) return undefined;
  return ['runAsNonRoot != true', `pod or ${nameAll('container', open)} must set securityContext.runAsNonRoot=true`];
};

const rootUser: Check = (spec) => {
  const setters = nameSetters(
    spec.securityContext?.runAsUser === 0,
    namesOf(spec, ({ securityContext }) => securityContext?.runAsUser === 0),
  );
  return setters === '' ? undefined : ['runAsUser=0', `${setters} must not set runAsUser=0`];
};

const seccompRestricted: Check = (spec, metadata) => {
  if (spec.os?.name === 'windows') return undefined;
  const explicit = seccompBaseline(spec, metadata);
  if (explicit !== undefined || spec.securityContext?.seccompProfile !== undefined) return explicit;
  const open = namesOf(spec, ({ securityContext }) => securityContext?.seccompProfile === undefined);
  if (open.length === 0) return undefined;
  const detail = `pod or ${nameAll('container', open)} must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"`;
  return ['seccompProfile', detail];
};

/** Sorted by name, the order in which Kubernetes reports them. */
const baseline = [
  appArmor,
  capabilities,
  hostNamespaces,
  hostPaths,
  hostPorts,
  probeHosts,
  privileged,
  procMount,
  selinux,
  seccompBaseline,
  sysctls,
  hostProcess,
];
/** Stricter checks replace three of the baseline checks. */
const restricted = [
  ...baseline.filter((check) => check !== capabilities && check !== hostPaths && check !== seccompBaseline),
  escalation,
  capabilitiesRestricted,
  volumeTypes,
  nonRoot,
  rootUser,
  seccompRestricted,
];

/** A level of the Pod Security Standards. */
export type SecurityLevel = 'privileged' | 'baseline' | 'restricted';
const checks: Readonly<Record<SecurityLevel, readonly Check[]>> = { privileged: [], baseline, restricted };

/** A level, and its version: `latest`, or such as `v1.33`. */
export interface Standard {
  readonly level: SecurityLevel;
  readonly version: string;
}

/** Returns all violations of a level as one line; empty if there are none. */
export function violations(standard: Standard, spec: PodSpec, metadata: Partial<ObjectMeta>): string {
  return failedChecks(standard, spec, metadata)
    .map(([reason, detail]) => (detail === '' ? reason : `${reason} (${detail})`))
    .join(', ');
}

/** Returns the violations without their details. */
export function violationReasons(standard: Standard, spec: PodSpec, metadata: Partial<ObjectMeta>): string {
  return failedChecks(standard, spec, metadata)
    .map(([reason]) => reason)
    .join(', ');
}

function failedChecks({ level, version }: Standard, spec: PodSpec, metadata: Partial<ObjectMeta>) {
  const isSince = (minor: number) => version === 'latest' || Number(version.slice(3)) >= minor;
  const omitted = isSince(34) ? [] : [probeHosts];
  // Root in a user namespace is not root on the node.
  if (spec.hostUsers === false && isSince(35))
    omitted.push(...(level === 'baseline' ? [procMount] : [nonRoot, rootUser]));
  return checks[level]
    .filter((check) => !omitted.includes(check))
    .map((check) => check(spec, metadata))
    .filter((found) => found !== undefined);
}
