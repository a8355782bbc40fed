/** The Debian packages that the test images are made from. `.ci/run` installs them. */

export const imagePackages = [
  'gosu',
  'mariadb-server',
  'musl-tools',
  'nats-server',
  'nginx',
  'php-cli',
  'php-mysql',
  'postgresql',
  'python3',
  'redis-server',
  'tzdata',
];
