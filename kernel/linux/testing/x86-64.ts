/** The architecture on which the scripts are recorded, with the calls and the constants that they use. */

import type { Abi } from '../abi.ts';

function parse(text: string): ReadonlyMap<string, number> {
  const entries = text.trim().split(/\s+/);
  return new Map(entries.map((entry) => entry.split('=')).map(([name = '', value]) => [name, Number(value)]));
}

export const callNumbers = parse(`
  read=0 write=1 close=3 fstat=5 poll=7 lseek=8 ioctl=16 pread64=17 pwrite64=18 readv=19 writev=20 pipe=22 select=23
  dup=32 dup2=33 socket=41 connect=42 accept=43 sendto=44 recvfrom=45 sendmsg=46 recvmsg=47 shutdown=48 bind=49
  listen=50 getsockname=51 getpeername=52 socketpair=53 setsockopt=54 getsockopt=55 fcntl=72 flock=73 fsync=74
  fdatasync=75 truncate=76 ftruncate=77 fchmod=91 umask=95 getdents64=217 epoll_wait=232 epoll_ctl=233 openat=257
  mkdirat=258 newfstatat=262 unlinkat=263 symlinkat=266 readlinkat=267 fchmodat=268 faccessat=269 ppoll=271
  epoll_pwait=281 fallocate=285 accept4=288 eventfd2=290 epoll_create1=291 dup3=292 pipe2=293 preadv=295 pwritev=296
  renameat2=316`);

export const eventNames = parse('IN=1 OUT=4 ERR=8 HUP=0x10 NVAL=0x20 RDHUP=0x2000');

export const constants: ReadonlyMap<string, number> = new Map([
  ...eventNames,
  ...parse(`
    ET=0x80000000 ONESHOT=0x40000000 ADD=1 DEL=2 MOD=3
    CWD=-100 AT_NOFOLLOW=0x100 REMOVEDIR=0x200 NOREPLACE=1 SET=0 CUR=1 END=2 KEEP_SIZE=1
    RDONLY=0 WRONLY=1 RDWR=2 CREAT=0x40 EXCL=0x80 TRUNC=0x200 APPEND=0x400 NONBLOCK=0x800 DSYNC=0x1000
    DIRECTORY=0x10000 NOFOLLOW=0x20000 CLOEXEC=0x80000 SEMAPHORE=1
    DUPFD=0 GETFD=1 SETFD=2 GETFL=3 SETFL=4 GETLK=5 SETLK=6 OFD_GETLK=36 OFD_SETLK=37 OFD_SETLKW=38
    DUPFD_CLOEXEC=1030 GETPIPE_SZ=1032 RDLCK=0 WRLCK=1 UNLCK=2 LOCK_SH=1 LOCK_EX=2 LOCK_NB=4 LOCK_UN=8
    FIONREAD=0x541b FIONBIO=0x5421 FIOCLEX=0x5451 TCGETS=0x5401
    UNIX=1 INET=2 INET6=10 STREAM=1 DGRAM=2 SEQPACKET=5 SHUT_RD=0 SHUT_WR=1 SHUT_RDWR=2
    PEEK=2 MSG_TRUNC=0x20 DONTWAIT=0x40 WAITALL=0x100 NOSIGNAL=0x4000
    SOCKET=1 REUSEADDR=2 TYPE=3 ERROR=4 SNDBUF=7 RCVBUF=8 KEEPALIVE=9 LINGER=13 RCVTIMEO=20 SNDTIMEO=21
    ACCEPTCONN=30 PROTOCOL=38 DOMAIN=39
    TCP=6 NODELAY=1 KEEPIDLE=4 KEEPINTVL=5 KEEPCNT=6 USER_TIMEOUT=18 IPV6=41 V6ONLY=26`),
]);

const errors = parse(`
  EPERM=1 ENOENT=2 EIO=5 ENXIO=6 EBADF=9 EAGAIN=11 EACCES=13 EFAULT=14 EEXIST=17 ENODEV=19 ENOTDIR=20 EISDIR=21
  EINVAL=22 ENOTTY=25 ESPIPE=29 EPIPE=32 EDOM=33 ENOSYS=38 ENOTEMPTY=39 ELOOP=40 ENOTSOCK=88 EDESTADDRREQ=89
  EMSGSIZE=90 EPROTOTYPE=91 ENOPROTOOPT=92 ENOTSUP=95 EADDRINUSE=98 EADDRNOTAVAIL=99 ECONNABORTED=103 ECONNRESET=104
  EISCONN=106 ENOTCONN=107 ECONNREFUSED=111 EALREADY=114 EINPROGRESS=115`);

export const errorNames = new Map(errors.entries().map(([name, number]) => [-number, name]));
const callNames = new Map(callNumbers.entries().map(([name, number]) => [number, name]));

export const x86Abi: Abi = {
  machine: 'x86_64',
  status: { bytes: 144, links: 16, mode: 24, uid: 28, gid: 32 },
  epollEventBytes: 12,
  nameOf: (number) => callNames.get(number),
};
