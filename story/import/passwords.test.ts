/** Which texts of an object an import takes for passwords. */

import { expect, test } from 'vitest';
import { PasswordReplacer } from './passwords.ts';

const variable = (name: string, value: string) => ({ env: [{ name, value }] });
const file = (text: string) => ({ data: { 'app.conf': text } });
const applied = (part: object) => ({ annotations: { 'last-applied-configuration': JSON.stringify(part) } });

/** Each has its password where it is given one. */
const holders: readonly ((password: string) => object)[] = [
  (password) => variable('DB_PASSWORD', password),
  (password) => variable('PGPASSWORD', password),
  (password) => variable('SMTP_PASS', password),
  (password) => variable('JWT_SECRET', password),
  (password) => variable('AWS_SECRET_ACCESS_KEY', password),
  (password) => variable('DATABASE_URL', `postgres://app:${password}@db:5432/app?sslmode=disable`),
  (password) => variable('REDIS', `redis://:${password}@a,redis://:${password}@b`),
  (password) => variable('DSN', `app:${password}@tcp(db:3306)/app`),
  (password) => variable('JDBC', `jdbc:mysql://db/app?user=app&password=${password}&ssl=true`),
  (password) => variable('ADO', `Server=db;Password=${password};Pooling=true`),
  (password) => variable('JAVA_OPTS', `-Xmx1g -Ddb.password=${password} -server`),
  (password) => ({ args: [`--db-password=${password}`, '--requirepass', password, '--port', '1'] }),
  (password) => ({ command: ['sh', '-c', `PGPASSWORD='${password}' psql && login --password ${password} --quiet`] }),
  (password) => ({ httpHeaders: [{ name: 'Authorization', value: password }] }),
  (password) => ({ data: { dbPassword: password, host: 'db' } }),
  (password) => file(`db:\n  password: ${password}\n  token: "${password}"\n  host: db\n`),
  (password) => file(`[db]\npassword = ${password}\nrequirepass ${password}\n`),
  (password) => file(JSON.stringify({ session: { secret: password } })),
  (password) => file(`-----BEGIN PRIVATE KEY-----${password.replace(/\W/g, '')}-----END PRIVATE KEY-----`),
  (password) => ({ spec: { auth: { rootPassword: password } } }),
  (password) => applied({ kind: 'Pod', spec: { containers: [variable('DB_PASSWORD', password)] } }),
];

test.each(holders.map((holder) => [JSON.stringify(holder('x')), holder] as const))('replaces it in %s', (_, holder) => {
  for (const password of ['x', 'Zq7x9', 'p@ss/w#rd$1', '4711'])
    expect(new PasswordReplacer().replace(holder(password))).toEqual(holder('placeholder'));
});

test.each(['https://ci:%@registry/@shop/api', 'mongodb://app:%@db/app?appName=a@b'])('keeps the host of %s', (url) => {
  const given = variable('URL', url.replace('%', 'x'));
  expect(new PasswordReplacer().replace(given)).toEqual(variable('URL', url.replace('%', 'placeholder')));
});

test.each([
  variable('ALLOW_EMPTY_PASSWORD', 'yes'),
  variable('DB_PASSWORD', ''),
  variable('DB_PASSWORD_FILE', 'password.txt'),
  variable('TOKEN', '/var/run/secrets/token'),
  variable('BYPASS', 'cache'),
  variable('ROUTING_KEY', 'orders'),
  variable('URL', 'postgres://app:$(PASSWORD)@db/app'),
  variable('URL', 'http://registry:4873/@shop/api'),
  { args: ['--ask-password', '--verbose'] },
  { command: ['sh', '-c', 'PGPASSWORD="$PASSWORD" psql --password=$(cat)'] },
  { labels: { token: 'ring' }, selector: { token: 'ring' } },
  { annotations: { 'nginx.ingress.kubernetes.io/auth-secret': 'login' } },
  { env: [{ name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'db', key: 'password' } } }] },
  { spec: { existingSecret: 'db' } },
  file('password:\n  file: a\n'),
])('keeps %j', (part) => {
  expect(new PasswordReplacer().replace(part)).toBe(part);
});
