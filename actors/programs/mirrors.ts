/** Finds the image of the catalogue that an image is a copy of: in a mirror, a pull-through cache, or Bitnami's build. */

import { parseReference, repositoryOf } from '../../protocol/image-reference.ts';
import { wellKnownImages } from './catalogue.ts';

const references = wellKnownImages.map(({ image }) => parseReference(image));
const repositories = new Set(references.map(repositoryOf));
/** A single name such as `busybox` in `registry.k8s.io/busybox` says too little. */
const byPath = new Map(references.flatMap((one) => (one.path.includes('/') ? [[one.path, repositoryOf(one)]] : [])));

/** Registries, and folders of registries, in which a single name is that of an official image of Docker Hub. */
const hubMirror = /^(mirror\.gcr\.io|(.*\.)?docker\.io|docker-?hub([-.].*)?)$/;

/** The images that Kubernetes's e2e tests build from an official one, without a change. */
const rebuiltImage = /\/e2e-test-images\/(busybox|nginx|httpd|perl)$/;

/** Bitnami's builds of stores, by the images that they behave like. Its web servers have other ports. */
const bitnamiPaths: ReadonlyMap<string, string> = new Map([
  ...['redis', 'mysql', 'mariadb', 'memcached', 'rabbitmq', 'nats', 'zookeeper', 'influxdb'].map(
    (name) => [name, `library/${name}`] as const,
  ),
  ['postgresql', 'library/postgres'],
  ['mongodb', 'library/mongo'],
  ['valkey', 'valkey/valkey'],
  ['kafka', 'apache/kafka'],
  ['etcd', 'coreos/etcd'],
  ['minio', 'minio/minio'],
  ['elasticsearch', 'elasticsearch/elasticsearch'],
  ['clickhouse', 'clickhouse/clickhouse-server'],
  ['keycloak', 'keycloak/keycloak'],
]);

/** Returns the repository that an image is an exact copy of, if the catalogue has it; otherwise its own. */
export function originalRepository(image: string): string {
  const reference = parseReference(image);
  const own = repositoryOf(reference);
  if (repositories.has(own)) return own;
  const parts = own.split('/');
  const isOfficial = hubMirror.test(parts.at(-2) ?? '') || rebuiltImage.test(own);
  const paths = isOfficial ? [`library/${parts.at(-1)}`] : parts.map((_, i) => parts.slice(i + 1).join('/'));
  return paths.map((path) => byPath.get(path)).find(Boolean) ?? own;
}

/** Returns the repository of the catalogue that describes an image, if there is one; otherwise its own. */
export function describingRepository(image: string): string {
  const original = originalRepository(image);
  const [name = '', folder = ''] = original.split('/').reverse();
  return (folder.startsWith('bitnami') && byPath.get(bitnamiPaths.get(name) ?? '')) || original;
}
