/** Starts Kubernetes on machines that share one bridge. All periods and timeouts are the defaults. */

import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { keyOf } from '../../../protocol/kubernetes/meta.ts';
import type { KubernetesObject, Node, Pod } from '../../../protocol/objects.ts';
import type { ObjectSource } from '../../../story/conditions/object-source.ts';
import { slicesResource } from '../../../story/play/cluster-view.ts';
import { type NamespaceMachine, outputOf, toolsFolder } from './machines.ts';
import type { WatchedChange } from './pod-history.ts';

/** The control plane, the clients, and three nodes. */
export const machineCount = 5;

/** The addresses of the clients, one for each flow. */
export const clientAddresses = ['10.78.0.2', '10.78.0.3'];

const serverAddress = '10.77.0.1';
const keyFile = '/run/key.pem';
const certificateFile = '/run/certificate.pem';
const kubeconfig = '/run/kubeconfig';
const auditLog = '/run/audit.log';
const auditPolicy = {
  apiVersion: 'audit.k8s.io/v1',
  kind: 'Policy',
  omitStages: ['RequestReceived'],
  rules: [{ level: 'Metadata', users: ['audited'] }],
};
const nodeAddressOf = (name: string) => `10.77.0.1${name.at(-1)}`;
const podRangeOf = (name: string) => `10.244.${name.at(-1)}.0/24`;

/** The paths of the resources that conditions can be about. */
const watchedPaths = {
  nodes: '/api/v1/nodes',
  pods: '/api/v1/pods',
  events: '/api/v1/namespaces/default/events',
  services: '/api/v1/services',
  'deployments.apps': '/apis/apps/v1/deployments',
  'poddisruptionbudgets.policy': '/apis/policy/v1/poddisruptionbudgets',
  [slicesResource]: '/apis/discovery.k8s.io/v1/endpointslices',
};

/** The daemons of a node that a story can break, by Troupe's names. */
const daemonNames: Readonly<Record<string, string>> = { kubelet: 'kubelet', 'container-runtime': 'containerd' };

/** A control plane and its nodes, with the objects that its watches have reported. */
export class RealCluster implements ObjectSource {
  /** The machine of the clients, which is linked to node-1. Linux answers a node's own processes differently. */
  readonly visitors: NamespaceMachine;
  /** When each object was first reported, by its uid. */
  readonly createdMs = new Map<string | undefined, number>();
  /** Called with each change that a watch reports. */
  readonly listeners = new Set<(change: WatchedChange) => void>();
  /** The kubeconfig of a second administrator, whose requests are in the audit log. */
  auditedConfig: object = {};
  /** The daemons, by the pid of their machine and their program. */
  readonly #daemons = new Map<string, { start(): void; isKilled: boolean }>();
  readonly #objects = new Map<string, Map<string, KubernetesObject>>();
  readonly #hub: NamespaceMachine;
  readonly #nodes: ReadonlyMap<string, NamespaceMachine>;
  #failure: unknown;

  constructor([hub, visitors, ...nodes]: readonly NamespaceMachine[]) {
    if (hub === undefined || visitors === undefined) throw new Error(`a cluster needs ${machineCount} machines`);
    this.#hub = hub;
    this.visitors = visitors;
    this.#nodes = new Map(nodes.map((node, i) => [`node-${i + 1}`, node]));
  }

