/** Goal: real programs get what they need beyond their own container: names, the API, volumes, ports and a terminal. */

import { describe, expect, test } from 'vitest';
import { beginFaultIn } from '../fault-words.ts';
import { hasImages } from './images/has-images.ts';
import { LinuxPods } from './pod.ts';

const python = (script: string) => `python3 -u - <<'END'\n${script}\nEND`;
const inData = { workingDir: '/data', volumeMounts: [{ name: 'data', mountPath: '/data' }] };
const volumes = [{ name: 'data', emptyDir: {} }];
/** Returns another container of the pod, which has the same volume. */
const beside = (script: string) => ({ name: 'other', image: 'machine', command: ['bash', '-c', script], ...inData });

/** Defines a function that prints the code of a response, and the number of its answers. */
const askDns = `
import socket, struct
def ask(name, type):
  s = socket.socket(type=socket.SOCK_DGRAM); s.settimeout(2); s.connect(('10.96.0.10', 53))
  s.send(struct.pack('>6H', 7, 0x100, 1, 0, 0, 0) + b''.join(bytes([len(l)]) + l.encode() for l in name.split('.')) + struct.pack('>xHH', type, 1))
  try: _, flags, _, answers = struct.unpack('>4H', s.recv(512)[:8]); print(flags & 15, answers)
  except TimeoutError: print('silence')`;

