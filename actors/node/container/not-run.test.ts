import { describe, expect, test } from 'vitest';
import { Engine } from '../../../engine/engine.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { instant, TestNodes } from '../testing/world.ts';

/** Starts a container, and collects what it reports as `place taken what`. */
function start(config: Partial<ContainerConfig>) {
  const described = { ...instant, commands: [{ match: 'webctl status' }] };
  const world = new TestNodes((scene) => new Engine(scene), { images: [{ image: 'web', workload: described }] });
  const reports: string[] = [];
  world.engine.record({
    reported: (_address, evidence) => {
      if (evidence.type !== 'omission.found') return;
      const { subject, text = '' } = evidence.omission;
      const place = /a (probe|hook) of/.exec(text)?.[1] ?? (text.includes('a command in the') ? 'exec' : 'command');
      const taken = text.endsWith('fails') ? 'fails' : text.endsWith('without it') ? 'succeeds' : 'serves';
      reports.push(`${place} ${taken} ${subject}`);
    },
  });
  const { containerId } = world.startPod('a', config);
  const exec = (command: string[], more = {}) =>
    world.requestRuntime('container.exec', { containerId, command, timeoutSeconds: 1, ...more });
  return { world, containerId, reports, exec };
}

const sh = (script: string) => ['sh', '-c', script];

describe('a container reports what it did not run', () => {
  test.each([
    [['python', '-c', 'raise SystemExit(3)'], 'command serves python -c'],
    [sh('v=$(vault read x); sleep 9'), 'command succeeds vault'],
    [sh('echo pong | nc -i 1 -l -p 7300'), 'command succeeds nc -i'],
    [sh('echo a | sort -k2'), 'command succeeds sort -k'],
    [sh('git clone https://example.com/a.git'), 'command succeeds git'],
    [sh('cat /sys/fs/cgroup/io.stat'), 'command fails the file /sys/fs/cgroup/io.stat'],
    [sh('cat <(date)'), 'command succeeds <(date)'],
    [sh('printf %99999999s x'), 'command fails printf with a text of more than 16 MiB'],
    [sh('echo a | sed y/a/b/'), "command fails sed 'y/a/b/'"],
  ])('%j: %s', (command, report) => {
    expect(start({ command }).reports).toEqual([report]);
  });

  test("the start of an image's program only where a task's script would have gone on after it", () => {
    expect(start({ command: ['server', '--port', '80'] }).reports).toEqual([]);
    expect(start({ command: ['sh', '/start.sh'] }).reports).toEqual([]);
    expect(start({ command: sh('helm list'), isTask: true }).reports).toEqual(['command serves helm']);
  });

  test('once, and with the place where it happened', () => {
    const { exec, reports, world, containerId } = start({});
    exec(['cat', '/proc/1/maps']);
    exec(['cat', '/proc/1/maps']);
    exec(['register-pod', 'now'], { isHook: true });
    const body = { containerId, session: 1, command: sh('strace; web-cli'), stdin: false, tty: false };
    world.kubelet.open('c.node.n1.pod.a.container.web', 'exec.run', body);
    world.engine.runFor(100);
    expect(reports).toEqual([
      'probe fails the file /proc/1/maps',
      'hook succeeds register-pod',
      'exec fails strace',
      'exec succeeds web-cli',
    ]);
  });

  test('and nothing of what it simulates, or of what its image describes', () => {
    const { exec, reports } = start({ command: sh('webctl status; seq 3 | grep -qv 1; test -f /tmp/a; sleep 99') });
    exec(['cat', '/tmp/healthy']);
    exec(['cat', '/proc/1/status']);
    expect(reports).toEqual([]);
  });

  test('and needs no guess about a program that busybox lacks', () => {
    const { world, containerId, reports } = start({ image: 'busybox:1.36', command: sh('ruby /srv/start.rb') });
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 127 });
    expect(reports).toEqual([]);
    expect(start({ image: 'busybox', command: sh('httpd -f') }).reports).toEqual(['command serves httpd']);
  });
});

test('a probe can read the status of the first process', () => {
  const { exec } = start({ command: ['sleep', '999'] });
  const probe =
    'test -f /proc/1/status && grep -q sleep /proc/1/cmdline && cat /proc/1/comm && grep State /proc/1/status';
  expect(exec(sh(probe)).body).toMatchObject({ exitCode: 0, output: 'sleep\nState:\tS (sleeping)\n' });
});

test('without the programs of images, as in a browser, agnhost is a plain server and says so', () => {
  const { world, containerId, reports } = start({
    image: 'registry.k8s.io/e2e-test-images/agnhost',
    args: ['netexec'],
  });
  expect(reports).toEqual(['command serves agnhost']);
  expect(world.containerStatus(containerId).state).toBe('running');
});
