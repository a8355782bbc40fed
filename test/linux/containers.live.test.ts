/** Goal: a container with real programs is a whole one: its start, its users, its probes and hooks, its memory and its end. */

import { describe, expect, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';
import { playStory } from '../../story/play/play-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import { hasImages } from './images/has-images.ts';
import { LinuxPods } from './pod.ts';

const python = (script: string) => `python3 -uc '${script}'`;
const limitedTo = (memory: string) => ({ resources: { limits: { memory } } });

describe.skipIf(!hasImages)('a container with real programs', { timeout: 120_000 }, () => {
  test('has the user, the variables, the folder and the limits of its pod', () => {
    using pods = new LinuxPods();
    const container = {
      workingDir: '/work/here',
      env: [{ name: 'COLOR', value: 'blue' }],
      securityContext: { runAsUser: 1234, runAsGroup: 56 },
      resources: { limits: { memory: '64Mi', cpu: '500m' } },
    };
    const script = 'echo $(id -u) $(id -g) $COLOR $PWD $HOSTNAME $$; cat /sys/fs/cgroup/{memory,cpu}.max; touch /etc/x';
    expect(pods.run(script, container).log).toEqual([
      '1234 56 blue /work/here run-1 1',
      '67108864',
      '50000 100000',
      "touch: cannot touch '/etc/x': Permission denied",
    ]);
  });

  test('lets root become another user for good', () => {
    using pods = new LinuxPods();
    const asNobody = 'setpriv --reuid 65534 --regid 65534 --clear-groups';
    const script = `umask 077; echo a >/tmp/a; ${asNobody} sh -c 'id -u; cat /tmp/a; kill -0 1 || setpriv --reuid 0 true' 2>&1`;
    expect(pods.run(script).log.join('\n')).toMatch(/^65534\n.*Permission denied\n.*not permitted\n+.*not permitted$/);
  });

  test('finds a volume behind a link of its image', () => {
    using pods = new LinuxPods();
    const mount = { name: 'data', mountPath: '/var/run/data' };
    const first = {
      name: 'first',
      image: 'machine',
      command: ['sh', '-c', 'echo a >/run/data/a'],
      volumeMounts: [mount],
    };
    const spec = { initContainers: [first], volumes: [{ name: 'data', emptyDir: {} }] };
    expect(pods.run('cat /data/a', { volumeMounts: [{ ...mount, mountPath: '/data' }] }, spec).log).toEqual(['a']);
  });

  test('cannot start a command that its image lacks', () => {
    using pods = new LinuxPods();
    expect(pods.run('', { command: ['no-such-program'] })).toMatchObject({ code: 128, reason: 'StartError' });
    expect(pods.statusOf('run-1')?.state?.terminated?.message).toContain(
      '"no-such-program": executable file not found',
    );
  });

  test('runs its probes and hooks beside its own command, and gets SIGTERM', () => {
    using pods = new LinuxPods();
    const exec = (script: string) => ({ exec: { command: ['sh', '-c', script] } });
    const container = {
      readinessProbe: { ...exec('test -e /tmp/ready'), periodSeconds: 1 },
      lifecycle: { postStart: exec('echo started >/proc/1/fd/1'), preStop: exec('echo stopping >/proc/1/fd/1') },
    };
    const name = pods.start(
      'trap "echo terminated" TERM; sleep 10; touch /tmp/ready; sleep 99 & wait; sleep 9',
      container,
    );
    pods.cluster.engine.runFor(10_000);
    expect(pods.statusOf(name)?.ready).toBe(false);
    pods.cluster.engine.runFor(10_000);
    expect(pods.statusOf(name)?.ready).toBe(true);
    expect(pods.cluster.exec(name, ['sh', '-c', 'cat /proc/1/comm; exit 3'])).toEqual({
      exitCode: 3,
      output: 'bash\n',
    });
    pods.cluster.delete('pods', name);
    pods.cluster.engine.runFor(3000);
    expect(pods.cluster.logs(name)).toEqual(['started', 'stopping', 'terminated']);
  });

  test('kills a probe that takes too long', () => {
    using pods = new LinuxPods();
    const readinessProbe = { exec: { command: ['sleep', '100'] }, periodSeconds: 5 };
    const name = pods.start('sleep 22; cat /proc/*/comm | grep -c sleep; sleep 9', { readinessProbe });
    pods.cluster.engine.runFor(30_000);
    expect(Number(pods.cluster.logs(name)[0])).toBeLessThanOrEqual(1);
    expect(pods.cluster.get<Pod>('pods', name).status?.containerStatuses?.[0]?.ready).toBe(false);
  });

  test('is killed when it touches more memory than its limit, at the same place in every run', () => {
    const script = python('kept = []\nwhile True: kept.append(b"x" * 100_000); print(len(kept))');
    const [first, second] = [1, 2].map(() => {
      using pods = new LinuxPods();
      return pods.run(script, limitedTo('50Mi'));
    });
    expect(first).toMatchObject({ code: 137, reason: 'OOMKilled' });
    expect(first?.log.length).toBeGreaterThan(400);
    expect(first?.log.length).toBeLessThan(525);
    expect(second).toEqual(first);
  });

  test('does not pay for memory that it has only reserved, or that a child shares', () => {
    using pods = new LinuxPods();
    const script = 'import mmap, os; room = mmap.mmap(-1, 2**33); kept = b"x" * 30_000_000; os.fork() and os.wait()';
    expect([pods.run(python(script), limitedTo('50Mi')).code, pods.omissions]).toEqual([0, []]);
  });

  test.each([
    ['50Mi', [expect.stringContaining('main may run out of memory on a real node')]],
    ['80Mi', []],
  ])('says whether the copies of a lasting fork could exceed %s', (limit, omissions) => {
    using pods = new LinuxPods();
    const script =
      'import os; kept = b"x" * 30_000_000; os.wait() if os.fork() else [os.getppid() for _ in range(200)]';
    expect([pods.run(python(script), limitedTo(limit)).code, pods.omissions]).toEqual([0, omissions]);
  });

  test.each([
    ['its own SIGSEGV', python('import ctypes; ctypes.string_at(0)'), [/python.* has crashed with SIGSEGV/]],
    ['its own SIGABRT', python('import os; os.abort()'), [/python.* has crashed with SIGABRT/]],
    ['the SIGSEGV of another process', 'sleep 9 & kill -SEGV $!; wait', []],
    ['an exit code', '(exit 139)', []],
  ])('judges whether %s is a crash', (_, script, crashes) => {
    using pods = new LinuxPods();
    expect(pods.run(`${script}; true`).code).toBe(0);
    expect(pods.crashes).toEqual(crashes.map((pattern) => expect.stringMatching(pattern)));
  });

  test('fails a call that is not simulated, and names it unless containers are usually refused it', () => {
    using pods = new LinuxPods();
    const script =
      'import ctypes; c = ctypes.CDLL(None, use_errno=True)\nfor n in 68, 425: print(c.syscall(n, 0, 0), ctypes.get_errno())';
    expect(pods.run(python(script)).log).toEqual(['-1 38', '-1 38']);
    expect(pods.omissions).toEqual(['the system call msgget is not simulated in the container main']);
  });

  test('keeps what it has written through a mapping when it is killed', () => {
    using pods = new LinuxPods();
    const write =
      'import mmap, time; f = open("/data/a", "w+b"); f.truncate(4); mmap.mmap(f.fileno(), 4).write(b"old\\n")';
    const keep = 'm = mmap.mmap(f.fileno(), 4); m.write(b"new"); b"x" * 2**27';
    const container = { volumeMounts: [{ name: 'data', mountPath: '/data' }], ...limitedTo('50Mi') };
    const spec = { restartPolicy: 'OnFailure', volumes: [{ name: 'data', emptyDir: {} }] };
    const name = pods.start(`cat /data/a 2>/dev/null || ${python(`${write}; ${keep}`)}`, container, spec);
    pods.cluster.engine.runFor(40_000);
    expect([pods.statusOf(name)?.restartCount, pods.cluster.logs(name)]).toEqual([1, ['new']]);
  });

  test('shows a story every line of a log that is rotated', () => {
    const script = python(
      'import time\nfor _ in range(3): print("LOST\\n" + ("x" * 99 + "\\n") * 9000); time.sleep(0.1)',
    );
    const containers = [{ name: 'main', image: 'machine', command: ['sh', '-c', `${script}; sleep 99`] }];
    const story = {
      name: 'a long log',
      cluster: { nodes: 1, images: [{ image: 'machine', workload: { linux: '/' } }] },
      manifests: [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'app' }, spec: { containers } }],
      end: '10s',
      expect: [{ log: { line: 'LOST', count: 3 } }],
    };
    expect(
      playStory(parseStory(JSON.stringify(story), { file: 'story.yaml', folder: '.' }), silentReporter).passed,
    ).toBe(true);
  });

  test('lets time pass in a loop on the clock', () => {
    using pods = new LinuxPods();
    expect(pods.run(python('import time; end = time.time() + 3\nwhile time.time() < end: pass')).code).toBe(0);
  });

  test('lets a spinning thread go on once its lock is free, also while another one keeps making calls', () => {
    using pods = new LinuxPods();
    const script = `import ctypes, threading, time
c = ctypes.CDLL(None); lock = ctypes.byref(ctypes.c_int()); c.pthread_spin_init(lock, 0); c.pthread_spin_lock(lock)
spinner = threading.Thread(target=c.pthread_spin_lock, args=[lock], daemon=True); spinner.start()
for i in range(2000): time.sleep(1e-5); i == 500 and c.pthread_spin_unlock(lock)
print(spinner.is_alive())`;
    expect(pods.run(python(script)).log).toEqual(['False']);
  });

  test.each(['while True: pass', 'for count in range(10**18): pass'])('ends and names the loop "%s"', (loop) => {
    using pods = new LinuxPods();
    expect(pods.run(python(loop)).code).toBe(137);
    expect(pods.omissions).toEqual([expect.stringMatching(/20 s without a system call" at .*python/)]);
  });

  test('lets a process raise its oom_score_adj, which its children inherit', () => {
    using pods = new LinuxPods();
    const amounts = { cpu: '1', memory: '100Mi' };
    const script = `for value in 5 -998 1001 x; do
      (echo $value >/proc/self/oom_score_adj && cat /proc/self/oom_score_adj; true) 2>&1 | sed 's/.*: //'
    done; cat /proc/self/oom_score_adj`;
    const container = { resources: { requests: amounts, limits: amounts }, securityContext: { runAsUser: 65534 } };
    const { log } = pods.run(script, container);
    expect(log).toEqual(['5', 'Permission denied', 'Invalid argument', 'Invalid argument', '-997']);
  });
});
