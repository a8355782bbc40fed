/** The addresses of all actors, which are NATS subjects: functions to build, parse and match them. */

// biome-ignore lint/suspicious/noControlCharactersInRegex: a NATS subject may hold no control character.
const unsafe = /[.*>%\s\u0000-\u001f\u007f]/gu;
/** Matches names that are valid tokens without escapes, as nearly all are. */
const plain = /^[\w-]+$/;

/**
 * Converts any name to one subject token. `%` and characters with a meaning in NATS (`.`, `*`, `>`, blanks, control
 * characters) are percent-encoded. An empty name becomes `%`, which no other name does.
 */
export function escapeToken(name: string): string {
  if (name === '') return '%';
  if (plain.test(name)) return name;
  return name.replace(unsafe, (c) => {
    const code = c.charCodeAt(0);
    return code < 0x80 ? `%${code.toString(16).toUpperCase().padStart(2, '0')}` : encodeURIComponent(c);
  });
}

/** Returns the name that `escapeToken` has converted to a token. */
export function unescapeToken(token: string): string {
  if (token === '%') return '';
  return token.includes('%') ? decodeURIComponent(token) : token;
}

/** The components of the control plane with numbered replicas. */
export type ControlPlaneComponent = 'etcd' | 'apiserver' | 'scheduler' | 'controller-manager' | 'dns' | (string & {});

/** The components that every node runs once. */
export type NodeComponent = 'kubelet' | 'kube-proxy' | 'runtime' | 'network' | 'gpu-driver';

/** Returns the address of a control-plane replica, such as `c.master.etcd.0`. */
export function controlPlaneAddress(cluster: string, component: string, index: number): string {
  return `${escapeToken(cluster)}.master.${component}.${index}`;
}

/** Returns the queue group of a component's replicas. One of them gets each message. */
export function controlPlaneGroup(cluster: string, component: string): string {
  return `${escapeToken(cluster)}.master.${component}`;
}

/** Returns the address of a node's component, such as `c.node.n1.kubelet`. */
export function nodeAddress(cluster: string, node: string, component: string): string {
  return `${escapeToken(cluster)}.node.${escapeToken(node)}.${component}`;
}

/** Returns the address of the kubelet's worker for a pod. */
export function podAddress(cluster: string, node: string, uid: string): string {
  return `${escapeToken(cluster)}.node.${escapeToken(node)}.pod.${escapeToken(uid)}`;
}

/** Returns the address of a pod's pause container. */
export function pauseAddress(cluster: string, node: string, uid: string): string {
  return `${podAddress(cluster, node, uid)}.pause`;
}

/** Returns the address of an init or app container of a pod. */
export function containerAddress(cluster: string, node: string, uid: string, container: string): string {
  return `${podAddress(cluster, node, uid)}.container.${escapeToken(container)}`;
}

/** Returns the address of a client outside the cluster: a user, a traffic generator. */
export function clientAddress(cluster: string, name: string): string {
  return `${escapeToken(cluster)}.client.${escapeToken(name)}`;
}

/** Returns the address of the egress, through which requests reach real servers. */
export function egressAddress(cluster: string): string {
  return clientAddress(cluster, 'egress');
}

/** Returns the queue group of the cloud, whose own address depends on its host. */
export function cloudSubject(cluster: string): string {
  return `${escapeToken(cluster)}.master.cloud`;
}

/** Returns the subject on which the start and removal of the cloud's machines are published. */
export function machinesSubject(cluster: string): string {
  return `${cloudSubject(cluster)}.machines`;
}

/** Returns the address of the image registry. */
export function registryAddress(cluster: string): string {
  return `${escapeToken(cluster)}.registry`;
}

/** Returns the address of a part of a host process, such as `c.host.local.story`. */
export function hostAddress(cluster: string, host: string, part: string): string {
  return `${escapeToken(cluster)}.host.${escapeToken(host)}.${escapeToken(part)}`;
}

/** Matches addresses up to the name of the actor. */
const address = /^[^.]+\.(?:node\.[^.]+\.|master\.[^.]+\.\d+(?:\.|$)|client\.|host\.[^.]+\.|registry$)/;

/**
 * Returns whether a subject has the form of an actor's address.
 * Other subjects, such as queue groups, can have several receivers.
 */
export function isAddress(subject: string): boolean {
  return address.test(subject);
}

/**
 * Matches the addresses of processes: the actors that a host or a container runtime starts.
 * All others live in the process of one of these.
 */
const processForm =
  /^[^.]+\.(?:master\.[^.]+\.\d+|client\.[^.]+|registry|node\.[^.]+\.(?:[^.]+|pod\.[^.]+\.(?:pause|container\.[^.]+)))$/;

/** Returns whether an address has the form of a process, not of an actor within one. */
export function isProcess(address: string): boolean {
  return processForm.test(address);
}

/** Matches the addresses of the control plane and of everything on nodes. */
const componentForm = /^[^.]+\.(?:master|node)\./;

/** Returns whether an address is that of a part of the cluster, not of a client outside. */
export function isComponent(address: string): boolean {
  return componentForm.test(address);
}

/** Returns the cluster of an address. */
export function clusterOf(address: string): string {
  const dot = address.indexOf('.');
  return unescapeToken(dot < 0 ? address : address.slice(0, dot));
}

/** The sender of a fault's message that is repeated for an actor which has started again. Traces have this name. */
export const repeatedFaultSender = 'outside.again';

/** Returns the node of an address; undefined if it is on none. */
export function nodeOf(address: string): string | undefined {
  const role = address.indexOf('.') + 1;
  if (role === 0 || !address.startsWith('node.', role)) return undefined;
  const from = role + 'node.'.length;
  const end = address.indexOf('.', from);
  return unescapeToken(address.slice(from, end < 0 ? undefined : end));
}

/** Matches the addresses of a pod's processes up to the pod's UID. */
const podProcess = /^([^.]+\.node\.[^.]+\.pod\.[^.]+)\.(?:pause|container)(?:\.|$)/;

/** Returns the address of the pod that a container belongs to; undefined for an address that is no container's. */
export function podOf(address: string): string | undefined {
  return podProcess.exec(address)?.[1];
}

/** Returns the address of a child: that of its parent, and a token for each name. */
export function childAddress(parent: string, ...names: string[]): string {
  let address = parent;
  for (const name of names) address += `.${escapeToken(name)}`;
  return address;
}

/** Returns whether a subject matches a NATS pattern: `*` stands for one token, `>` at the end for one or more. */
export function matchesSubject(pattern: string, subject: string): boolean {
  const patternTokens = pattern.split('.');
  const tokens = subject.split('.');
  for (let i = 0; i < patternTokens.length; i++) {
    if (patternTokens[i] === '>') return i === patternTokens.length - 1 && tokens.length > i;
    if (i >= tokens.length || (patternTokens[i] !== '*' && patternTokens[i] !== tokens[i])) return false;
  }
  return patternTokens.length === tokens.length;
}
