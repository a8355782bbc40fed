/** Scripts that a seed generates. Each opens some descriptors, and then makes random calls on them. None of those waits. */

const callCount = 40;

/** In a call, `{a b}` stands for one of its words, `FD` for one of the descriptors, and each `SAME` for the same one. */
interface Theme {
  readonly setUp: readonly string[];
  readonly descriptors: string;
  /** One that is listed twice is twice as likely. */
  readonly calls: readonly string[];
}

const name = '{a a b d d/a d/b l}';
const text = '{x hello abcdefghij}';
const path = `CWD path(${name})`;

/** Descriptor 3 is an epoll. */
const readiness = [
  'poll polled(FD,FD,FD) 0',
  'poll polled(FD,FD,FD) 0',
  'epoll_ctl 3 {ADD ADD MOD DEL} SAME event({IN IN|OUT IN|RDHUP OUT 0}{ |ET |ET |ONESHOT},SAME)',
  'epoll_ctl 3 ADD SAME event(IN|OUT|RDHUP|ET,SAME)',
  'epoll_wait 3 events() 0',
  'epoll_wait 3 events() 0',
];

const transfers = [
  `write FD data(${text})`,
  `sendto FD data(${text}) {0 NOSIGNAL}`,
  'writev FD parts(ab,cde)',
  'read FD room({0 1 4 100})',
  'recvfrom FD room({2 100}) {0 0 PEEK} address()',
  'recvmsg FD messageRooms(2,3) 0',
  'ioctl FD FIONREAD int()',
];

const endings = [
  'shutdown FD {SHUT_RD SHUT_WR SHUT_WR SHUT_RDWR}',
  '{close dup} FD',
  'getsockopt FD SOCKET ERROR ints()',
];
const connected = (fd: number) => [
  `socket INET STREAM|NONBLOCK 0`,
  `connect ${fd} address(127.0.0.1:7000)`,
  'accept4 4 0 0 NONBLOCK',
];

