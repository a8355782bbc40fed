"""Small programs whose processes share files and sockets. Each prints the same on Linux and in a pod."""

import ctypes
import errno
import fcntl
import os
import signal
import socket
import stat
import struct
import sys
import tempfile
import time

libc = ctypes.CDLL(None, use_errno=True)


def attempt(work, *args):
    try:
        return work(*args)
    except OSError as error:
        return errno.errorcode[error.errno]


def last_error(result):
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def in_child(work):
    pid = os.fork()
    if pid == 0:
        work()
        os._exit(0)
    return pid


def deadlock():
    file = open('a', 'w')
    lock = lambda start: fcntl.lockf(file, fcntl.LOCK_EX, 1, start)
    lock(0)
    child = in_child(lambda: (lock(1), lock(0)))
    time.sleep(1)
    print(attempt(lock, 1))
    file.close()
    print(os.waitpid(child, 0)[1])


def interrupted_waits():
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
    os.mkfifo('p')
    print(last_error(libc.open(b'p', os.O_RDONLY)), attempt(os.open, 'p', os.O_WRONLY | os.O_NONBLOCK))
    holder, other = open('a', 'w'), open('a')
    fcntl.flock(holder, fcntl.LOCK_EX)
    print(last_error(libc.flock(other.fileno(), fcntl.LOCK_SH)))
    left = (ctypes.c_long * 2)(100, 0)
    print(last_error(libc.select(0, None, None, None, left)), 90 < left[0] < 100)
    signal.setitimer(signal.ITIMER_REAL, 0)


def credentials():
    server = socket.socket(socket.AF_UNIX)
    server.bind('s')
    server.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
    server.listen()

    def send():
        client = socket.socket(socket.AF_UNIX)
        client.connect('s')
        print(client.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) == os.getppid(), flush=True)
        client.send(b'a')
        os.waitpid(in_child(lambda: client.send(b'b')), 0)

    child = in_child(send)
    os.waitpid(child, 0)
    peer = server.accept()[0]
    print(peer.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED) == child)
    for _ in 'ab':
        data, [(_, kind, sender)], _, _ = peer.recvmsg(9, 64)
        print(data, kind, struct.unpack('3i', sender) == (child, os.getuid(), os.getgid()))


def input_signals():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
    own, other = socket.socketpair()
    fcntl.fcntl(own, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(own, fcntl.F_SETFL, os.O_ASYNC)
    for work in (lambda: own.send(b'a'), lambda: other.recv(1), lambda: other.send(b'a'), other.close):
        work()
        print(signal.sigtimedwait([signal.SIGIO], 0) is not None)


def files_without_names():
    reader, writer = os.pipe()
    again = os.open(f'/dev/fd/{reader}', os.O_WRONLY | os.O_NONBLOCK)
    os.close(writer)
    os.write(again, b'a')
    print(os.read(reader, 9), os.get_blocking(reader), stat.S_ISFIFO(os.stat(f'/dev/fd/{reader}').st_mode))
    file = os.open('.', os.O_TMPFILE | os.O_WRONLY)
    os.write(file, b'abc')
    os.link(f'/proc/self/fd/{file}', 'a', src_dir_fd=file, follow_symlinks=True)
    print(open('a').read(), os.fstat(file).st_nlink)


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    globals()[sys.argv[1]]()
