/** Tells what a workload is by its image, its ports and its name. */

import { parseReference } from '../../../protocol/image-reference.ts';
import type { Configuration } from '../../assumptions/named-hosts.ts';
import type { AppWorkload } from '../application.ts';
import { type IndexedWorkload, isOnlyMonitored } from './parts.ts';
import {
  isBalancer,
  isLoadGenerator,
  isObserver,
  isStoreProxy,
  isStoreWord,
  isTelemetry,
  type StoreProduct,
  storeNamed,
  storeProducts,
  wordsOf,
} from './vocabulary.ts';

/** The role of a workload, and why it has it. */
export interface WorkloadRole {
  readonly role: AppWorkload['role'];
  readonly reason: string;
  /** Set for a tool of telemetry that has another role. */
  readonly isTelemetry?: boolean;
  /** What it is, or is a proxy for. */
  readonly product?: StoreProduct | undefined;
}

/** The roles of all workloads. */
export type Roles = Map<IndexedWorkload, WorkloadRole>;

/** Returns the role that a workload has by itself. The calls may show later that a server is a worker. */
export function roleOf({ main, words, services }: IndexedWorkload): WorkloadRole {
  const path = parseReference(main.container.image ?? '').path.split('/');
  // `mssql/server` has its name in the folder.
  const image = wordsOf(path.slice(path.at(-1) === 'server' ? -2 : -1).join('-'));
  const byImage = `image ${path.at(-1)}`;
  const ports = [
    ...(main.container.ports ?? []).map(({ containerPort }) => containerPort),
    ...services.flatMap((service) => service.ports.map(({ port }) => port)),
  ];
  const served = services.find((service) => !isOnlyMonitored(service));
  const isExporter = image.at(-1) === 'exporter' && (!served || ports.some((port) => port >= 9100 && port < 10_000));
  // The proxies of a mesh go on without its control plane.
  const isOfMesh = /^istio[\w-]*\/pilot$/.test(path.slice(-2).join('/'));
  if (isTelemetry(image) || isExporter || isOfMesh) return { role: 'telemetry', reason: byImage };
  const named = storeNamed(image);
  if (named !== undefined && served !== undefined) return { role: 'store', reason: byImage, product: named };
  if (isTelemetry(words)) return { role: 'telemetry', reason: 'its name' };
  // A chat bot with a Service is a server.
  const isLoad = (name: readonly string[]) =>
    isLoadGenerator(name) && !isBalancer(name) && !(served && ['bot', 'simulator'].some((one) => name.includes(one)));
  if (isLoad(image) || isLoad(words)) return { role: 'load-generator', reason: isLoad(image) ? byImage : 'its name' };
  if (served === undefined) return { role: 'worker', reason: 'no Service for requests' };
  const port = served.ports[0]?.port;
  const product = storeProducts.find((one) => [port, ports[0]].some((own) => one.ports.includes(own ?? 0)));
  if (isStoreProxy(image) || isStoreProxy(words)) return { role: 'server', reason: 'has a Service', product };
  const isNamedLikeIt = product?.names.some((name) => words.includes(name)) || isStoreWord(words);
  // Applications also listen on the ports from 8000 to 9999 that some stores have.
  const own = product?.ports[0] ?? 0;
  if (product !== undefined && (isNamedLikeIt || own < 8000 || own > 9999))
    return { role: 'store', reason: `port ${own}`, product };
  const isStore = isStoreWord(words.slice(-1)) && words.at(-1) !== 'cache';
  if (isStore || storeNamed(words)) return { role: 'store', reason: 'its name', product: storeNamed(words) };
  return { role: 'server', reason: 'has a Service' };
}

/** The address or the file of SQLite or H2. */
export const databaseFile = /^sqlite3?$|sqlite3?(\+\w+)?:|jdbc:h2:(?!tcp)|\.sqlite3?$|(^|=)(file:|\.?\/)\S*\.db$/i;

/** Finds the setting by which a program keeps a database in a file of its own. */
export function findLocalDatabase(
  { containers }: IndexedWorkload,
  configuration: Configuration,
): Pick<AppWorkload, 'localDatabase'> {
  const settings = containers
    .filter(({ isTask, container }) => !isTask && !isObserver(container))
    .flatMap((one) => [
      ...Object.entries(configuration.variablesOf(one)).map(([name, value]) => [`env ${name}`, value] as const),
      ...(one.container.args ?? []).map((value) => ['its arguments', value] as const),
    ]);
  const found = settings.find(
    ([name, value]) =>
      (databaseFile.test(value) || (/sqlite/i.test(name) && !/^(false|no|0|)$/i.test(value))) &&
      !/memory|:mem:/.test(value),
  );
  return found === undefined ? {} : { localDatabase: found[0] };
}

const javaImage = /jdk|jre|temurin|corretto|tomcat|wildfly|jetty|spring|keycloak/;

/** Returns whether a workload shows signs of a JVM. */
export function isJava({ main: { container } }: IndexedWorkload, variables: readonly string[]): boolean {
  const { image = '', command = [], args = [], readinessProbe, livenessProbe, startupProbe } = container;
  const paths = [readinessProbe, livenessProbe, startupProbe].map((probe) => probe?.httpGet?.path ?? '');
  return (
    javaImage.test(image) ||
    variables.some((name) => /^(_?JAVA|JDK|JVM|SPRING|QUARKUS|MICRONAUT|CATALINA)_/.test(name)) ||
    [...command, ...args].some((word) => /(^|[ /])java( |$)|\.jar\b/.test(word)) ||
    paths.some((path) => /\/actuator\b|^\/q\/health/.test(path))
  );
}
