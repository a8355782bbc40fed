/**
 * The catalogue of images that many charts use: what they are, how long they take to start, where they listen, and what
 * their tools answer. `docs/reference/images.md` shows it. Images that a user describes take precedence.
 */

import type {
  CommandReply,
  ContainerProgram,
  IngressControllerName,
  RegistryImage,
} from '../../protocol/container-program.ts';
import { deviceImages } from './device-images.ts';
import { e2eImages } from './e2e-images.ts';

const mega = 1_000_000;
/** The time that a server takes as the task of a Job, which runs another command of its image. */
const taskMs = 5000;

/** Returns a server. Its ports are those on which it listens if its container declares none. */
function server(
  image: string,
  about: string,
  defaultPorts: readonly number[],
  more: ContainerProgram & { megabytes?: number } = {},
): RegistryImage {
  const { megabytes, ...workload } = more;
  const described = { image, about, workload: { startupMs: 500, taskMs, defaultPorts, ...workload } };
  return megabytes === undefined ? described : { ...described, sizeBytes: megabytes * mega };
}

/** Returns an ingress controller, or the proxy that one configures. It adds little to the time of a request. */
function ingressController(
  image: string,
  kind: IngressControllerName,
  defaultPorts: readonly number[],
  startupMs: number,
  about = 'an ingress controller',
): RegistryImage {
  const workload = { startupMs, ingressController: kind, latencyMs: 0.5, cpuMsPerRequest: 0.1, memoryBytes: 80 * mega };
  // ingress-nginx sees after 1 s that nginx has ended, and then waits for --post-shutdown-grace-period.
  return server(image, about, defaultPorts, kind === 'nginx' ? { ...workload, shutdownMs: 11_000 } : workload);
}

function coreDns(image: string): RegistryImage {
  return server(image, 'a DNS server', [53, 8080, 8181, 9153], { dnsServer: {} });
}

/** NodeLocal DNSCache listens for queries, probes and metrics, whatever its container declares. */
const cachePorts = [53, 8080, 9253];

const reply = (match: string, output: string): CommandReply => ({ match, output: `${output}\n` });

/** A shell without a terminal ends at once, so a pod of only `busybox` completes and then crash-loops. */
const shell: ContainerProgram = { startupMs: 0, exitAfterMs: 10, exitCode: 0, memoryBytes: mega };

/** Images whose own command serves nothing. */
const shells: readonly RegistryImage[] = [
  { image: 'busybox', about: 'small Unix tools', sizeBytes: 2_200_000, workload: shell },
  { image: 'registry.k8s.io/busybox', about: 'small Unix tools', sizeBytes: 1_100_000, workload: shell },
  { image: 'gcr.io/google-containers/busybox', about: 'small Unix tools', sizeBytes: 1_100_000, workload: shell },
  { image: 'alpine', about: 'a small Linux', sizeBytes: 3_400_000, workload: shell },
  { image: 'bash', about: 'a shell', sizeBytes: 6_400_000, workload: shell },
  { image: 'ubuntu', about: 'a Linux', sizeBytes: 30_000_000, workload: shell },
  { image: 'debian', about: 'a Linux', sizeBytes: 49_000_000, workload: shell },
  { image: 'centos', about: 'a Linux', sizeBytes: 84_000_000, workload: shell },
  { image: 'hello-world', about: 'prints a greeting', sizeBytes: 13_000, workload: shell },
  // The Job of the Kubernetes documentation: 2,000 digits of pi.
  {
    image: 'perl',
    about: 'a programming language',
    sizeBytes: 330_000_000,
    workload: { startupMs: 0, exitAfterMs: 5000, exitCode: 0 },
  },
];

const redisReplies = [{ onText: 'PING', content: '+PONG\r\n' }];
const postgresCommands = [reply('psql --version', 'psql (PostgreSQL) 17.5')];

