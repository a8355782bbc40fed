/** Tells whether a command line starts the server of a well-known image, or one of its tools, which end. */

import { wellKnownImages } from './catalogue.ts';
import { describingRepository } from './mirrors.ts';

/** A container's image, and what it sets in place of the image's entry point and command. */
interface ContainerCommand {
  readonly image?: string | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
}

/** The official images that serve by default. */
const officialServers: ReadonlySet<string> = new Set(
  wellKnownImages.flatMap(({ image, workload }) =>
    workload?.defaultPorts && !image.includes('/') ? `docker.io/library/${image}` : [],
  ),
);
/** The other images of the catalogue that do. */
const otherServers =
  /^registry\.k8s\.io\/pause$|\/(valkey|elasticsearch|kibana|clickhouse-server|etcd|apache\/kafka|cp-kafka|grafana|prometheus|alertmanager|jenkins|gitea|envoy)$/;

const entryPoint = /(^|\/)(docker-)?entrypoint(\.sh)?$/;
const serverProgram =
  /(^|\/)((redis|valkey|rabbitmq|nats|clickhouse)-server|postgres|mysqld|mariadbd|mongod|memcached|influxd|etcd|elasticsearch|eswrapper|nginx|httpd|(httpd|apache2)-foreground|haproxy|traefik|pause)$/;
/** The options with which a server does something else and ends, or goes to the background. */
const endingOption = /^(-V|--(version|help|initialize.*|bootstrap|single|repair|fork|daemonize))$/;

/** Returns the command line of a container without the script of the official entry points. */
export function programLine({ command = [], args = [] }: ContainerCommand): readonly string[] {
  const argv = [...command, ...args];
  return entryPoint.test(argv[0] ?? '') ? argv.slice(1) : argv;
}

/** Returns whether a container starts the server of its image, which never completes, also in a Job. */
export function startsServer(container: ContainerCommand): boolean {
  const repository = describingRepository(container.image ?? '');
  if (!officialServers.has(repository) && !otherServers.test(repository)) return false;
  const argv = programLine(container);
  const [name = '-'] = argv;
  if (argv.some((word, i) => endingOption.test(word) && argv[i + 1] !== 'no')) return false;
  if (/(^|\/)nginx$/.test(name)) return argv.some((word) => word.includes('daemon off'));
  if (/(^|\/)httpd$/.test(name)) return argv.some((word) => word.includes('FOREGROUND'));
  if (repository.endsWith('/haproxy') && argv.includes('-c')) return false;
  return name.startsWith('-') || serverProgram.test(name);
}