describe.skipIf(!hasImages)('the files and sockets of real programs', { timeout: 120_000 }, () => {
  test("the C library's resolver finds Services, aliases and addresses, also over TCP", () => {
    using pods = new LinuxPods();
    const externalName = 'kubernetes.default.svc.cluster.local';
    pods.create('Service', 'alias', { spec: { type: 'ExternalName', externalName } });
    const script = `for name in kubernetes alias 10.96.0.1 none.default.svc.cluster.local.; do echo $(getent hosts $name); done
      RES_OPTIONS=use-vc getent hosts kubernetes.default | wc -l`;
    const found = `10.96.0.1 ${externalName}`;
    expect(pods.run(script).log).toEqual([found, `${found} alias.default.svc.cluster.local`, found, '', '1']);
    expect(pods.omissions).toEqual([]);
  });

  test('a query gets its records, its error, or silence', () => {
    using pods = new LinuxPods();
    const service = 'kubernetes.default.svc.cluster.local';
    const script = python(
      `${askDns}\nask('_https._tcp.${service}', 33); ask('${service}', 28); ask('x.${service}', 1)`,
    );
    expect(pods.run(script).log).toEqual(['0 1', '0 0', '3 0']);
    beginFaultIn(pods.cluster, 'pause dns');
    expect(pods.run(python(`${askDns}\nask('${service}', 1)`)).log).toEqual(['silence']);
  });

  test('a client verifies the API server, writes to it and watches it', () => {
    using pods = new LinuxPods();
    const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' };
    const subjects = [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }];
    pods.create('ClusterRoleBinding', 'all', { roleRef, subjects }, 'rbac.authorization.k8s.io/v1');
    const script = python(`
import http.client, json, ssl
folder = '/var/run/secrets/kubernetes.io/serviceaccount/'
context = ssl.create_default_context(cafile=folder + 'ca.crt')
context.verify_flags |= ssl.VERIFY_X509_STRICT
headers = {'Authorization': 'Bearer ' + open(folder + 'token').read(), 'Content-Type': 'application/json'}
watcher, writer = [http.client.HTTPSConnection(host, context=context) for host in ['kubernetes.default.svc', '10.96.0.1']]
path = '/api/v1/namespaces/default/secrets'
watcher.request('GET', path + '?watch=1', headers=headers)
events = watcher.getresponse()
for name in 'ab':
  writer.request('POST', path, json.dumps({'metadata': {'name': name}, 'stringData': {'x': 'y' * 50000}}), headers)
  response = writer.getresponse()
  print(response.status, len(response.read()) > 50000, json.loads(events.readline())['object']['metadata']['name'])
try: http.client.HTTPSConnection('kubernetes').connect()
except ssl.SSLError as error: print(error.reason)`);
    expect(pods.run(script).log).toEqual(['201 True a', '201 True b', 'CERTIFICATE_VERIFY_FAILED']);
    expect(pods.omissions).toEqual([]);
  });

  test('the next container finds the names of a file, and writes to all of them', () => {
    using pods = new LinuxPods();
    const first = beside('mkdir d; echo a >d/a; ln d/a b; ln b c; mv d e; rm c; echo b >>b');
    const script = 'echo c >>e/a; echo $(cat b) $(stat -c %h b); [ b -ef e/a ] && rm e/a; stat -c %h b';
    expect(pods.run(script, inData, { initContainers: [first], volumes }).log).toEqual(['a b c 2', '1']);
    expect(pods.omissions).toEqual([]);
  });

  test('a lock of another container is seen, and its socket is named as out of reach', () => {
    using pods = new LinuxPods();
    const start = "import fcntl, socket, struct, time\nfile = open('lock', 'a'); s = socket.socket(socket.AF_UNIX)\n";
    const holder = beside(
      python(`${start}fcntl.lockf(file, fcntl.LOCK_EX, 5, 2); s.bind('s'); s.listen(); time.sleep(60)`),
    );
    const asker = python(`
import os, time
while not os.path.exists('s'): time.sleep(1)
${start}print(struct.unpack('hhqqi', fcntl.fcntl(file, fcntl.F_GETLK, struct.pack('hhqqi', fcntl.F_RDLCK, 0, 0, 0, 0))))
print(s.connect_ex('s'))`);
    const containers = [{ ...beside(asker), name: 'main' }, holder];
    expect(pods.run('', {}, { containers, volumes }).log).toEqual(['(1, 0, 2, 5, 0)', '111']);
    expect(pods.omissions).toEqual(['a Unix socket between containers is not simulated in the container main']);
  });

  test('a watcher follows what another container writes', () => {
    using pods = new LinuxPods();
    const writer = beside('for line in a b c; do echo $line >>log; sleep 5; done');
    const follower = beside('until [ -e log ]; do sleep 1; done; timeout 20 tail -f log');
    expect(pods.run('', {}, { containers: [{ ...follower, name: 'main' }, writer], volumes }).log).toEqual([
      'a',
      'b',
      'c',
    ]);
    expect(pods.omissions).toEqual([]);
  });

  test('a watcher hears that the kubelet has updated a ConfigMap', () => {
    using pods = new LinuxPods();
    pods.create('ConfigMap', 'settings', { data: { color: 'red' } });
    const script = python(`
import ctypes, os
libc = ctypes.CDLL(None)
fd = libc.inotify_init()
libc.inotify_add_watch(fd, b'/data', 0x80)
print(os.read(fd, 99)[16:].strip(b'\\0').decode(), open('color').read())`);
    const name = pods.start(script, inData, { volumes: [{ name: 'data', configMap: { name: 'settings' } }] });
    pods.cluster.advance(20_000);
    pods.cluster.patch('configmaps', 'settings', { data: { color: 'blue' } });
    expect(pods.finish(name).log).toEqual(['..data blue']);
  });

  test("a server on loopback is out of others' reach, until it also listens on the pod's address", () => {
    using pods = new LinuxPods();
    const script = python(`
import socket, time
own = socket.gethostbyname(socket.gethostname())
servers = [socket.create_server((ip, 80), family=family) for ip, family in [('::1', socket.AF_INET6), ('127.0.0.1', socket.AF_INET)]]
print(socket.socket().connect_ex((own, 80)), socket.if_nameindex())
servers.append(socket.create_server((own, 80)))
for server in servers:
  client = socket.create_connection(server.getsockname()[:2])
  print(server.accept()[1][0].replace(own, 'own'))
print(*[line.split()[1] for name in ['tcp', 'tcp6'] for line in open('/proc/net/' + name) if ' 0A ' in line])`);
    const listening = '0100007F:0050 0200F40A:0050 00000000000000000000000001000000:0050';
    expect(pods.run(script).log).toEqual(["111 [(1, 'lo'), (2, 'eth0')]", '::1', '127.0.0.1', 'own', listening]);
    expect(pods.omissions).toEqual([]);
  });

  test('a shell on a terminal stops, resumes and interrupts its job', () => {
    using pods = new LinuxPods();
    const script = python(`
import os, pty, time
print(os.ttyname(1))
pid, fd = pty.fork()
if pid == 0: os.execvp('bash', ['bash', '--norc', '--noediting'])
for keys in [b'sleep 100\\n', b'\\x1a', b'fg\\n', b'\\x03', b'exit\\n']:
  time.sleep(1); os.write(fd, keys)
print(b'Stopped' in os.read(fd, 4096), os.waitpid(pid, 0)[1] >> 8)`);
    expect(pods.run(script, { tty: true }).log.map((line) => line.trim())).toEqual(['/dev/pts/0', 'True 130']);
  });
});