const databases: readonly RegistryImage[] = [
  server('redis', 'a key-value store', [6379], { stock: 'redis', rawReplies: redisReplies }),
  server('valkey/valkey', 'a key-value store', [6379], { rawReplies: redisReplies }),
  server('postgres', 'a database', [5432], {
    stock: 'postgres',
    memoryBytes: 50 * mega,
    startupMs: 2000,
    rawReplies: [],
    commands: postgresCommands,
  }),
  server('ghcr.io/cloudnative-pg/postgresql', 'a database, as CloudNativePG runs it', [5432, 9187, 8000], {
    memoryBytes: 150 * mega,
    startupMs: 2000,
    rawReplies: [],
    commands: postgresCommands,
  }),
  server('mysql', 'a database', [3306], {
    stock: 'mysql',
    startupMs: 10_000,
    memoryBytes: 400 * mega,
    rawReplies: [],
  }),
  server('mariadb', 'a database', [3306], {
    stock: 'mariadb',
    memoryBytes: 100 * mega,
    startupMs: 4000,
    rawReplies: [],
  }),
  server('mongo', 'a document database', [27_017], {
    memoryBytes: 150 * mega,
    startupMs: 2000,
    rawReplies: [],
  }),
  server('memcached', 'a cache', [11_211], { rawReplies: [] }),
  server('influxdb', 'a time series database', [8086], { memoryBytes: 100 * mega, startupMs: 2000 }),
  server('clickhouse/clickhouse-server', 'a database for analysis', [8123, 9000], {
    memoryBytes: 400 * mega,
    startupMs: 3000,
  }),
  server('docker.elastic.co/elasticsearch/elasticsearch', 'a search engine', [9200, 9300], {
    startupMs: 20_000,
    memoryBytes: 1200 * mega,
    megabytes: 650,
  }),
  server('quay.io/coreos/etcd', 'a key-value store with consensus', [2379, 2380], {
    memoryBytes: 50 * mega,
    startupMs: 1000,
  }),
  server('quay.io/minio/minio', 'an object store', [9000, 9001], { memoryBytes: 120 * mega, startupMs: 1000 }),
];

const messaging: readonly RegistryImage[] = [
  server('rabbitmq', 'a message broker', [5672, 15_672, 15_692], {
    memoryBytes: 150 * mega,
    startupMs: 8000,
  }),
  server('nats', 'a message broker', [4222, 8222]),
  server('apache/kafka', 'an event log', [9092], { startupMs: 6000, memoryBytes: 600 * mega }),
  server('confluentinc/cp-kafka', 'an event log', [9092], { startupMs: 8000, memoryBytes: 600 * mega, megabytes: 430 }),
  server('quay.io/strimzi/kafka', 'an event log, as Strimzi runs it', [9090, 9091, 9092], {
    memoryBytes: 700 * mega,
    startupMs: 8000,
  }),
  server('zookeeper', 'a coordination service', [2181], {
    memoryBytes: 120 * mega,
    startupMs: 3000,
    commands: [reply('ruok', 'imok')],
  }),
];

/** The ports on which clients call databases and brokers. */
export const dataServerPorts: ReadonlySet<number> = new Set(
  [...databases, ...messaging]
    .flatMap(({ workload }) => workload?.defaultPorts?.slice(0, 1) ?? [])
    // These are also the ports of much else.
    .filter((port) => port !== 9000 && port !== 9090),
);

/** The index page of a web server's image. It is served as the page about the request, which shows the pod that has answered. */
export const stockPage = '<h1>It works!</h1>\n';

