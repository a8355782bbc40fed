/** What names, images and ports commonly mean. All of it is general: nothing here knows a certain application. */

/** Splits a name into its words: `cartDB_v2` has `cart`, `db` and `v2`. */
export function wordsOf(name: string): string[] {
  const spaced = name.replace(/([a-z])([A-Z])/g, '$1 $2').toLowerCase();
  return spaced.split(/[^a-z0-9]+/).filter((word) => word !== '');
}

/** Returns a test for names that have one of these words, or pairs of words written as one. */
function anyOf(list: string): (words: readonly string[]) => boolean {
  const known = new Set(list.split(' '));
  const has = (word: string) => known.has(word) || known.has(word.replace(/(service|svc|s)$/, ''));
  return (words) => words.some((word, i) => has(word) || has(word + (words[i + 1] ?? '')));
}

/** A database, cache, broker or registry. */
export interface StoreProduct {
  readonly kind: 'database' | 'cache' | 'queue' | 'registry' | 'index';
  /** The names of its images. The first one is its own. */
  readonly names: readonly string[];
  /** The ports that hardly anything else uses. */
  readonly ports: readonly number[];
}

const store = (kind: StoreProduct['kind'], names: string, ...ports: number[]) => ({
  kind,
  names: names.split(' '),
  ports,
});

/** An `index` is a store that often holds only logs, traces or metrics. */
export const storeProducts: readonly StoreProduct[] = [
  store('database', 'postgres postgresql postgis timescaledb pgvector spilo', 5432),
  store('database', 'mysql mariadb percona', 3306),
  store('database', 'mongo mongodb documentdb', 27_017),
  store('database', 'mssql sqlserver', 1433),
  store('database', 'oracle', 1521),
  store('database', 'cockroach cockroachdb', 26_257),
  store('database', 'couchdb', 5984),
  store('database', 'neo4j', 7687),
  store('database', 'qdrant', 6333),
  store('database', 'dynamodb'),
  store('database', 'couchbase'),
  store('database', 'etcd', 2379),
  store('cache', 'redis valkey keydb dragonfly', 6379),
  store('cache', 'memcached memcache', 11_211),
  store('cache', 'hazelcast', 5701),
  store('queue', 'rabbitmq rabbit amqp', 5672),
  store('queue', 'kafka redpanda', 9092),
  store('queue', 'nats', 4222),
  store('queue', 'activemq artemis', 61_616),
  store('queue', 'pulsar', 6650),
  store('queue', 'mosquitto emqx mqtt', 1883),
  store('registry', 'zookeeper', 2181),
  store('registry', 'consul', 8500),
  store('registry', 'nacos', 8848),
  store('registry', 'vault'),
  store('index', 'elasticsearch opensearch', 9200),
  store('index', 'cassandra scylla', 9042),
  store('index', 'clickhouse', 8123),
  store('index', 'solr', 8983),
  store('index', 'influxdb'),
  store('index', 'minio'),
];

/** Words that follow the name of a product in its images: `redis-stack-server`, but not `redis-commander`. */
const edition = /^(server|stack|local|cluster|sentinel|ha|repmgr|galera|community|enterprise|oss|db|photon|\d+)$/;

/** Returns the store that a name ends with. */
export function storeNamed(words: readonly string[]): StoreProduct | undefined {
  const last = words.findLast((word) => !edition.test(word)) ?? '';
  return storeProducts.find(({ names }) => names.includes(last));
}

/** Proxies in front of stores. They use the ports of stores, but hold no data. */
export const isStoreProxy = anyOf('pgbouncer pgpool pgcat proxysql haproxy twemproxy mongos maxscale proxy');

export const isStoreWord = anyOf('db database cache');

/** Returns what a name has besides words for stores and services: `cart` for both `cart-service` and `cart-redis`. */
export function stemOf(words: readonly string[]): string {
  const own = words.filter((word) => !isStoreWord([word]) && !storeNamed([word]));
  return own.join('').replace(/(service|svc)$/, '');
}

