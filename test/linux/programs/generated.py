"""Makes seeded sequences of system calls, and prints what each has done. Linux and a pod must print the same."""

import ctypes
import errno
import os
import random
import signal
import sys

libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long
PAGE = 4096
MMAP, MPROTECT, MUNMAP, MREMAP, MADVISE = 9, 10, 11, 25, 28


def call(number, *args):
    result = libc.syscall(*map(ctypes.c_long, (number, *args)))
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def attempt(work, *args):
    try:
        return work(*args)
    except OSError as error:
        return errno.errorcode[error.errno]


def in_child(work):
    """Returns the status of a child that does some work."""
    pid = os.fork()
    if pid == 0:
        work()
        os._exit(0)
    return os.waitpid(pid, 0)[1]


def memory(chance):
    """Maps, protects, moves and gives back twelve pages: private and shared ones, with and without a file."""
    base, count = 0x2000_0000_0000, 12
    file = os.memfd_create('pages')
    os.write(file, b''.join(bytes([97 + page]) * PAGE for page in range(count)))
    reader, writer = os.pipe()

    def show():
        # The kernel reads each page, so that one without access gives an error and no signal.
        firsts = [os.read(reader, 1) if call(1, writer, base + page * PAGE, 1) == 1 else b'-' for page in range(count)]
        stored = [os.pread(file, 1, page * PAGE) for page in range(count)]
        return b''.join([*firsts, b' ', *stored]).replace(b'\0', b'0').decode()

    def store(at, letter):
        os.write(writer, letter)
        result = call(0, reader, at, 1)
        if result != 1:
            os.read(reader, 1)
        return result

    for _ in range(60):
        page = chance.randrange(count)
        at, size = base + page * PAGE, chance.randint(1, min(3, count - page)) * PAGE
        protection, letter = chance.choice([0, 1, 3, 3, 3]), bytes([chance.randint(65, 90)])
        flags = chance.choice([0x21, 0x22, 1, 2]) | chance.choice([0x10, 0x10, 0x10_0000])
        to, advice = base + chance.randrange(count) * PAGE, chance.choice([4, 10, 11])
        is_mapped = call(MADVISE, at, PAGE, 0) == 0
        name, work = chance.choice([
            ('map', lambda: call(MMAP, at, size, protection, flags, file, page * PAGE)),
            ('map', lambda: call(MMAP, at, size, 3, flags, file, page * PAGE)),
            ('unmap', lambda: call(MUNMAP, at, size)),
            ('protect', lambda: call(MPROTECT, at, PAGE, protection)),
            ('move', lambda: is_mapped and call(MREMAP, at, PAGE, PAGE, 3, to)),
            ('advise', lambda: call(MADVISE, at, PAGE, advice)),
            ('store', lambda: store(at, letter)),
            ('write', lambda: os.pwrite(file, letter, page * PAGE)),
            ('fork', lambda: in_child(lambda: print(store(at, letter), show()))),
        ])
        print(name, page, work(), show())


def signals(chance):
    """Blocks, ignores, handles, sends and takes signals, also in children."""
    some = [signal.SIGHUP, signal.SIGUSR1, signal.SIGWINCH, signal.SIGRTMIN + 1]
    reader, writer = os.pipe2(os.O_NONBLOCK)
    signal.set_wakeup_fd(writer)
    for number in some:
        signal.signal(number, lambda *_: None)

    def die_of(number):
        signal.signal(number, signal.SIG_DFL)
        os.kill(os.getpid(), number)

    def take(numbers):
        info = signal.sigtimedwait(numbers, 0)
        return info and (info.si_signo, info.si_code, info.si_pid == os.getpid())

    for _ in range(60):
        number, numbers = chance.choice(some), chance.sample(some, 2)
        how = chance.choice([signal.SIG_BLOCK, signal.SIG_UNBLOCK, signal.SIG_SETMASK])
        name, work = chance.choice([
            ('mask', lambda: sorted(map(int, signal.pthread_sigmask(how, numbers)))),
            ('ignore', lambda: signal.signal(number, signal.SIG_IGN) == signal.SIG_IGN),
            ('handle', lambda: signal.signal(number, lambda *_: None) == signal.SIG_IGN),
            ('kill', lambda: os.kill(os.getpid(), number)),
            ('kill', lambda: [os.kill(os.getpid(), one) for one in numbers]),
            ('raise', lambda: signal.raise_signal(number)),
            ('take', lambda: take(numbers)),
            ('child', lambda: in_child(lambda: die_of(number))),
        ])
        print(name, int(number), work(), sorted(map(int, signal.sigpending())), attempt(lambda: list(os.read(reader, 99))))


def children(chance):
    """Stops, continues, ends and waits for children."""
    pids, states = [], []

    def start():
        pids.append(os.fork())
        while pids[-1] == 0:
            signal.pause()
        states.append('running')

    def send(child, number, change, state):
        if states[child] not in ('running', 'stopped') or states[child] == state:
            return None
        os.kill(pids[child], number)
        states[child] = state
        info = os.waitid(os.P_PID, pids[child], change | os.WNOWAIT)
        return info.si_code, info.si_status

    def wait(child, options):
        pid, status = os.waitpid(pids[child], options | os.WNOHANG)
        return pid == pids[child], status

    start()
    for _ in range(40):
        child, options = chance.randrange(len(pids)), chance.choice([0, os.WUNTRACED, os.WCONTINUED])
        name, work = chance.choice([
            ('start', start),
            ('stop', lambda: send(child, signal.SIGSTOP, os.WSTOPPED, 'stopped')),
            ('continue', lambda: send(child, signal.SIGCONT, os.WCONTINUED, 'running')),
            ('kill', lambda: send(child, signal.SIGKILL, os.WEXITED, 'ended')),
            ('wait', lambda: wait(child, options)),
            ('wait', lambda: wait(child, options)),
            ('group', lambda: (os.setpgid(pids[child], 0), os.getpgid(pids[child]) == pids[child])),
        ])
        print(name, child, attempt(work))
    for child in range(len(pids)):
        send(child, signal.SIGKILL, os.WEXITED, 'ended')


sys.stdout.reconfigure(line_buffering=True)
for seed in range(int(sys.argv[2])):
    print('seed', seed, in_child(lambda: globals()[sys.argv[1]](random.Random(seed))))