const web: readonly RegistryImage[] = [
  server('nginx', 'a web server', [80], {
    stock: 'nginx',
    files: { '/usr/share/nginx/html/index.html': stockPage },
    commands: [reply('nginx -v', 'nginx version: nginx/1.29.0')],
  }),
  server('httpd', 'a web server', [80], {
    stock: 'httpd',
    files: { '/usr/local/apache2/htdocs/index.html': stockPage },
  }),
  server('caddy', 'a web server', [80]),
  server('haproxy', 'a load balancer, which needs a configuration', []),
  ingressController('traefik', 'traefik', [80], 1000),
  server('tomcat', 'a Java web server', [8080], { memoryBytes: 150 * mega, startupMs: 3000 }),
  server('wordpress', 'a blog', [80], { memoryBytes: 80 * mega, startupMs: 3000 }),
  server('ghost', 'a blog', [2368], { memoryBytes: 180 * mega, startupMs: 5000 }),
  server('nextcloud', 'a file share', [80], { memoryBytes: 120 * mega, startupMs: 10_000, megabytes: 450 }),
  server('gitea/gitea', 'a Git server', [3000, 22], { memoryBytes: 130 * mega, startupMs: 3000 }),
  server('jenkins/jenkins', 'a build server', [8080, 50_000], { startupMs: 20_000, memoryBytes: 600 * mega }),
  server('sonarqube', 'a code analyser', [9000], { startupMs: 40_000, memoryBytes: 1500 * mega, megabytes: 600 }),
  server('registry', 'an image registry', [5000]),
  server('ghcr.io/stefanprodan/podinfo', 'a sample application', [9898, 9797], {
    replies: [
      { onPath: '/api/info', content: '{"color":"#34577c","message":"greetings from podinfo","version":"6.14.1"}' },
      { onPath: '/version', content: '{"commit":"unknown","version":"6.14.1"}' },
      { onPath: '/token/validate', content: '{"token_name":"test"}' },
      { onPath: '/token', content: '{"token":"a token of Troupe"}' },
    ],
  }),
  server('hashicorp/http-echo', 'answers a fixed text', [5678]),
  { image: 'registry.k8s.io/pause', about: 'holds the namespaces of a pod', sizeBytes: 320_000 },
  {
    image: 'gcr.io/google-containers/pause',
    about: 'does nothing, and opens no port',
    sizeBytes: 320_000,
    workload: { ports: [] },
  },
];

const observability: readonly RegistryImage[] = [
  server('quay.io/prometheus/prometheus', 'collects metrics', [9090], { startupMs: 2000, memoryBytes: 200 * mega }),
  server('quay.io/prometheus/alertmanager', 'sends alerts', [9093, 9094], { startupMs: 1000 }),
  server('quay.io/prometheus/node-exporter', 'shows the metrics of a node', [9100]),
  server('quay.io/prometheus-operator/prometheus-operator', 'the operator of Prometheus', [8080, 10_250], {
    memoryBytes: 40 * mega,
  }),
  server('quay.io/prometheus-operator/prometheus-config-reloader', 'reloads the configuration of a server', [8080]),
  server('registry.k8s.io/kube-state-metrics/kube-state-metrics', 'shows the API’s objects as metrics', [8080, 8081]),
  server('grafana/grafana', 'dashboards', [3000], { memoryBytes: 100 * mega, startupMs: 5000 }),
  server('grafana/loki', 'stores logs', [3100, 9095, 7946], { memoryBytes: 120 * mega, startupMs: 5000 }),
  server('grafana/tempo', 'stores traces', [3200, 4317, 4318], { memoryBytes: 80 * mega, startupMs: 3000 }),
  server('grafana/alloy', 'collects logs and metrics', [12_345], { memoryBytes: 120 * mega, startupMs: 2000 }),
  server('fluent/fluent-bit', 'forwards logs', [2020]),
  server('fluent/fluentd', 'forwards logs', [24_224], { memoryBytes: 80 * mega, startupMs: 3000 }),
  server('otel/opentelemetry-collector-contrib', 'forwards telemetry', [4317, 4318, 13_133], {
    memoryBytes: 80 * mega,
    startupMs: 1000,
  }),
  server('jaegertracing/all-in-one', 'stores and shows traces', [16_686, 4317, 4318, 14_269], { startupMs: 1000 }),
  server('docker.elastic.co/kibana/kibana', 'dashboards', [5601], {
    memoryBytes: 500 * mega,
    startupMs: 30_000,
    megabytes: 400,
  }),
];