/** The products that collect, store and show logs, metrics and traces. */
export const telemetryProducts =
  'jaeger zipkin prometheus grafana alertmanager loki tempo mimir thanos kibana logstash fluentd fluentbit filebeat ' +
  'promtail alloy statsd datadog newrelic kiali pyroscope telegraf victoriametrics skywalking otelcol';

export const isTelemetry = anyOf(
  `${telemetryProducts} otelcollector otelagent opentelemetrycollector nodeexporter statemetrics tracingserver`,
);

/** Returns whether a container only watches the others of its pod. */
export function isObserver({ name, image = '' }: { readonly name: string; readonly image?: string }): boolean {
  const words = wordsOf(`${name} ${image.split('/').at(-1)?.split(/[:@]/, 1)[0]}`);
  return isTelemetry(words) || words.some((word) => /exporter$|^metrics$/.test(word));
}

/** Settings that say where telemetry goes. */
export const isTelemetrySetting = anyOf(`${telemetryProducts} otel otlp tracing trace metrics sentry apm collector`);

export const isLoadGenerator = anyOf(
  'load loadgen loadgenerator loadtest loadtester trafficgen trafficgenerator locust k6 jmeter gatling fortio vegeta ' +
    'artillery wrk wrk2 simulator bot virtualcustomer virtualuser',
);

/** `load` alone is a load generator, but not with these. */
export const isBalancer = anyOf('balancer balancing');

/** Workloads that work in the background, even if they have a Service. */
export const isWorker = anyOf(
  'worker consumer sidekiq celery resque cron scheduler controller operator queue job jobservice dispatch ' +
    'dispatcher processor indexer reaper cleaner backup webhook',
);

/** Workloads that take their work from a queue. */
export const isConsumer = anyOf('worker consumer sidekiq celery resque queue dispatch dispatcher processor subscriber');

/** Workloads that pass requests on to others. */
export const isGateway = anyOf('gateway apigateway edge ingress proxy nginx envoy haproxy traefik caddy varnish');

const hasPageWord = anyOf('frontend front storefront ui webui web webapp www website portal');

/** Returns whether a name is that of a workload that serves pages. */
export function isFrontEnd(words: readonly string[]): boolean {
  return hasPageWord(words) || words.some((word) => word.endsWith('page'));
}

/** Servers that answer only while the application does not. */
export const isStandby = anyOf('maintenance error errorpage defaultbackend fallback placeholder holding sorry outage');

/** Servers for the team rather than for its users. */
export const isSideTool = anyOf(
  'admin adminer pgadmin phpmyadmin flower mailhog mailpit maildev swagger doc storybook preview staging debug ' +
    'redirect redirector metric exporter status',
);

/** Programs that may do their work twice if two of them run. */
export const isSingleton = anyOf('scheduler beat celerybeat cron clock clockwork leader singleton master primary bot');

/** What an application commonly does without: its callers often tolerate errors. */
export const isCommonlyOptional = anyOf(
  'ad advert advertising advertisement banner promo promotion mail email mailer smtp mailhog mailpit sms notify ' +
    'notifier notification recommend recommender recommendation suggestion flag flagd featureflag unleash flipt ' +
    'analytics audit rating review ai assistant chatbot dex sso scanner trivy clamav',
);

/** What is asked when a program starts: configuration and service discovery. */
export const isNeededAtStart = anyOf('configserver eureka discoveryserver serviceregistry');

/** Settings with addresses that a program does not call: its own, or those that it allows or sends browsers to. */
export const isNotCalled = anyOf(
  'cors origin allowed allow allowlist whitelist trusted redirect callback public advertised advertise noproxy ' +
    'listen listener bind issuer audience',
);

/** Ports and Services that are not for requests. */
export const isForMonitoring = anyOf('metric monitoring prometheus exporter health healthz admin management debug jmx');
