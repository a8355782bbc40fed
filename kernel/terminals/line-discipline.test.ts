/** Each flag of a terminal changes what is read and what is echoed as termios(3) says. */

import { expect, test } from 'vitest';
import { TestHost } from '../linux/testing/test-host.ts';

const flags = {
  input: { ISTRIP: 0x20, INLCR: 0x40, IGNCR: 0x80, ICRNL: 0x100, IXON: 0x400, IUTF8: 0x4000 },
  output: { OPOST: 1, ONLCR: 4, OCRNL: 8 },
  local: {
    ISIG: 1,
    ICANON: 2,
    ECHO: 8,
    ECHOE: 0x10,
    ECHOK: 0x20,
    ECHONL: 0x40,
    NOFLSH: 0x80,
    ECHOCTL: 0x200,
    ECHOKE: 0x800,
    IEXTEN: 0x8000,
  },
};
/** The usual special characters, with `;` as a further end of a line. */
const characters = '0x7f1c0300,0x1000415,0x1a131100,0x170f123b,0x16';

/** Returns the answers to some calls on a terminal with these flags only. Its master is 3, and its slave 4. */
function answersOf(names: string, ...calls: string[]): string[] {
  const [input, output, local] = Object.values(flags).map((bits) =>
    Object.entries(bits).reduce((sum, [name, bit]) => sum + (names.split(' ').includes(name) ? bit : 0), 0),
  );
  const opening = [
    'openat CWD path(/dev/ptmx) RDWR|NOCTTY|NONBLOCK',
    'ioctl 3 UNLOCK int(0)',
    'ioctl 3 GET_PEER RDWR|NOCTTY|NONBLOCK',
    `ioctl 4 TCSETS words(${input},${output},0xbf,${local},${characters})`,
  ];
  const transcript = new TestHost().play([...opening, ...calls]).slice(opening.length);
  return transcript.map((line) => line.replace(/^.* → (\d+ ")?(.*?)"?$/, '$2'));
}

const none = 'EAGAIN';

test.each([
  ['', 'a^M^J', 'a\\r\\n', none],
  ['IGNCR ICRNL', 'a^M', 'a', none],
  ['INLCR', 'a^J', 'a\\r', none],
  ['ICRNL ECHO ECHOCTL', '^M^A^I', '\\n\\u0001\\t', '\\n^A\\t'],
  ['ISTRIP', 'é', 'C)', none],
  ['ICANON', 'a', none, none],
  ['ICANON ECHO', 'a;b', 'a;', 'a;b'],
  ['ICANON ECHONL', 'a^J', 'a\\n', '\\n'],
  ['ICANON ECHO ECHOCTL', 'ab^?^J', 'a\\n', 'ab^?\\n'],
  ['ICANON ECHO ECHOE', '^?a^J', 'a\\n', 'a\\n'],
  ['ICANON IUTF8', 'aé^?^J', 'a\\n', none],
  ['ICANON', 'aé^?^J', 'a?\\n', none],
  ['ICANON ECHO ECHOCTL', 'ab^Uc^J', 'c\\n', 'ab^Uc\\n'],
  ['ICANON ECHO ECHOCTL ECHOK ECHOE', '^Uab^Uc^J', 'c\\n', 'ab^U\\nc\\n'],
  ['ICANON ECHO ECHOK ECHOE ECHOKE', 'a^Uc^J', 'c\\n', 'a\\b \\bc\\n'],
  ['ICANON IEXTEN', 'a-bc-^W^J', 'a-\\n', none],
  ['ICANON', 'a^W^V^J', 'a\\u0017\\u0016\\n', none],
  ['ICANON ISIG ECHO ECHOCTL NOFLSH', 'a^Zb^J', 'ab\\n', 'a^Zb\\n'],
  ['ICANON ISIG', 'a^\\b^J', 'b\\n', none],
  ['IXON', 'a^S^Qb', 'ab', none],
])('with "%s", %s is read as %s and echoed as %s', (names, typed, read, echoed) => {
  expect(answersOf(names, `write 3 data(${typed})`, 'read 4 room(30)', 'read 3 room(30)').slice(1)).toEqual([
    read,
    echoed,
  ]);
});

test.each([
  ['OPOST ONLCR', '\\r\\r\\n'],
  ['OPOST OCRNL', '\\n\\n'],
  ['ONLCR OCRNL', '\\r\\n'],
])('with "%s", a return and a newline are shown as %s', (names, shown) => {
  expect(answersOf(names, 'write 4 data(^M^J)', 'read 3 room(9)')).toEqual(['2', shown]);
});

test('Ctrl-S stops the output until Ctrl-Q', () => {
  const calls = ['write 3 data(^S)', 'write 4 data(a)', 'write 3 data(^Q)', 'write 4 data(a)'];
  expect(answersOf('IXON', ...calls)).toEqual(['1', none, '1', '1']);
});