const certificates: object = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: '$(secret-name)' },
  stringData: { ca: 'a certificate of Troupe', cert: 'a certificate of Troupe', key: 'a key of Troupe' },
};

/** Returns the program of a job that makes the certificate of a webhook. */
function certificateJob(image: string): RegistryImage {
  const workload = { exitAfterMs: 1000, applies: [certificates], mayBeRefused: true };
  return { image, about: 'writes a Secret with the certificate of a webhook, and ends', workload };
}

/** The certificates of KEDA's operator, which its other pods mount. Its chart names the Secret, its manifests do not. */
const kedaCertificates: readonly object[] = ['$(cert-secret-name)', 'kedaorg-certs'].map((name) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData: { 'ca.crt': 'a certificate', 'ca.key': 'a key', 'tls.crt': 'a certificate', 'tls.key': 'a key' },
}));

/** The key with which the speakers of MetalLB find each other. */
const membersKey: object = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: '$(METALLB_ML_SECRET_NAME)' },
  stringData: { secretkey: 'a key of Troupe' },
};

const consulCertificate: object = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: {
    name: '$(deployment-name%-webhook-cert-manager)-connect-inject-webhook-cert',
    annotations: { 'troupe/command': 'webhook-cert-manager' },
  },
  stringData: { 'tls.crt': 'a certificate', 'tls.key': 'a key' },
};

/** Returns a Secret with a password that a command of Argo CD makes. */
function passwordOf(command: string, name: string, field: string): object {
  const metadata = { name, annotations: { 'troupe/command': command } };
  return { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { [field]: 'a password of Troupe' } };
}

const argoPasswords = [
  passwordOf('redis-initial-password', 'argocd-redis', 'auth'),
  passwordOf('argocd-server', 'argocd-initial-admin-secret', 'password'),
];