  /** Starts everything, and waits until pods can run. */
  async start(): Promise<void> {
    // The bridge "void" stays down. A node on it keeps its carrier and its routes, but reaches nobody.
    await this.#hub.ip('link add void type bridge', 'link add hub up type bridge');
    await this.#hub.ip(`address add ${serverAddress}/24 dev hub`);
    await this.#hub.write('/proc/sys/net/bridge/bridge-nf-call-iptables', '0');
    const config = await this.#startControlPlane();
    for (const [resource, path] of Object.entries(watchedPaths)) this.#watch(resource, path);
    for (const [name, node] of this.#nodes) await this.#startNode(name, node, config);
    await this.node('node-1').ip(`link add visitors type veth peer name eth0 netns ${this.visitors.pid}`);
    await this.node('node-1').ip('link set visitors up', 'address add 10.78.0.1/24 dev visitors');
    const addresses = clientAddresses.map((address) => `address add ${address}/24 dev eth0`);
    await this.visitors.ip('link set eth0 up', ...addresses, 'route add default via 10.78.0.1');
    const isUsable = (node: Node) => isReady(node) && node.spec?.taints === undefined;
    const countUsable = () => (this.all('nodes') as Node[]).filter(isUsable).length;
    await this.until('the nodes are Ready', () => countUsable() === this.#nodes.size);
    await this.kubectl(['wait', '--for=create', 'serviceaccount/default']);
  }

  all(resource: string): KubernetesObject[] {
    return [...(this.#objects.get(resource)?.values() ?? [])];
  }

  find(resource: string, namespace: string, name: string): KubernetesObject | undefined {
    return this.#objects.get(resource)?.get(keyOf(namespace, name));
  }

  node(name = ''): NamespaceMachine {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`the real cluster has no node "${name}"`);
    return node;
  }

  kubectl(words: readonly string[], input?: object): Promise<string> {
    return this.#hub.run(['kubectl', ...words], JSON.stringify(input));
  }

  async auditedRequests(): Promise<{ verb: string; objectRef?: { resource: string } }[]> {
    const lines = (await this.#hub.run(['cat', auditLog])).split('\n');
    return lines.filter(Boolean).map((line) => JSON.parse(line));
  }

  /** Connects a node to the others, or cuts it off. */
  plug(name: string, bridge: 'hub' | 'void'): Promise<void> {
    return this.#hub.ip(`link set ${name} master ${bridge} up`);
  }

  /** Waits until something is so. @throws after the limit, or if a daemon or a watch has ended */
  async until(what: string, isMet: () => unknown, limitMs = 180_000): Promise<void> {
    for (const endMs = Date.now() + limitMs; ; await pause(50)) {
      if (this.#failure !== undefined) throw this.#failure;
      if (await isMet()) return;
      if (Date.now() > endMs) throw new Error(`timed out after ${limitMs / 1000} s waiting until ${what}`);
    }
  }

  /** Kills a daemon of a node, and returns a function that starts it again. */
  async killDaemon(node: string, component: string): Promise<() => void> {
    const program = daemonNames[component];
    const daemon = this.#daemons.get(`${this.node(node).pid}/${program}`);
    if (daemon === undefined) throw new Error(`the real cluster cannot break ${component}`);
    daemon.isKilled = true;
    await this.node(node).run(['sh', '-c', `kill -KILL $(cat /run/${program}.pid)`]);
    return daemon.start;
  }

  /** Kills the process of a container, or of the pause container, behind the kubelet's back. */
  async killContainer({ metadata, spec }: Pod, name: string): Promise<void> {
    const ctr = async (...words: string[]) =>
      (await this.node(spec.nodeName).run(['ctr', '--namespace=k8s.io', ...words])).trim().split('\n');
    const label = name === 'pause' ? '"io.cri-containerd.kind"==sandbox' : `"io.kubernetes.container.name"==${name}`;
    const filter = `labels."io.kubernetes.pod.uid"==${metadata.uid},labels.${label}`;
    const [ids, tasks] = await Promise.all([ctr('containers', 'list', '--quiet', filter), ctr('tasks', 'list', '-q')]);
    await ctr('tasks', 'kill', '--signal=KILL', ids.find((id) => tasks.includes(id)) ?? name);
  }

  #daemon(machine: NamespaceMachine, program: string, flags: Record<string, string | number | boolean>): void {
    const words = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const daemon = { start: () => this.#daemon(machine, program, flags), isKilled: false };
    this.#daemons.set(`${machine.pid}/${program}`, daemon);
    outputOf(machine.start('sh', '-c', 'echo $$ >/run/$0.pid; exec $0 "$@"', program, ...words)).catch((error) => {
      if (!daemon.isKilled) this.#failure ??= error;
    });
  }

  #watch(resource: string, path: string): void {
    const objects = new Map<string, KubernetesObject>();
    this.#objects.set(resource, objects);
    // etcd 3.4.16 cannot serve a watch without a resource version.
    const query = 'watch=1&resourceVersion=0&timeoutSeconds=3600';
    createInterface(this.#hub.start('kubectl', 'get', '--raw', `${path}?${query}`).stdout)
      .on('line', (line) => {
        // Go writes null for some empty lists.
        const change: { type: string; object: KubernetesObject } = JSON.parse(line, (_, value) => value ?? undefined);
        const { type, object } = change;
        const { namespace = '', name, uid } = object.metadata;
        if (!this.createdMs.has(uid)) this.createdMs.set(uid, Date.now());
        const key = keyOf(namespace, name);
        if (type === 'DELETED') objects.delete(key);
        else objects.set(key, object);
        const now = objects.get(key);
        for (const listener of this.listeners) listener({ resource, key, now });
      })
      .on('close', () => {
        this.#failure ??= new Error(`the watch of ${resource} has ended`);
      });
  }

  /** Returns the kubeconfig, whose one token serves everybody. */
  async #startControlPlane(): Promise<object> {
    const hub = this.#hub;
    const subject = ['-subj', '/CN=cluster', '-addext', `subjectAltName=IP:${serverAddress}`];
    await hub.run(['openssl', 'ecparam', '-name', 'prime256v1', '-genkey', '-noout', '-out', keyFile]);
    const certificate = await hub.run(['openssl', 'req', '-x509', '-key', keyFile, ...subject]);
    const token = randomUUID();
    const auditedToken = randomUUID();
    const cluster = { server: `https://${serverAddress}:6443`, 'certificate-authority-data': btoa(certificate) };
    const config = {
      clusters: [{ name: 'real', cluster }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'real', context: { cluster: 'real', user: 'admin' } }],
      'current-context': 'real',
    };
    await hub.write(kubeconfig, config);
    this.auditedConfig = { ...config, users: [{ name: 'admin', user: { token: auditedToken } }] };
    this.#daemon(hub, 'etcd', {
      'data-dir': '/var/lib/etcd',
      'listen-client-urls': 'http://127.0.0.1:2379',
      'advertise-client-urls': 'http://127.0.0.1:2379',
    });
    this.#daemon(hub, 'kube-apiserver', {
      'etcd-servers': 'http://127.0.0.1:2379',
      'bind-address': serverAddress,
      'advertise-address': serverAddress,
      'tls-cert-file': await hub.write(certificateFile, certificate),
      'tls-private-key-file': keyFile,
      'token-auth-file': await hub.write(
        '/run/tokens.csv',
        `${token},admin,admin,system:masters\n${auditedToken},audited,audited,system:masters\n`,
      ),
      'audit-policy-file': await hub.write('/run/audit-policy.json', auditPolicy),
      'audit-log-path': auditLog,
      'authorization-mode': 'RBAC',
      'service-account-key-file': keyFile,
      'service-account-signing-key-file': keyFile,
      'service-account-issuer': 'https://kubernetes.default.svc',
      'service-cluster-ip-range': '10.96.0.0/16',
    });
    await this.until('the API server is ready', () =>
      this.kubectl(['get', '--raw', '/readyz']).catch(() => pause(500)),
    );
    // Without leader election, a busy host cannot make them exit.
    const common = { kubeconfig, 'leader-elect': false, 'secure-port': 0 };
    this.#daemon(hub, 'kube-scheduler', common);
    this.#daemon(hub, 'kube-controller-manager', {
      ...common,
      'root-ca-file': certificateFile,
      'service-account-private-key-file': keyFile,
      // This gives each controller its own rate limit, as kubeadm does.
      'use-service-account-credentials': true,
    });
    return config;
  }

  async #startNode(name: string, node: NamespaceMachine, config: object): Promise<void> {
    await node.run(['hostname', name]);
    await this.#hub.ip(`link add ${name} type veth peer name eth0 netns ${node.pid}`);
    await this.plug(name, 'hub');
    const others = [...this.#nodes.keys()].filter((other) => other !== name);
    await node.ip(
      'link set eth0 up',
      `address add ${nodeAddressOf(name)}/24 dev eth0`,
      // Service addresses need some route, although the hub leads nowhere.
      `route add default via ${serverAddress}`,
      ...others.map((other) => `route add ${podRangeOf(other)} via ${nodeAddressOf(other)}`),
    );
    await node.write('/proc/sys/net/ipv4/ip_forward', '1');
    await node.write(kubeconfig, config);
    await node.run(['mkdir', '/run/cni']);
    await node.write('/run/cni/pods.conflist', networkConfig(name));
    this.#daemon(node, 'containerd', { config: await node.write('/run/containerd.toml', containerdConfig) });
    // ctr waits for the socket.
    await node.run(['ctr', '--namespace=k8s.io', 'images', 'import', join(toolsFolder, 'images.tar')]);
    const kubeletFile = await node.write('/run/kubelet.json', kubeletConfig);
    this.#daemon(node, 'kubelet', { config: kubeletFile, kubeconfig, 'node-ip': nodeAddressOf(name) });
    this.#daemon(node, 'kube-proxy', { config: await node.write('/run/kube-proxy.json', proxyConfig) });
  }
}

