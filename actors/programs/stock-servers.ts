/** What is known of a few official images, as long as a pod runs them as they come. */

import type { ContainerProgram, StockServerName } from '../../protocol/container-program.ts';
import type { ContainerConfig } from '../../protocol/messages/cri.ts';
import { originalRepository } from './mirrors.ts';

/** A server with the configuration of its image. */
export interface StockServer {
  readonly port: number;
  /** The folders in which a mounted file changes its configuration. */
  readonly settings: RegExp;
  /** The folder of a web server's pages. */
  readonly root?: string;
  /** What it logs when it is ready. */
  readonly ready?: string;
  /** The variables of which a database needs one, and what it says without any. */
  readonly password?: { readonly names: RegExp; readonly error: string };
}

const mysql = (error: string): StockServer => ({
  port: 3306,
  settings: /^\/etc\/(my\.cnf|mysql)/,
  ready: 'ready for connections.',
  password: {
    names: /^(MYSQL|MARIADB)_((RANDOM_)?ROOT_PASSWORD|ALLOW_EMPTY_)/,
    error: `[ERROR] [Entrypoint]: Database is uninitialized and password option is not specified\n\tYou need to specify one of ${error}`,
  },
});

/** The stock servers, by the names of their images. */
export const stockServers: Readonly<Record<StockServerName, StockServer>> = {
  nginx: { port: 80, settings: /^\/(etc\/nginx|docker-entrypoint)/, root: '/usr/share/nginx/html' },
  httpd: { port: 80, settings: /^\/usr\/local\/apache2(\/conf|\/?$)/, root: '/usr/local/apache2/htdocs' },
  redis: { port: 6379, settings: /redis\.conf/ },
  postgres: {
    port: 5432,
    settings: /postgresql\.conf|initdb/,
    ready: 'LOG:  database system is ready to accept connections',
    password: {
      names: /^POSTGRES_(PASSWORD(_FILE)?|HOST_AUTH_METHOD)$/,
      error:
        'Error: Database is uninitialized and superuser password is not specified.\n' +
        '       You must specify POSTGRES_PASSWORD to a non-empty value for the superuser.',
    },
  },
  mysql: mysql('MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD and MYSQL_RANDOM_ROOT_PASSWORD'),
  mariadb: mysql('MARIADB_ROOT_PASSWORD, MARIADB_ALLOW_EMPTY_ROOT_PASSWORD and MARIADB_RANDOM_ROOT_PASSWORD'),
};

/** What a pod says about a container's server. */
export interface ServerSettings {
  readonly image: string;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly variables: readonly string[];
  readonly mountPaths: readonly string[];
}

/** Returns the server of an official image. Other builds, such as Bitnami's, have other settings. */
function officialServer({ stock }: ContainerProgram, image: string): StockServer | undefined {
  return stock !== undefined && originalRepository(image).startsWith('docker.io/library/')
    ? stockServers[stock]
    : undefined;
}

/** Returns the server that a container runs, unless the pod may have changed where it listens or what it serves. */
export function findStockServer(workload: ContainerProgram, settings: ServerSettings): StockServer | undefined {
  const { image, command = [], args = [], variables, mountPaths } = settings;
  const server = officialServer(workload, image);
  const line = [...command, ...args].join(' ');
  const isChanged =
    (line !== '' &&
      (!line.includes(workload.stock ?? '') || /conf|\/etc\/|\.sh\b|sentinel|[pP]ort|Listen| -p/.test(line))) ||
    variables.some((name) => /^(PGPORT|MYSQL_TCP_PORT)$/.test(name)) ||
    mountPaths.some((path) => server?.settings.test(path));
  return isChanged ? undefined : server;
}

const serverByConfig = new WeakMap<ContainerConfig, StockServer | undefined>();

/** Returns the same for a container that runs. */
export function stockServerOf(config: ContainerConfig, workload: ContainerProgram): StockServer | undefined {
  if (workload.stock === undefined) return undefined;
  if (!serverByConfig.has(config)) {
    const mountPaths = Object.keys({ ...config.files, ...config.volumes, ...config.mounts });
    serverByConfig.set(
      config,
      findStockServer(workload, { ...config, variables: Object.keys(config.env), mountPaths }),
    );
  }
  return serverByConfig.get(config);
}

/** Returns whether a container runs the entry point of an official database, which initializes its data directory. */
export function initializesDatabase(config: ContainerConfig, workload: ContainerProgram): boolean {
  const { image, command, args: [first = '-'] = [] } = config;
  const isDatabase = officialServer(workload, image)?.password !== undefined;
  return isDatabase && command === undefined && /^(-|(postgres|mysqld|mariadbd)$)/.test(first);
}

/** Returns what the entry point of a database says if it has no password, and so ends. */
export function findMissingPassword(config: ContainerConfig, workload: ContainerProgram): string | undefined {
  const { image, env } = config;
  const password = officialServer(workload, image)?.password;
  if (password === undefined || !initializesDatabase(config, workload)) return undefined;
  return Object.entries(env).some(([name, value]) => value !== '' && password.names.test(name))
    ? undefined
    : password.error;
}