const cluster: readonly RegistryImage[] = [
  ingressController('registry.k8s.io/ingress-nginx/controller', 'nginx', [80, 443, 8443, 10_254], 2000),
  ingressController('haproxytech/kubernetes-ingress', 'haproxy', [8080, 8443, 1024, 1042], 1000),
  ingressController('registry.opensource.zalan.do/teapot/skipper', 'skipper', [9999, 9911], 500),
  server('buoyantio/linkerd', 'a proxy between Services', [4140, 9990], {
    startupMs: 5000,
    meshProxy: 'linkerd',
    latencyMs: 0.5,
    memoryBytes: 150 * mega,
  }),
  ingressController('kong', 'kong', [8000, 8443, 8100], 3000, 'an API gateway, and the proxy of Kong’s controller'),
  server('kong/kubernetes-ingress-controller', 'configures Kong', [8080, 10_254, 10_255], { startupMs: 1000 }),
  server('ghcr.io/projectcontour/contour', 'configures the Envoys of Contour', [8000, 8001], { startupMs: 1000 }),
  certificateJob('registry.k8s.io/ingress-nginx/kube-webhook-certgen'),
  certificateJob('ghcr.io/jkroepke/kube-webhook-certgen'),
  server('quay.io/jetstack/cert-manager-controller', 'issues certificates', [9402, 9403], {
    memoryBytes: 35 * mega,
    startupMs: 1000,
  }),
  server('quay.io/jetstack/cert-manager-webhook', 'the webhook of cert-manager', [10_250, 6080], { startupMs: 1000 }),
  server('quay.io/jetstack/cert-manager-cainjector', 'gives webhooks their certificates', [9402], {
    memoryBytes: 35 * mega,
    startupMs: 1000,
  }),
  server('registry.k8s.io/external-dns/external-dns', 'writes DNS records', [7979]),
  server('registry.k8s.io/metrics-server/metrics-server', 'measures pods and nodes', [10_250], { startupMs: 2000 }),
  coreDns('registry.k8s.io/coredns/coredns'),
  coreDns('coredns/coredns'),
  server('registry.k8s.io/dns/k8s-dns-node-cache', 'a DNS cache on each node', cachePorts, {
    dnsCache: true,
    ports: cachePorts,
  }),
  server('quay.io/argoproj/argocd', 'deploys from Git', [8080, 8081, 8082, 8083, 8084], {
    memoryBytes: 80 * mega,
    startupMs: 3000,
    applies: argoPasswords,
    mayBeRefused: true,
  }),
  server('ghcr.io/fluxcd/source-controller', 'fetches sources for Flux', [8080, 9090, 9440], {
    memoryBytes: 40 * mega,
    startupMs: 1000,
  }),
  server('ghcr.io/fluxcd/kustomize-controller', 'deploys for Flux', [8080, 9440], {
    memoryBytes: 40 * mega,
    startupMs: 1000,
  }),
  server('ghcr.io/fluxcd/helm-controller', 'installs charts for Flux', [8080, 9440], {
    memoryBytes: 40 * mega,
    startupMs: 1000,
  }),
  server('quay.io/metallb/controller', 'gives Services external addresses', [7472, 9443], {
    applies: [membersKey],
    mayBeRefused: true,
  }),
  server('ghcr.io/kedacore/keda', 'scales by events', [8080, 8081], {
    memoryBytes: 50 * mega,
    startupMs: 2000,
    applies: kedaCertificates,
    mayBeRefused: true,
  }),
  server('hashicorp/vault', 'keeps secrets', [8200, 8201], { memoryBytes: 80 * mega, startupMs: 2000 }),
  server('hashicorp/consul', 'a service registry', [8500, 8600, 8300, 8301], {
    memoryBytes: 60 * mega,
    startupMs: 3000,
    replies: [{ onPath: '/v1/status/leader', content: '"127.0.0.1:8300"' }],
  }),
  server('hashicorp/consul-k8s-control-plane', 'connects Consul with Kubernetes', [8080, 9445], {
    memoryBytes: 40 * mega,
    startupMs: 1000,
    applies: [consulCertificate],
    mayBeRefused: true,
  }),
  server('quay.io/keycloak/keycloak', 'signs users in', [8080, 9000], { startupMs: 15_000, memoryBytes: 500 * mega }),
  server('ghcr.io/dexidp/dex', 'signs users in', [5556, 5557, 5558], { startupMs: 1000 }),
  server('quay.io/oauth2-proxy/oauth2-proxy', 'asks users to sign in', [4180, 44_180]),
  server('velero/velero', 'backs clusters up', [8085], { memoryBytes: 60 * mega, startupMs: 2000 }),
  ingressController('envoyproxy/envoy', 'contour', [10_000, 9901], 500, 'a proxy, also that of Contour'),
  server('istio/pilot', 'the control plane of Istio', [15_010, 15_012, 15_014, 15_017, 8080], {
    memoryBytes: 80 * mega,
    startupMs: 3000,
  }),
  ingressController('istio/proxyv2', 'istio', [15_000, 15_020, 15_021, 15_090], 2000, 'the proxy of Istio'),
];

const kubectlImages = ['bitnami', 'bitnamilegacy', 'rancher', 'alpine', 'registry.k8s.io'].map(
  (owner): RegistryImage => ({
    image: `${owner}/kubectl`,
    about: 'kubectl',
    workload: { ...shell, entrypoint: ['kubectl'] },
  }),
);

/** All images of the catalogue. */
export const wellKnownImages: readonly RegistryImage[] = [
  ...shells,
  ...kubectlImages,
  ...databases,
  ...messaging,
  ...web,
  ...observability,
  ...cluster,
  ...deviceImages,
  ...e2eImages,
];
