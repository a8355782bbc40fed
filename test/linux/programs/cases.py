"""Small programs, each of which prints the same on Linux and in a pod."""

import ctypes
import errno
import fcntl
import mmap
import multiprocessing
import os
import resource
import select
import signal
import struct
import subprocess
import sys
import tempfile
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)


def attempt(work, *args):
    try:
        return work(*args)
    except OSError as error:
        return errno.errorcode[error.errno]


def last_error(result):
    return errno.errorcode[ctypes.get_errno()] if result == -1 else result


def interrupted_calls():
    signal.signal(signal.SIGALRM, lambda *_: None)
    for interrupts in (True, False):
        signal.siginterrupt(signal.SIGALRM, interrupts)
        reader, writer = os.pipe()
        late = subprocess.Popen(['sh', '-c', 'sleep 0.5; echo'], stdout=writer)
        signal.setitimer(signal.ITIMER_REAL, 0.05, 0.05)
        print('read', last_error(libc.read(reader, ctypes.create_string_buffer(1), 1)))
        left = (ctypes.c_long * 2)()
        print('sleep', last_error(libc.nanosleep((ctypes.c_long * 2)(10, 0), left)), left[0])
        print('poll', last_error(libc.poll(None, 0, -1)))
        signal.setitimer(signal.ITIMER_REAL, 0)
        late.wait()


def threads():
    barrier, lock, order = threading.Barrier(4), threading.Lock(), []

    def work(number):
        for turn in range(20):
            barrier.wait()
            with lock:
                order.append((turn, number * 0.5))

    all_threads = [threading.Thread(target=work, args=[number]) for number in range(4)]
    for thread in all_threads:
        thread.start()
    for thread in all_threads:
        thread.join()
    print([turn for turn, _ in order] == sorted(turn for turn, _ in order), sum(value for _, value in order))
    lock.acquire()
    print(lock.acquire(timeout=0.05))


def exec_from_a_thread():
    signal.signal(signal.SIGUSR1, signal.SIG_IGN)
    signal.signal(signal.SIGUSR2, lambda *_: None)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGHUP])
    kept, closed = os.pipe()
    os.set_inheritable(kept, True)
    script = f'''import os, signal
print(os.getpid() == {os.getpid()}, len(os.listdir('/proc/self/task')), os.path.exists('/dev/fd/{kept}'), os.path.exists('/dev/fd/{closed}'))
print(signal.getsignal(signal.SIGUSR1), signal.getsignal(signal.SIGUSR2), signal.pthread_sigmask(signal.SIG_BLOCK, []))'''
    threading.Thread(target=os.execv, args=[sys.executable, [sys.executable, '-c', script]]).start()
    time.sleep(60)


def programs_that_cannot_start():
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(folder)
        files = {'text': 'hello', 'script': '#!/bin/echo a  b\n', 'windows': '#!/bin/sh\r\n', 'loop': '#!./loop\n', 'plain': ''}
        for name, text in files.items():
            with open(name, 'w') as file:
                file.write(text)
            os.chmod(name, 0o644 if name == 'plain' else 0o755)
        for name in [*files, 'missing', '.']:
            print(name, attempt(lambda: subprocess.check_output([f'./{name}', 'c']).split()))
        print(attempt(subprocess.call, ['true', 'x' * 200_000]))


def orphans():
    libc.prctl(36, 1)
    if os.fork() == 0:
        parent = os.getpid()
        if os.fork() == 0:
            while os.getppid() == parent:
                time.sleep(0.01)
            os._exit(7)
        os._exit(3)
    print(sorted(os.wait()[1] >> 8 for _ in range(2)), attempt(os.wait))
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    os.posix_spawnp('true', ['true'], {})
    print(attempt(os.wait))


