import { describe, expect, test } from 'vitest';
import { isKnownCommand } from './known-programs.ts';
import { simulateCommand } from './testing/simulate-command.ts';

const files: Record<string, string> = { '/etc/greeting': 'hello\n' };
const surroundings = {
  env: { NAME: 'world', HOSTNAME: 'web-0' },
  readFile: (path: string) => files[path],
  answers: [],
};
const sh = (script: string) => simulateCommand(['sh', '-c', script], surroundings);

describe('a simulated command', () => {
  test.each([
    [['true'], 0],
    [['/bin/false'], 1],
    [['sh', '-c', 'exit 3'], 3],
    [['/bin/sh', '-c', 'true && false'], 1],
    [['/bin/sh', '-c', 'false || true'], 0],
    [['/bin/sh', '-ec', 'exit 300'], 44],
    [['cat', '/etc/greeting'], 0],
    [['cat', '/nowhere'], 1],
    [['test', '-f', '/etc/greeting'], 0],
    [['sh', '-c', '[ "$NAME" = world ]'], 0],
  ])('%j exits at once with %i', (argv, exitCode) => {
    expect(simulateCommand(argv, surroundings)).toMatchObject({ end: 'exits', atMs: 0, exitCode });
  });

  // As BusyBox 1.35 prints them.
  test.each([
    ['wc -c a b', '        3 a\n        9 b\n       12 total\n'],
    ['wc -lc a - < b', '        1         3 a\n        1         9 -\n        2        12 total\n'],
    ['wc -c a', '3 a\n'],
    ['wc -m < b', '6\n'],
    ['wc --bytes < b', '9\n'],
    ['wc -l a missing b 2> /dev/null', '        1 a\n        1 b\n        2 total\n'],
    ['yes 😀 | head -n 50000 | wc -c', '250000\n'],
  ])('%s counts each file, and bytes as bytes', (command, output) => {
    expect(sh(`cd /tmp; echo é > a; echo 😀 abc > b; ${command}`).output).toBe(output);
  });

  test('sleeps, then exits', () => {
    expect(simulateCommand(['sleep', '3600'], surroundings)).toMatchObject({
      end: 'exits',
      atMs: 3_600_000,
      exitCode: 0,
    });
    expect(sh('sleep 5; exit 3')).toMatchObject({ end: 'exits', atMs: 5000, exitCode: 3 });
    expect(sh('sleep 1m')).toMatchObject({ atMs: 60_000 });
  });

  test.each([
    'while true; do echo hello; sleep 10; done',
    'sleep infinity',
    'tail -f /dev/null',
    'until false; do sleep 1; done',
  ])('"%s" runs for ever', (script) => {
    expect(sh(script).end).toBe('lasts');
  });

  test.each([
    ["trap 'exit 0' TERM; sleep 9999 & wait", 9_999_000],
    ['sleep 9 & sleep 2 & wait', 9000],
    ['sleep 9 & sleep 2 & wait $!', 2000],
    ['sleep 2 & sleep 9 & wait -n', 2000],
    ['sleep 9 & sleep 2', 2000],
  ])('"%s" ends after %i ms', (script, atMs) => {
    expect(sh(script)).toMatchObject({ end: 'exits', atMs });
  });

  test('exports its variables, and not its parameters', () => {
    expect(sh('export').output).toBe('declare -x HOSTNAME="web-0"\ndeclare -x NAME="world"\n');
  });

  test('prints text with variables', () => {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the shell expands it.
    expect(sh('echo "hello $NAME" from ${HOSTNAME}').output).toBe('hello world from web-0\n');
    expect(sh("echo '$NAME'").output).toBe('$NAME\n');
    expect(sh('echo $(cat /etc/greeting) again').output).toBe('hello again\n');
    expect(sh('for i in 1 2; do echo $i; done').output).toBe('1\n2\n');
    expect(simulateCommand(['printenv', 'NAME'], surroundings).output).toBe('world\n');
  });

  test('knows its parameters', () => {
    const run = (...args: string[]) => simulateCommand(['bash', ...args], surroundings).output;
    expect(run('-euo', 'pipefail', '-c', 'echo $# $2; for i in "$@"; do echo "<$i>"; done', 'x', 'a b', 'c')).toBe(
      '2 c\n<a b>\n<c>\n',
    );
    expect(sh('echo "echo got \\$1" | sh -s one').output).toBe('got one\n');
    expect(simulateCommand(['sh', '-c', 'env', 'x', 'a'], surroundings).output).toBe('NAME=world\nHOSTNAME=web-0\n');
  });

  test('makes large files, which have a size and no text', () => {
    expect(sh('dd if=/dev/zero of=/tmp/fill bs=1M count=2000; ls -l /tmp; wc -c /tmp/fill')).toMatchObject({
      atMs: 4195,
      output: expect.stringMatching(/ 2097152000 .* fill\n2097152000 \/tmp\/fill\n$/),
    });
    expect(sh('fallocate -l 1G /fill && ls -l /fill').output).toContain(' 1073741824 ');
    expect(sh('dd if=/etc/greeting of=/copy; cat /copy').output).toBe('hello\n');
    expect(sh('dd if=/nowhere of=/copy').exitCode).toBe(1);
  });

  test('compares files by their checksums', () => {
    const line = '5891b5b522d5df086d0ff0b110fbd9d21bb4fc7163af34d08286a2e846f6be03  /etc/greeting\n';
    expect(sh('sha256sum /etc/greeting').output).toBe(line);
    expect(sh('cat /etc/greeting | md5sum').output).toBe('b1946ac92492d2347c6235b4d2611184  -\n');
    expect(sh('sha256sum /etc/greeting > /sums; sha256sum -c /sums')).toMatchObject({ output: '/etc/greeting: OK\n' });
    expect(sh('echo "abc  /etc/greeting" | sha1sum -c')).toMatchObject({
      exitCode: 1,
      output: '/etc/greeting: FAILED\n',
    });
    expect(sh('md5sum /nowhere').exitCode).toBe(1);
  });

  test('runs programs with the words of its input', () => {
    expect(sh('echo a b c | xargs -n 2 echo -').output).toBe('- a b\n- c\n');
    expect(sh('printf "a\\nb\\n" | xargs echo').output).toBe('a b\n');
    expect(sh('true | xargs -r -n1 echo none')).toMatchObject({ output: '', exitCode: 0 });
    expect(sh('true | xargs echo none').output).toBe('none\n');
  });

  test('writes and removes files over time, as the liveness probe in the Kubernetes documentation does', () => {
    const outcome = sh('touch /tmp/healthy; sleep 30; rm -f /tmp/healthy; sleep 600');
    expect(outcome).toMatchObject({ end: 'exits', atMs: 630_000, exitCode: 0 });
    expect(outcome.effects).toEqual([
      { atMs: 0, path: '/tmp/healthy', content: '' },
      { atMs: 30_000, path: '/tmp/healthy' },
    ]);
  });

  test('copies a program out of its image, as init containers do', () => {
    const config = { volumes: { '/usr/share/data': 'data', '/volume': 'volume', '/shared': 'shared' } };
    const copied = { atMs: 0, path: '/shared/tool', content: '' };
    const environment = { ...surroundings, config, listFiles: () => Object.keys(files) };
    const copy = (...args: string[]) => simulateCommand(['/bin/cp', ...args], environment);
    expect(copy('-n', '/usr/local/bin/tool', '/shared/tool')).toMatchObject({ exitCode: 0, effects: [copied] });
    expect(copy('/tool', '/etc/greeting', '/shared/').effects.map(({ path }) => path)).toEqual([
      '/shared/tool',
      '/shared/greeting',
    ]);
    expect(copy('/tool', '/volume').effects).toMatchObject([{ path: '/volume/tool' }]);
    expect(simulateCommand(['sh', '-c', 'cp /etc/* /volume'], environment).effects).toMatchObject([
      { path: '/volume/greeting', content: 'hello\n' },
    ]);
    expect(copy('-r', '/opt/plugins/.', '/volume')).toMatchObject({ exitCode: 0, effects: [] });
    expect(copy('/usr/share/data/none', '/shared/none')).toMatchObject({
      exitCode: 1,
      output: "cp: can't stat '/usr/share/data/none': No such file or directory\n",
    });
  });

  test('redirects its output into a file', () => {
    expect(sh('echo one > /data/log; echo two >> /data/log').effects.at(-1)).toEqual({
      atMs: 0,
      path: '/data/log',
      content: 'one\ntwo\n',
    });
  });

  test('takes the branch that its condition selects', () => {
    expect(sh('if [ -f /etc/greeting ]; then exit 4; else exit 5; fi').exitCode).toBe(4);
    expect(sh('if [ -f /nowhere ]; then\n exit 4\nelse\n exit 5\nfi').exitCode).toBe(5);
    expect(sh('i=0; while true; do sleep 2; exit 7; done')).toMatchObject({ end: 'exits', atMs: 2000, exitCode: 7 });
  });

  test('stops at a query to the cluster, and continues with the result', () => {
    const script = 'until nslookup db.$NAME; do sleep 2; done; nc -zv -w 3 db 5432 && wget -qO- http://db:81/ready';
    const ask = (...answers: boolean[]) =>
      simulateCommand(['sh', '-c', script], {
        ...surroundings,
        answers: answers.map((isGood) => ({ isGood, tookMs: 10 })),
      });
    const name = { method: 'NAME', host: 'db.world' };
    expect(ask()).toMatchObject({ end: 'asks', atMs: 0, inquiry: name });
    expect(ask(false)).toMatchObject({ end: 'asks', atMs: 2010, inquiry: name });
    expect(ask(false, true)).toMatchObject({ atMs: 2020, inquiry: { method: 'CONNECT', host: 'db', port: 5432 } });
    expect(ask(true, false)).toMatchObject({ end: 'exits', exitCode: 1 });
    expect(ask(true, true)).toMatchObject({ inquiry: { method: 'GET', host: 'db', port: 81, path: '/ready' } });
    expect(ask(true, true, true)).toMatchObject({ end: 'exits', exitCode: 0, atMs: 30 });
  });

  test('sends the method, the headers and the body of a request', () => {
    expect(sh('wget -O- --post-data=a=1 http://db:81/write?x').inquiry).toMatchObject({
      port: 81,
      path: '/write?x',
      request: { method: 'POST', body: 'a=1' },
    });
    expect(sh('curl -sXPUT -H "Accept: a/b" -d @/etc/greeting -m 2 db').inquiry).toMatchObject({
      host: 'db',
      timeoutMs: 2000,
      request: { method: 'PUT', headers: { accept: 'a/b' }, body: 'hello\n' },
    });
  });

  test('passes on variables with odd names', () => {
    expect(simulateCommand(['sh', '-c', 'env'], { env: { '2FA': 'a', '@b.c': 'd' } }).output).toBe('2FA=a\n@b.c=d\n');
  });

  test.each([
    ['pstree; echo a; exit 7', 'exits', 'a\n', ['pstree']],
    ['migrate && echo a && exec server', 'serves', 'a\n', ['migrate', 'server']],
    ['server; echo a', 'serves', '', ['server', 'the rest of the script after server']],
    ['server & wait', 'serves', '', ['server']],
    ['while pidof x; do sleep 1; done; echo a', 'exits', 'a\n', ['pidof']],
    ['set -e; pstree | grep x; echo a', 'exits', 'a\n', ['pstree', 'set -e after a command that failed']],
    ['list=(a b); echo a', 'exits', 'a\n', ['list=(a b)']],
    ['expr ab : a 2>/dev/null', 'exits', '', ['expr :']],
  ])('names what it does not run of "%s"', (script, end, output, names) => {
    expect(sh(script)).toMatchObject({ end, output, notRun: names.map((what) => ({ what })) });
  });

  test('becomes the image’s own program at an unknown last command', () => {
    expect(simulateCommand(['nginx', '-g', 'daemon off;'], surroundings)).toMatchObject({ end: 'serves', atMs: 0 });
    expect(sh('sleep 2 && exec /usr/bin/server --port 80')).toMatchObject({ end: 'serves', atMs: 2000 });
    expect(isKnownCommand(['nginx'])).toBe(false);
    expect(isKnownCommand(['/bin/sh', '-c', 'x'])).toBe(true);
  });
});
