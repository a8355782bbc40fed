import { describe, expect, test } from 'vitest';
import { Engine } from '../../../engine/engine.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import { TestNodes } from '../testing/world.ts';

const web = 'c.node.n1.pod.a.container.web';

/** A pod in which commands are run from outside, with or without a terminal. */
class ExecClient {
  readonly world = new TestNodes((scene) => new Engine(scene));
  readonly containerId: string;
  #shown: Message[] = [];
  #input: Message | undefined;

  constructor(config: Partial<ContainerConfig> = {}) {
    this.containerId = this.world.startPod('a', config).containerId;
  }

  /** Starts a command and returns the number of its stream. */
  open(command: readonly string[], { stdin = false, tty = false } = {}): number {
    const body = { containerId: this.containerId, session: 1, command, stdin, stdout: true, stderr: true, tty };
    const stream = this.world.kubelet.open<Message>(web, 'exec.run', body);
    this.wait(50);
    return stream;
  }

  wait(ms: number): void {
    this.world.engine.runFor(ms);
    const got = this.world.kubelet.takeReceived();
    this.#input = got.find(({ type }) => type === 'input.open') ?? this.#input;
    this.#shown.push(...got.filter(({ type }) => type === 'output.written' || type === 'command.ended'));
  }

  type(text: string): void {
    const key = this.#input as Message;
    this.world.kubelet.push(key, 'input.typed', { text });
    this.wait(50);
  }

  closeInput(): void {
    this.world.kubelet.end(this.#input as Message);
    this.wait(50);
  }

  /** Returns the output since the last call: text, errors after `!`, and the exit code as `=code`. */
  take(): string {
    const words = this.#shown.map(({ type, body }) => {
      const { stream, text, exitCode, error } = body as Record<string, string | number>;
      if (type === 'command.ended') return error === undefined ? `=${exitCode}` : `=${exitCode} ${error}`;
      return stream === 'stderr' ? `!${text}` : text;
    });
    this.#shown = [];
    return words.join('');
  }

  run(...command: string[]): string {
    this.open(command);
    return this.take();
  }

  sh(script: string): string {
    return this.run('sh', '-c', script);
  }
}

