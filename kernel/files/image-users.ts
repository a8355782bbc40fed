/** The users that well-known images run as: the `USER` of their Dockerfiles. An image without one has the uid 0. */

const systems = 'busybox alpine debian ubuntu centos';

/** The images of each user. An image whose user has changed between recent versions is left out. */
const imagesByUser: Readonly<Record<string, string>> = {
  0: `${systems} registry.k8s.io/busybox gcr.io/google-containers/busybox bash perl hello-world redis valkey/valkey
    postgres mysql mariadb mongo influxdb rabbitmq nats zookeeper nginx httpd caddy traefik tomcat wordpress ghost
    nextcloud registry`,
  472: 'grafana/grafana',
  999: 'quay.io/argoproj/argocd',
  1000: 'quay.io/keycloak/keycloak',
  '1000:0': 'docker.elastic.co/elasticsearch/elasticsearch',
  '65535:65535': 'registry.k8s.io/pause',
  haproxy: 'haproxy',
  jenkins: 'jenkins/jenkins',
  memcache: 'memcached',
};

const users: ReadonlyMap<string, string> = new Map(
  Object.entries(imagesByUser).flatMap(([user, images]) => images.split(/\s+/).map((image) => [image, user] as const)),
);

/** Returns the user of an image of the catalogue, by its name there. */
export function userOfImage(image: string): string | undefined {
  return users.get(image);
}

const systemImage = new RegExp(`(^|/)(${systems.replaceAll(' ', '|')})([:@][^/]*)?$`);

/** Returns whether an image has the name of an operating system. */
export function isSystemImage(image: string): boolean {
  return systemImage.test(image);
}
