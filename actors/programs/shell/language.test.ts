/** Tests of the shell's language. The expected results came from BusyBox 1.35 and dash 0.5.12, or from bash 5.2. */

// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the shell expands them.

import { expect, test } from 'vitest';
import { simulateCommand } from './testing/simulate-command.ts';

test.each([
  [
    'sh',
    'for n in `seq 1 2`; do echo turn $n; done; echo "`echo "a  b"`" `echo \\`echo c\\``',
    'turn 1\nturn 2\na  b c\n',
    0,
  ],
  [
    'sh',
    'x="a  b"; printf \'<%s>\' $x "$x" pre$x"post" ""$none $none "$none" \'$x\' \\$x; echo',
    '<a><b><a  b><prea><bpost><><><$x><$x>\n',
    0,
  ],
  ['sh', 'IFS=:; x=a::b:; printf \'<%s>\' $x; set -- 1 2; echo "$*"', '<a><><b>1:2\n', 0],
  [
    'sh',
    'set -- "a b" c ""; printf \'<%s>\' "$@" "x$@y" $@ $#; shift 2; echo $#; set --; printf \'[%s]\' "$@" z',
    '<a b><c><><xa b><c><y><a><b><c><3>1\n[z]',
    0,
  ],
  [
    'sh',
    'e=; s=v; echo ${u:-a} ${e:-b} ${e-c} ${s:+d} ${e:+e} ${e+f} ${u:=g} $u ${#s} "${n:-two  words}" ${n:-"$s"}',
    'a b d f g g 1 two  words v\n',
    0,
  ],
  [
    'sh',
    'p=/a/b.tar.gz; echo ${p#*/} ${p##*/} ${p%.*} ${p%%.*} ${p%x} "${p#"/a"}"; h=web-12; echo $((${h##*-} + 1))',
    'a/b.tar.gz b.tar.gz /a/b.tar /a/b /a/b.tar.gz /b.tar.gz\n13\n',
    0,
  ],
  [
    'sh',
    '(: ${u:?is needed}; echo not) 2>/dev/null || echo failed; (set -u; echo $u; echo not) 2>/dev/null || echo unset',
    'failed\nunset\n',
    0,
  ],
  [
    'sh',
    'x=1; export y=2; z=3 sh -c \'echo "[$x] [$y] [$z]"\'; echo "[$z]"; x=5 echo $x; unset y; env | grep -c \'^[xyz]=\'',
    '[] [2] [3]\n[]\n1\n0\n',
    1,
  ],
  [
    'sh',
    'f() { local a=$1; b=$2; shift; echo "$# $a"; return 3; echo not; }; a=out; set -- p; f in two; echo $? $a $b $1 $#',
    '1 in\n3 out two p 1\n',
    0,
  ],
  ['sh', 'count() { [ $1 -gt 0 ] || return 0; count $(($1 - 1)); echo $1; }; count 2; count 3 | wc -l', '1\n2\n3\n', 0],
  [
    'sh',
    "for w in start a.txt 7 '*' ''; do case $w in start|stop) echo verb;; *.txt) echo text;; [0-9]) echo digit;; \"*\") echo star;; *) echo other; esac; done",
    'verb\ntext\ndigit\nstar\nother\n',
    0,
  ],
  [
    'sh',
    "x=1; cat <<EOF\na $x \"$(echo \"b\")\" \\$x 'c' `echo d`\nEOF\ncat <<-'EOF' | tr a-z A-Z\n\t$x it's\n\tEOF\necho end",
    "a 1 \"b\" $x 'c' d\n$X IT'S\nend\n",
    0,
  ],
  [
    'sh',
    'while read a b; do echo "$b-$a"; done <<EOF\n1 2 3\n  4\nEOF\necho a:b:c | { IFS=: read x y; echo $x $y; }',
    '2 3-1\n-4\na b:c\n',
    0,
  ],
  [
    'sh',
    'touch a.txt b.txt c.log .d.txt; echo *.txt ?.log [ab].* "*.txt" *.none; for f in ./*.log; do echo $f; done',
    'a.txt b.txt c.log a.txt b.txt *.txt *.none\n./c.log\n',
    0,
  ],
  [
    'sh',
    'set -e; false || echo a; false && echo b; ! true; if false; then :; fi; while false; do :; done; echo c; false; echo not',
    'a\nc\n',
    1,
  ],
  [
    'sh',
    'set -e; f() { false; echo a; }; f || echo b; if f; then echo c; fi; (false; echo not); echo not',
    'a\na\nc\n',
    1,
  ],
  ['sh', 'set -e; false | true; echo a; x=$(exit 3); echo not', 'a\n', 3],
  ['sh', 'set -e; f() { false && true; }; { false && true; }; echo a; f; echo not', 'a\n', 1],
  ['sh', "set -e; set +e; false; echo a; sh -ec 'false; echo not'; echo $?; sh -c 'false; echo b'", 'a\n1\nb\n', 0],
  ['sh', 'trap \'echo "bye $?"\' EXIT; (echo sub); echo a; exit 3', 'sub\na\nbye 3\n', 3],
  ['sh', "trap 'echo bye; exit 4' EXIT; set -e; false; echo not", 'bye\n', 4],
  ['sh', "trap 'echo term' TERM; kill $$; echo after; trap - TERM", 'term\nafter\n', 0],
  [
    'sh',
    'sh -c \'trap "echo term; exit 5" TERM; while true; do sleep 0.1; done\' & sleep 0.3; kill $!; wait $!; echo $?',
    'term\n5\n',
    0,
  ],
  [
    'sh',
    'sh -c \'trap "echo term" TERM; sleep 1 > /dev/null & wait; echo $?\' & sleep 0.3; kill -TERM $!; wait',
    'term\n143\n',
    0,
  ],
  ['sh', 'echo \'v=1; g() { echo "g $1"; }; return; echo not\' > lib; . ./lib; g $v', 'g 1\n', 0],
  [
    'sh',
    '[ a = a -a 1 -lt 2 ] && [ ! -z x -o a = b ] && [ \\( a != b \\) ] && echo yes; [ "" -eq 1 ] 2>/dev/null; echo $?; [ 2 -ge 2 ]; echo $?',
    'yes\n2\n0\n',
    0,
  ],
  [
    'sh',
    'i=5; : $((i += 2)); echo $i $((i > 6 ? 1 : 2)) $((1 << 4 | 1)) $((010 + 0x10)) $((3 - -1)) $((7 % 4 * 2))',
    '7 1 17 24 4 6\n',
    0,
  ],
  ['sh', 'echo first\nif true; then echo not', 'first\nsh: syntax error: unexpected end of file (expecting "fi")\n', 2],
  ['sh', 'echo first\necho "open', 'first\nsh: syntax error: unterminated quoted string\n', 2],
  [
    'sh',
    "printf '%s\\t%b\\101\\n' a 'b\\n'; printf 'hello world, this is text\\336\\312' | hexdump -C",
    'a\tb\nA\n00000000  68 65 6c 6c 6f 20 77 6f  72 6c 64 2c 20 74 68 69  |hello world, thi|\n00000010  73 20 69 73 20 74 65 78  74 de ca                 |s is text..|\n0000001b\n',
    0,
  ],
  ['sh', 'echo a # not\necho a#b $ "$" a\\\nb', 'a\na#b $ $ ab\n', 0],
  ['sh', 'set -o pipefail; false | true; echo $?; (exit 3) | (exit 4) | true; echo $?', '1\n4\n', 0],
  [
    'sh',
    'x=a.b.c; echo ${x/./-} ${x//./} ${x:2} ${x:0:3} ${x: -1} $\'a\\tb\'; set -x; y=1; echo "a b" c',
    "a-b.c abc b.c a.b c a\tb\n+ y=1\n+ echo 'a b' c\na b c\n",
    0,
  ],
  [
    'bash',
    '[[ web-1 == web-* && -n x ]] && echo a; [[ "a b" == "a *" || $none ]] || echo b; function f { echo c; }; f',
    'a\nb\nc\n',
    0,
  ],
  [
    'bash',
    '[[ db-12 =~ -([0-9]+)$ ]] && echo ${BASH_REMATCH[1]} {1..3} a{b,c}; i=0; ((i++)); ((i < 2)) && cat <<< "$i"; x=ab; x+=c; n=x; echo ${x^^} ${!n}',
    '12 1 2 3 ab ac\n1\nABC abc\n',
    0,
  ],
])('%s -c %j', (shell, script, output, exitCode) => {
  const outcome = simulateCommand([shell, '-c', `cd /tmp\n${script}`], { isCopied: true, knowsVariables: true });
  expect(outcome).toMatchObject({ end: 'exits', output, exitCode, notRun: [] });
});