describe('a command run from outside', () => {
  test('finds mounted files, its environment, and the files that the kubelet adds to every container', () => {
    const outside = new ExecClient({
      env: { COLOR: 'blue' },
      files: { '/etc/config/app.conf': 'a=1\nb=2\n', '/etc/config/x': 'y' },
    });
    expect(outside.run('cat', '/etc/config/app.conf')).toBe('a=1\nb=2\n=0');
    expect(outside.run('printenv', 'COLOR')).toBe('blue\n=0');
    expect(outside.run('hostname')).toBe('a\n=0');
    expect(outside.run('ls', '/etc/config')).toBe('app.conf\nx\n=0');
    expect(outside.run('cat', '/etc/resolv.conf')).toContain('search default.svc.cluster.local');
    expect(outside.sh('grep 10.244 /etc/hosts | cut -f2')).toBe('a\n=0');
    expect(outside.run('cat', '/nowhere')).toBe("!cat: can't open '/nowhere': No such file or directory\n=1");
  });

  test("finds the files of a program that the pod's annotation describes", () => {
    const outside = new ExecClient({ workload: { files: { '/etc/release': '2.4.1\n' } } });
    expect(outside.run('cat', '/etc/release')).toBe('2.4.1\n=0');
  });

  test('can be a shell script with lists, conditions, pipes, variables and exit codes', () => {
    const outside = new ExecClient();
    expect(outside.sh('echo one; false && echo two || echo three')).toBe('one\nthree\n=0');
    expect(outside.sh('seq 20 | tail -n 2 | tr 0-9 a-j')).toBe('bj\nca\n=0');
    expect(outside.sh('x=4; echo $((x * 2 + 1)) "$x"')).toBe('9 4\n=0');
    expect(outside.sh('printf "b\\na\\n" | sort | head -1; exit 3')).toBe('a\n=3');
    expect(outside.sh('nothing; echo $?')).toBe('!sh: nothing: not found\n127\n=0');
    expect(outside.sh('for i in 1 2 3; do if [ $i = 2 ]; then continue_; fi; done 2>/dev/null; echo end')).toContain(
      'end',
    );
    expect(outside.sh('echo saved > /tmp/f; cat < /tmp/f; echo kept >&2 2>/dev/null')).toBe('saved\n!kept\n=0');
  });

  test('is refused with the runtime’s message if the image does not have it', () => {
    const outside = new ExecClient();
    expect(outside.run('strace', '-p', '1')).toMatch(
      /^=126 failed to exec in container: failed to start exec "[0-9a-f]{64}": OCI runtime exec failed: exec failed: unable to start container process: exec: "strace": executable file not found in \$PATH: unknown$/,
    );
    expect(outside.run('/bin/nothing')).toMatch(
      /^=127 .*exec: "\/bin\/nothing": stat \/bin\/nothing: no such file or directory/,
    );
    expect(outside.run('cd', '/')).toMatch(/executable file not found/);
    expect(outside.run('web-cli', 'ping')).toBe('=0');
  });

  test('sends its output when it is printed, and ends on time', () => {
    const outside = new ExecClient();
    outside.open(['sh', '-c', 'for i in 1 2 3; do echo $i; sleep 1; done']);
    expect(outside.take()).toBe('1\n');
    outside.wait(1000);
    expect(outside.take()).toBe('2\n');
    outside.wait(2000);
    expect(outside.take()).toBe('3\n=0');
    outside.open(['sh', '-c', 'while true; do echo x; sleep 4; done']);
    outside.wait(40_000);
    expect(outside.take()).toBe('x\n'.repeat(11));
  });

  test('can query the cluster', () => {
    const outside = new ExecClient();
    outside.world.addDnsName('web', outside.world.containerStatus(outside.containerId) && '10.244.1.1');
    outside.open(['wget', '-qO-', 'http://localhost/x']);
    outside.wait(100);
    expect(outside.take()).toBe('a\n=0');
    outside.open(['sh', '-c', 'curl -s localhost:81; echo $?; curl -s localhost; echo $?']);
    outside.wait(100);
    expect(outside.take()).toBe('7\na\n0\n=0');
    outside.open(['wget', '-qO-', 'http://nobody/']);
    outside.wait(6000);
    expect(outside.take()).toBe("!wget: bad address 'nobody'\n=1");
    outside.open(['curl', '-s', 'http://localhost:81']);
    outside.wait(100);
    expect(outside.take()).toBe('=7');
  });

  test('has the tools for the network that the image of a server lacks, with a warning', () => {
    const server = new ExecClient({ image: 'nginx:1.27' });
    const warning = '!Troupe: the real image has no nc, so this would fail on a real cluster\n';
    expect(server.run('nc', '-z', 'localhost', '1')).toBe(`${warning}=1`);
    expect(server.sh('nc -z localhost 1 2>/dev/null')).toBe(`${warning}=1`);
    expect(server.sh('wget localhost')).toBe('!sh: wget: not found\n=127');
  });

  test('reads the typed input to its end', () => {
    const outside = new ExecClient();
    outside.open(['cat'], { stdin: true });
    outside.type('one\n');
    expect(outside.take()).toBe('one\n');
    outside.type('two\n');
    expect(outside.take()).toBe('two\n');
    outside.closeInput();
    expect(outside.take()).toBe('=0');
    outside.open(['sh'], { stdin: true });
    outside.type('x=5\nfor i in a b; do\n');
    outside.type('echo $i$x\ndone\n');
    outside.closeInput();
    expect(outside.take()).toBe('a5\nb5\n=0');
    outside.open(['bash', '-s', '--', 'one'], { stdin: true });
    outside.type('echo got $1\n');
    expect(outside.take()).toBe('got one\n');
  });

  test('writes all typed input to a file, even if the client leaves after it', () => {
    const outside = new ExecClient();
    const lines = ['one\n', 'two\n'];
    outside.open(['sh', '-c', 'mkdir -p /a && cat - > /a/b'], { stdin: true });
    for (const line of lines) outside.type(line);
    outside.closeInput();
    expect(outside.take()).toBe('=0');
    expect(outside.run('cat', '/a/b')).toBe('one\ntwo\n=0');
    const stream = outside.open(['sh', '-c', 'cat >> /a/b; sleep 9'], { stdin: true });
    outside.type('three\n');
    outside.world.kubelet.close(stream);
    outside.closeInput();
    expect(outside.run('cat', '/a/b')).toBe('one\ntwo\nthree\n=0');
  });

  test('can end the program, if the program handles SIGTERM', () => {
    const outside = new ExecClient();
    expect(outside.run('kill', '-9', '1')).toBe('=0');
    outside.open(['kill', '1']);
    outside.wait(100);
    expect(outside.world.containerStatus(outside.containerId)).toMatchObject({ state: 'exited', exitCode: 0 });
  });

  test('uses the CPU while others are answered, and ends when its client has gone', () => {
    const outside = new ExecClient({ resources: { cpuLimitMilli: 100 } });
    const usedMs = () => outside.world.request(web, 'usage.describe', undefined).body.usedCpuMs;
    const loops = 'for a in $(seq 1000); do for b in $(seq 1000); do for c in $(seq 1000); do :; done; done; done';
    const stream = outside.open(['sh', '-c', loops]);
    const before = usedMs();
    outside.wait(1000);
    expect(outside.run('echo', 'here')).toBe('here\n=0');
    expect(usedMs() - before).toBeGreaterThan(90);
    expect(usedMs() - before).toBeLessThan(120);
    outside.world.kubelet.close(stream);
    outside.wait(50);
    const after = usedMs();
    outside.wait(1000);
    expect(usedMs() - after).toBeLessThan(2);
  });

  test('fails if it grows without end, and leaves its container running', () => {
    const outside = new ExecClient();
    outside.open(['sh', '-c', 'a=x; while true; do a=$a$a; done']);
    outside.wait(500);
    expect(outside.take()).toBe('!sh: Troupe does not simulate a text of more than 16 MiB\n=2');
    expect(outside.world.containerStatus(outside.containerId).state).toBe('running');
  });

  test('ends with its container', () => {
    const outside = new ExecClient();
    outside.open(['sleep', '1000']);
    outside.world.requestRuntime('container.stop', { containerId: outside.containerId, timeoutSeconds: 0 });
    outside.wait(100);
    expect(outside.take()).toBe('=137');
  });
});