def shared_memory():
    counter = multiprocessing.Value('i', 0)

    def count():
        for _ in range(50):
            with counter.get_lock():
                value = counter.value
                os.sched_yield()
                counter.value = value + 1

    workers = [multiprocessing.get_context('fork').Process(target=count) for _ in range(3)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    print(counter.value)
    with tempfile.NamedTemporaryFile() as file:
        file.truncate(5000)
        print('MAP_SYNC', attempt(mmap.mmap, file.fileno(), 5000, 0x8_0003))
        with mmap.mmap(file.fileno(), 5000) as view:
            view[4095:4098] = b'abc'
            view.resize(20_000)
            view[-1] = 1
        print(open(file.name, 'rb').read().strip(b'\0').count(0))


def system_v():
    libc.shmat.restype = ctypes.c_void_p
    segment, semaphores = libc.shmget(0, 100, 0o600), libc.semget(0, 2, 0o600)
    value = ctypes.c_int.from_address(libc.shmat(segment, None, 0))
    libc.shmctl(segment, 0, None)
    change = lambda number, added, flags=0: last_error(libc.semop(semaphores, struct.pack('Hhh', number, added, flags), 1))
    print(change(0, -1, 0o4000), change(2, 1))
    if os.fork() == 0:
        value.value = 42
        change(1, 5, 0x1000)
        change(0, 1)
        os._exit(0)
    print(change(0, -1), value.value, os.wait()[1], libc.semctl(semaphores, 1, 12))
    print(libc.semctl(semaphores, 0, 0), change(0, 1))


def locks():
    with tempfile.TemporaryFile() as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        reader, writer = os.pipe()
        if os.fork() == 0:
            print(attempt(fcntl.lockf, file, fcntl.LOCK_EX | fcntl.LOCK_NB))
            os.write(writer, b'.')
            print(fcntl.lockf(file, fcntl.LOCK_EX))
            os._exit(0)
        os.read(reader, 1)
        fcntl.lockf(file, fcntl.LOCK_UN)
        os.wait()


def descriptors_of_events():
    timer = libc.timerfd_create(time.CLOCK_MONOTONIC, os.O_NONBLOCK)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGCHLD])
    signals = libc.signalfd(-1, struct.pack('Q', 1 << signal.SIGCHLD - 1).ljust(128, b'\0'), 0)
    print(attempt(os.read, timer, 8), select.select([timer, signals], [], [], 0))
    libc.timerfd_settime(timer, 0, struct.pack('4q', 0, 0, 0, 20_000_000), None)
    print(select.select([timer], [], [])[0] == [timer], struct.unpack('Q', os.read(timer, 8)))
    process = os.pidfd_open(os.posix_spawnp('false', ['false'], {}))
    print(select.select([process], [], [])[0] == [process], struct.unpack('3i28xi84x', os.read(signals, 128)))
    print(os.waitid(os.P_PIDFD, process, os.WEXITED).si_status)


def limits():
    resource.setrlimit(resource.RLIMIT_NOFILE, (5, 100))
    print([attempt(os.dup, 1) for _ in range(3)])
    resource.setrlimit(resource.RLIMIT_AS, (2**30, 2**30))
    print(attempt(mmap.mmap, -1, 2**31))


def scheduling():
    first = min(os.sched_getaffinity(0))
    os.sched_setaffinity(0, {first})
    os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))
    print(attempt(os.sched_setaffinity, 0, set()), attempt(os.sched_setparam, -1, os.sched_param(0)))
    subprocess.run([sys.executable, '-c', 'import os; print(len(os.sched_getaffinity(0)), os.sched_getscheduler(0))'])


def faults():
    run = lambda script: subprocess.run([sys.executable, '-X', 'faulthandler', '-c', script], capture_output=True)
    overflow = 'import faulthandler; faulthandler._stack_overflow()'
    for script in ['import ctypes; ctypes.string_at(0)', 'import os; os.abort()', overflow]:
        ended = run(f'import resource; resource.setrlimit(resource.RLIMIT_CORE, (0, 0)); {script}')
        print(ended.returncode, ended.stderr.splitlines()[0])


def process_titles():
    script = """import ctypes, os, sys
start = ctypes.c_void_p.in_dll(ctypes.CDLL(None), 'program_invocation_name')
ctypes.memmove(start, b'x' * int(sys.argv[1]) + b'\\0', int(sys.argv[1]) + 1)
os.system(f'cd /proc/{os.getpid()}; cat -v cmdline; echo; cat -v environ; echo')"""
    # A title may be longer than the arguments, and then takes the place of the environment.
    for length in ('5', '400'):
        subprocess.run([sys.executable, '-c', script, length], env={'ROOM': 300 * '.'})


def wide_arguments():
    # An int that is passed on the stack may have garbage in its upper half.
    futex = 202 if os.uname().machine == 'x86_64' else 98
    word, past = ctypes.c_int(0), (ctypes.c_long * 2)(0, 1)
    wait_until = ctypes.c_long(9)
    libc.syscall(futex, ctypes.byref(word), wait_until, 0, past, None, ctypes.c_long(0x7123456700000001))
    print(errno.errorcode[ctypes.get_errno()])
    with open(sys.executable, 'rb') as file:
        print(os.pread(file.fileno(), 1, 2**62))


sys.stdout.reconfigure(line_buffering=True)
globals()[sys.argv[1]]()