function networkConfig(node: string): object {
  const ipam = { type: 'host-local', subnet: podRangeOf(node) };
  const bridge = { type: 'bridge', bridge: 'cni0', isDefaultGateway: true, hairpinMode: true, ipam };
  return { cniVersion: '1.0.0', name: 'pods', plugins: [bridge] };
}

// The settings below turn off what a user namespace does not allow: cgroups, OOM scores and the host's sysctls.

const containerdConfig = `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs",
  "io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "images.invalid/pause:1"
disable_cgroup = true
disable_apparmor = true
disable_hugetlb_controller = true
restrict_oom_score_adj = true
cni = { bin_dir = "${toolsFolder}/debian/usr/lib/cni", conf_dir = "/run/cni" }
`;

const kubeletConfig = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  featureGates: { KubeletInUserNamespace: true },
  containerRuntimeEndpoint: 'unix:///run/containerd/containerd.sock',
  authentication: { anonymous: { enabled: false }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  evictionHard: { 'memory.available': '0%' },
  localStorageCapacityIsolation: false,
  imageGCHighThresholdPercent: 100,
  failSwapOn: false,
  oomScoreAdj: 0,
  resolvConf: '',
  volumePluginDir: '/var/lib/kubelet/volume-plugins',
};

const proxyConfig = {
  apiVersion: 'kubeproxy.config.k8s.io/v1alpha1',
  kind: 'KubeProxyConfiguration',
  clientConnection: { kubeconfig },
  mode: 'iptables',
  clusterCIDR: '10.244.0.0/16',
  oomScoreAdj: 0,
  conntrack: { maxPerCore: 0, tcpEstablishedTimeout: '0s', tcpCloseWaitTimeout: '0s' },
};