describe('an interactive shell', () => {
  test('prompts, echoes, keeps its variables and its directory, and ends with Ctrl-D', () => {
    const outside = new ExecClient();
    outside.open(['sh'], { stdin: true, tty: true });
    expect(outside.take()).toBe('/ # ');
    outside.type('cd /tmp\r');
    expect(outside.take()).toBe('cd /tmp\r\n/tmp # ');
    outside.type('x=1');
    outside.type('\u007f2\r');
    expect(outside.take()).toBe('x=1\b \b2\r\n/tmp # ');
    outside.type('echo $x; pwd\r');
    expect(outside.take()).toBe('echo $x; pwd\r\n2\r\n/tmp\r\n/tmp # ');
    outside.type('false\r');
    outside.type('\u0004');
    expect(outside.take()).toBe('false\r\n/tmp # exit\r\n=1');
  });

  test('ends the running command with Ctrl-C, and itself with exit', () => {
    const outside = new ExecClient();
    outside.open(['sh'], { stdin: true, tty: true });
    outside.type('sleep 100; echo no\r');
    outside.type('\u0003');
    outside.type('echo $?\r');
    expect(outside.take()).toBe('/ # sleep 100; echo no\r\n^C\r\n/ # echo $?\r\n130\r\n/ # ');
    outside.type('exit 4\r');
    expect(outside.take()).toBe('exit 4\r\n=4');
  });

  test('ends a busy loop with Ctrl-C and the input of a command with Ctrl-D, and keeps its jobs', () => {
    const outside = new ExecClient();
    outside.open(['sh'], { stdin: true, tty: true });
    outside.type('(sleep 5; echo late) &\r');
    outside.type('while :; do i=$((i+1)); done\r');
    outside.type('\u0003');
    outside.type('cat > /tmp/f\r');
    outside.type('typed\r\u0004');
    outside.take();
    outside.type('cat /tmp/f\r');
    outside.wait(5000);
    expect(outside.take()).toBe('cat /tmp/f\r\ntyped\r\n/ # late\r\n');
  });

  test('can be the container’s own process, and then ends the container with itself', () => {
    const outside = new ExecClient({ command: ['sh'], stdin: true, tty: true });
    const { containerId, world } = outside;
    const body = { containerId, session: 1, stdin: true, stdout: true, stderr: true, tty: true };
    world.kubelet.open<Message>(web, 'attach.run', body);
    outside.wait(50);
    outside.type('\r');
    expect(outside.take()).toBe('\r\n/ # ');
    outside.type('exit 5\r');
    expect(outside.take()).toBe('exit 5\r\n=5');
    expect(world.containerStatus(containerId)).toMatchObject({ state: 'exited', exitCode: 5 });
  });
});