const themes: Readonly<Record<string, Theme>> = {
  files: {
    setUp: [
      'mkdirat CWD path(d) 0o755',
      'openat CWD path(a) RDWR|CREAT 0o644',
      'openat CWD path(d/a) RDWR|CREAT 0o600',
    ],
    descriptors: '3 3 4 4 5 6',
    calls: [
      `openat ${path} {RDONLY WRONLY RDWR RDWR}{ |CREAT |CREAT |CREAT|EXCL |TRUNC |APPEND |NOFOLLOW |DIRECTORY |DSYNC} 0o666`,
      `openat ${path} RDWR|CREAT 0o640`,
      `write FD data({x hello 5000})`,
      `write FD data(${text})`,
      `pwrite64 FD data(${text}) {0 3 20 4094}`,
      'read FD room({0 3 100 9000})',
      'pread64 FD room({4 9000}) {0 2 4090}',
      'readv FD rooms(2,0,5)',
      'lseek FD {0 2 -3 30} {SET CUR}',
      'ftruncate FD {0 2 12 5000}',
      'fallocate FD {0 KEEP_SIZE} {0 10} {0 20}',
      '{fsync close dup} FD',
      'fstat FD status()',
      'fcntl FD {GETFL GETFD}',
      `newfstatat ${path} status() {0 AT_NOFOLLOW}`,
      `renameat2 ${path} ${path} {0 0 NOREPLACE}`,
      `unlinkat ${path} {0 0 REMOVEDIR}`,
      `mkdirat ${path} 0o777`,
      `symlinkat path({a d l b}) ${path}`,
      `readlinkat ${path} room(20)`,
    ],
  },
  links: {
    setUp: [
      'mkdirat CWD path(d) 0o755',
      'openat CWD path(a) RDWR|CREAT 0o644',
      'openat CWD path(d/a) RDWR|CREAT 0o600',
      'linkat CWD path(a) CWD path(b) 0',
    ],
    descriptors: '3 4 5',
    calls: [
      `openat ${path} RDWR{ |CREAT |TRUNC} 0o640`,
      `linkat ${path} ${path} {0 AT_FOLLOW}`,
      `linkat CWD path({a b d/a}) ${path} 0`,
      'write FD data({x hello 5000})',
      'pread64 FD room(9000) 0',
      'fallocate FD {PUNCH|KEEP_SIZE ZERO} {0 2 4090} {2 5000}',
      '{fsync close} FD',
      'fstat FD status()',
      `fchmodat ${path} {0o700 0o755}`,
      `newfstatat ${path} status() AT_NOFOLLOW`,
      `renameat2 ${path} ${path} {0 EXCHANGE}`,
      `unlinkat ${path} 0`,
    ],
  },
  terminals: {
    setUp: [
      'openat CWD path(/dev/ptmx) RDWR|NOCTTY|NONBLOCK',
      'ioctl 3 UNLOCK int(0)',
      'ioctl 3 GET_PEER RDWR|NOCTTY|NONBLOCK',
    ],
    descriptors: '3 4',
    calls: [
      'write FD data({a b-c ^J ^M x^J})',
      'write 3 data({^? ^U ^W ^D ^A ^V^U})',
      'read FD room({2 40})',
      'poll polled(3,4) 0',
      'ioctl FD FIONREAD int()',
      'ioctl 4 TCSETS words({0 0x100},{0 5},0xbf,{0 0xa 0x8a3a 0x8a38 0x8062},0x7f1c0300,0x1000415,0x1a131100,0x170f1200,0x16)',
    ],
  },
  locks: {
    setUp: Array(3).fill('openat CWD path(a) RDWR|CREAT 0o644'),
    descriptors: '3 4 5',
    calls: [
      'flock FD {LOCK_SH|LOCK_NB LOCK_EX|LOCK_NB LOCK_UN}',
      'fcntl FD {OFD_SETLK OFD_SETLK SETLK} lock({RDLCK WRLCK UNLCK},{0 5 10},{0 5 10})',
      'fcntl FD {OFD_SETLK OFD_SETLK SETLK} lock({RDLCK WRLCK UNLCK},{0 5 10},{5 10})',
      'fcntl FD {OFD_GETLK GETLK} lock(RDLCK,{0 5 12},1)',
      'dup2 FD FD',
    ],
  },
  pipes: {
    setUp: ['epoll_create1 0', 'pipe2 pair() NONBLOCK', 'pipe2 pair() NONBLOCK'],
    descriptors: '4 5 6 7 8',
    calls: [
      ...readiness,
      'write {5 7} data({0 1 100 4000 4096 5000 30000 70000})',
      'write {5 7} data({1 100 4000 4097 62000})',
      'read {4 6} room({1 100 4096 10000 70000})',
      'read {4 6} room({0 50 5000})',
      '{read write} FD room(3)',
      'ioctl FD FIONREAD int()',
      '{close dup} FD',
    ],
  },
  tcp: {
    setUp: [
      'epoll_create1 0',
      'socket INET STREAM|NONBLOCK 0',
      'bind 4 address(127.0.0.1:7000)',
      'listen 4 100',
      ...connected(5),
      ...connected(7),
    ],
    descriptors: '5 6 5 6 7 8',
    calls: [
      ...readiness,
      ...transfers,
      ...endings,
      '{getpeername getsockname} FD address()',
      'setsockopt FD SOCKET LINGER ints(1,0)',
    ],
  },
  listeners: {
    setUp: ['epoll_create1 0', ...Array(4).fill('socket INET STREAM|NONBLOCK 0')],
    descriptors: '4 5 6 7 8',
    calls: [
      ...readiness.slice(1, 5),
      'socket INET STREAM|NONBLOCK 0',
      'bind {4 5} address({127.0.0.1 0.0.0.0}:{7000 7000 7001})',
      'bind {4 5} address(127.0.0.1:7000)',
      'listen {4 5} 100',
      'listen {4 5} 100',
      'connect {6 7} address(127.0.0.1:{7000 7000 7001})',
      'connect {6 7} address(127.0.0.1:7000)',
      'accept4 {4 5} address() NONBLOCK',
      'getsockopt FD SOCKET {ERROR ACCEPTCONN} ints()',
      'getpeername FD address()',
      '{read write} FD room(3)',
      'close {6 7 8}',
    ],
  },
  udp: {
    setUp: [
      'epoll_create1 0',
      ...[4, 5, 6].flatMap((fd) => ['socket INET DGRAM|NONBLOCK 0', `bind ${fd} address(127.0.0.1:700${fd})`]),
    ],
    descriptors: '4 5 6',
    calls: [
      ...readiness,
      ...transfers,
      ...endings.slice(1),
      `sendto FD data(${text}) 0 address(127.0.0.1:{7004 7005 7006 7009})`,
      `sendmsg FD message(127.0.0.1:{7004 7005 7006};ab,${text}) 0`,
      // A connected socket does not refuse the datagrams of a third one, so only one connects.
      'connect 4 address({127.0.0.1:7005 127.0.0.1:7005 127.0.0.1:7009 none})',
      'write 4 data(x)',
      'recvfrom FD room(3) MSG_TRUNC 0 0',
      '{getpeername getsockname} FD address()',
    ],
  },
  'Unix sockets': {
    setUp: [
      'epoll_create1 0',
      'socketpair UNIX STREAM|NONBLOCK 0 pair()',
      'socketpair UNIX {STREAM DGRAM SEQPACKET}|NONBLOCK 0 pair()',
    ],
    descriptors: '4 5 6 7',
    calls: [...readiness, ...transfers, ...endings, 'getpeername FD address()'],
  },
};

/** Returns one script of each theme for each seed, by their titles. */
export function generateScripts(firstSeed: number, lastSeed: number): Map<string, string[]> {
  const scripts = new Map<string, string[]>();
  for (const [title, theme] of Object.entries(themes))
    for (let seed = firstSeed; seed <= lastSeed; seed++) scripts.set(`${title}, seed ${seed}`, generate(theme, seed));
  return scripts;
}

function generate({ setUp, descriptors, calls }: Theme, seed: number): string[] {
  // Lehmer's generator.
  let state = (seed * 2_654_435_761) % 2_147_483_647;
  const pick = (choices: readonly string[]) => {
    state = (state * 48_271) % 2_147_483_647;
    return choices[state % choices.length] ?? '';
  };
  const descriptor = () => pick(descriptors.split(' '));
  const fillIn = (call: string) =>
    call
      .replace(/\{([^{}]*)\}/g, (_, words: string) => pick(words.split(' ')))
      .replace(/\bFD\b/g, descriptor)
      .replaceAll('SAME', descriptor());
  return [...setUp, ...Array.from({ length: callCount }, () => pick(calls))].map(fillIn);
}
