/** Tests of which machines run a server, and of whom a server lets in. */

import { expect, test } from 'vitest';
import { type Admissions, type AdmittedMachine, revoke } from './admissions.ts';
import { enrolServer } from './member-servers.ts';
import { formatServerConfig } from './server-config.ts';

const machine = (name: string, role: AdmittedMachine['role']): AdmittedMachine => ({
  name,
  role,
  keys: { cluster: `KEY-${name}` },
  joinedAt: 0,
  nodes: [],
  ...(name !== 'a' && { token: 't' }),
});
const enrol = (admissions: Admissions, host: string, at = host) =>
  enrolServer(admissions, {
    server: {
      host,
      address: `${at}:1`,
      route: `${at}:2`,
      pin: `PIN-${host}`,
      keys: { peers: `P${host}`, streams: `S${host}` },
    },
    operator: { cluster: `O${host}`, labs: `L${host}` },
  });
const admitted: Admissions = {
  tokens: [],
  machines: [...['a', 'b', 'c', 'd'].map((name) => machine(name, 'control')), machine('n', 'nodes')],
};
const three = ['a', 'b', 'c'].reduce((all, host) => enrol(all, host), admitted);
const replicated: Admissions = { ...three, isReplicated: true };

function configOfB(admissions: Admissions): string {
  const place = { listen: { host: 'b', port: 1 }, advertisedHost: 'b', routePort: 2 };
  const store = { folder: '/f', storeBytesMax: 1, syncsWrites: true, generation: 0 };
  const settings = { ...store, place, host: 'b', isFirst: false, cluster: 'c', addons: [], publicKeyOf: String };
  return formatServerConfig(settings, admissions);
}

test('only three control machines run a server, each at an address of its own', () => {
  expect(enrol(three, 'b')).toEqual(three);
  expect(enrol(three, 'd')).toEqual(three);
  expect(() => enrol(admitted, 'n')).toThrow('may not run a NATS server');
  expect(() => enrol(three, 'b', 'c')).toThrow('has an address of the one on c');
});

test('a machine that replaces another gets its name in NATS, and the revoked one keeps no key, pin or route', () => {
  const replaced = enrol(revoke(replicated, 'a', 0).admissions, 'd');
  expect(replaced.servers?.at(-1)).toMatchObject({ host: 'd', name: three.servers?.[0]?.name });
  const ofA = ['KEY-a', 'PIN-a', 'Pa,', 'Sa,', 'Oa,', 'La,', '//a:2'];
  expect(ofA.filter((one) => configOfB(replicated).includes(one))).toEqual(ofA);
  expect(ofA.filter((one) => configOfB(replaced).includes(one))).toEqual([]);
});

test('the only server cannot be revoked', () => {
  expect(() => revoke(three, 'a', 0)).toThrow('belongs to the first host');
});

test('a server that stands by lets no host in, and a host with nodes can never ask to run one', () => {
  expect(configOfB(three)).not.toContain('KEY-');
  expect(
    configOfB(replicated)
      .match(/troupe-join\.server\.\w/g)
      ?.map((one) => one.at(-1)),
  ).toEqual(['a', 'b', 'c', 'd']);
});
