/** `agnhost` runs its subcommands: as a container's first process, and as a command beside it. */

import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { subcommands } from '../../actors/addons/e2e-images/agnhost/subcommands.ts';
import { startTestCluster } from '../test-cluster.ts';
import { agnhostImage, exitCodeOf, startPod, statusOf } from './image-cluster.ts';

const cluster = startTestCluster({ nodes: 1 });
startPod(cluster, 'client', { ports: [{ containerPort: 8080 }] });
const sh = (script: string, pod = 'client') => cluster.exec(pod, ['sh', '-c', script]);
let count = 0;

/** Runs a container to its end, and returns its log and its exit code. */
function run(container: object): unknown[] {
  const name = `run-${++count}`;
  startPod(cluster, name, container);
  const exitCode = exitCodeOf(cluster, name);
  return [...cluster.logs(name), exitCode];
}

test('docs/reference/images.md names the simulated subcommands', () => {
  const page = readFileSync(new URL('../../docs/reference/images.md', import.meta.url), 'utf8');
  const [, row = ''] = /^\| `agnhost` +\|(.*)/m.exec(page) ?? [];
  expect(row.match(/[a-z-]+/g)).toEqual([...subcommands.keys()].sort());
});

describe('the command line', () => {
  test('is `pause` by default, which listens nowhere', () => {
    expect(cluster.logs('client')).toEqual(['Paused', 'Signals registered']);
    expect(sh('wget -qO- http://localhost:8080').exitCode).toBe(1);
  });

  test.each([
    [{ args: ['entrypoint-tester', 'a', 'b'] }, ['[/agnhost entrypoint-tester a b]', 0]],
    [{ command: ['/agnhost-2'], args: ['entrypoint-tester', 'a'] }, ['[/agnhost-2 entrypoint-tester a]', 0]],
    [{ command: ['sh', '-c', './agnhost dns-server-list; echo $?'] }, ['10.96.0.10', '0', 0]],
    [{ args: ['porter', '--nope'] }, ['Error: unknown flag: --nope', 1]],
    [{ args: ['test-webserver', '--port', 'x'] }, ['Error: invalid argument "x" for "--port" flag', 1]],
    [{ args: ['audit-proxy'] }, ['Error: Troupe does not simulate agnhost audit-proxy', 1]],
    [{ args: ['nope'] }, ['Error: unknown command "nope" for "app"', "Run 'app --help' for usage.", 1]],
  ])('%j', (container, expected) => expect(run(container)).toEqual(expected));
});

describe('as a command', () => {
  test('it has its own output and exit code', () => {
    expect(sh('/agnhost dns-suffix | cut -d, -f1; /agnhost nope 2>/dev/null; echo $?').output).toBe(
      'default.svc.cluster.local\n1\n',
    );
    expect(sh('/agnhost logs-generator -t 3 -d 3s 2>&1 | cut -d] -f2 | cut -c2').output).toBe('0\n1\n2\n');
    expect(cluster.logs('client')).toHaveLength(2);
  });

  test('`kill` reaches its handler for SIGTERM', () => {
    const stop = (args: string) => sh(`/agnhost ${args} & sleep 1; kill $!; wait $!; echo $?`).output;
    expect(stop('pause')).toMatch(/signal "terminated"\n2\n$/);
    expect(stop('porter')).toBe('143\n');
  });

  test('it gets SIGTERM as the last command of a script', () => {
    startPod(cluster, 'last', { command: ['sh', '-c', 'sleep 1; /agnhost pause'] }, { activeDeadlineSeconds: 5 });
    expect(exitCodeOf(cluster, 'last')).toBe(2);
    expect(statusOf(cluster, 'last')?.state?.terminated?.message).toContain('exiting because of signal');
  });
});

describe('the servers', () => {
  const ipOf = (name: string, container: object) => startPod(cluster, name, container).status?.podIP;

  test('test-webserver serves the files of its image', () => {
    const ip = ipOf('nautilus', { image: 'registry.k8s.io/e2e-test-images/nautilus:1.8' });
    expect(JSON.parse(sh(`wget -qO- http://${ip}/data.json`).output)).toEqual({ image: 'nautilus.jpg' });
    expect(sh(`wget -qO- http://${ip}/missing`).output).toContain('404');
  });

  test('test-webserver sees what another container writes', () => {
    const volumeMounts = [{ name: 'out', mountPath: '/out' }];
    const writer = {
      name: 'writer',
      image: 'busybox',
      command: ['sh', '-c', 'sleep 3; echo late > /out/a'],
      volumeMounts,
    };
    const server = { name: 'main', image: agnhostImage, args: ['test-webserver'], volumeMounts };
    const { status } = startPod(
      cluster,
      'files',
      {},
      { containers: [server, writer], volumes: [{ name: 'out', emptyDir: {} }] },
    );
    expect(sh(`sleep 9; wget -qO- http://${status?.podIP}/out/a`).output).toBe('late\n');
  });

  test('porter serves the text of each port', () => {
    const env = [80, 81].map((port) => ({ name: `SERVE_PORT_${port}`, value: `at ${port};` }));
    env.push({ name: 'SERVE_UDP_PORT_80', value: 'by UDP' });
    const ip = ipOf('porter', { args: ['porter'], env });
    expect(sh(`wget -qO- http://${ip}:81; wget -qO- http://${ip}`).output).toBe('at 81;at 80;');
    expect(sh(`echo hi | nc -u -w 1 ${ip} 80`).output).toBe('by UDP');
  });
});
