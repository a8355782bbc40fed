"""Makes the calls of scripts on Linux for x86-64. It reads them as JSON, and prints their answers: see record.ts."""

import base64
import ctypes
import fcntl
import json
import os
import signal
import socket
import struct
import sys
import tempfile
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long
# The recorder's own descriptors are above those of any script.
OWN_DESCRIPTORS = 500
SLEEP_S = 1.5
# Longer than a delayed acknowledgement.
REPEAT_PAUSE_S = 0.3


def call(number, *args):
    result = libc.syscall(*map(ctypes.c_long, [number, *args]))
    return -ctypes.get_errno() if result == -1 else result


def keep(descriptor):
    own = fcntl.fcntl(descriptor, fcntl.F_DUPFD, OWN_DESCRIPTORS)
    os.close(descriptor)
    return own


class Caller(threading.Thread):
    """The thread of one call."""

    def __init__(self, number, args, repeats):
        super().__init__(daemon=True)
        self.number, self.args, self.repeats = number, args, repeats
        self.reports = None
        self.answer = {}

    def run(self):
        # Opening these later would take a descriptor that a woken call may get.
        self.reports = [keep(os.open(f'/proc/thread-self/{name}', os.O_RDONLY)) for name in ['syscall', 'stat']]
        result = call(self.number, *self.args)
        while self.repeats and result > 0:
            while call(self.number, *self.args) > 0:
                pass
            time.sleep(REPEAT_PAUSE_S)
            result = call(self.number, *self.args)
        self.answer = {'result': result, 'hasSigpipe': signal.SIGPIPE in signal.sigpending()}

    def waits(self):
        """Returns whether it sleeps in its call until something else happens, and not only for the disk."""
        try:
            calling, status = [os.pread(report, 200, 0) for report in self.reports]
        except (ProcessLookupError, TypeError):
            # It has ended, or not begun.
            return False
        return calling.startswith(b'%d ' % self.number) and b') S ' in status

    def settle(self):
        quiet = 0
        while self.is_alive() and quiet < 3:
            self.join(0.001)
            quiet = quiet + 1 if self.is_alive() and self.waits() else 0


def isolate(folder):
    """Gives the process a network and a folder of its own, and only the three standard descriptors."""
    uid = os.getuid()
    os.unshare(os.CLONE_NEWUSER | os.CLONE_NEWNET)
    with open('/proc/self/uid_map', 'w') as file:
        file.write(f'0 {uid} 1')
    with socket.socket() as probe:
        # SIOCSIFFLAGS with IFF_UP.
        fcntl.ioctl(probe, 0x8914, struct.pack('16sH22x', b'lo', 1))
    os.chdir(folder)
    os.umask(0o022)
    os.closerange(3, OWN_DESCRIPTORS)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGPIPE])


def play(script):
    memory, start = base64.b64decode(script['memory']), script['start']
    # mmap with PROT_READ | PROT_WRITE, and MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE.
    assert call(9, start, len(memory) + 1, 3, 0x100022, -1, 0) == start
    ctypes.memmove(start, memory, len(memory))
    answers, waiting = [{} for _ in script['calls']], {}
    for line, one in enumerate(script['calls']):
        if 'number' in one:
            waiting[line] = Caller(**one)
            waiting[line].start()
            waiting[line].settle()
        time.sleep(0.002 if 'number' in one else SLEEP_S)
        # One call that ends may end another.
        for caller in [*waiting.values()] * 2:
            caller.settle()
        for begun, caller in [*waiting.items()]:
            if not caller.is_alive():
                answers[begun] = {**waiting.pop(begun).answer, 'delay': line - begun}
    return {'answers': answers, 'memory': base64.b64encode(ctypes.string_at(start, len(memory))).decode()}


for script in json.load(sys.stdin):
    with tempfile.TemporaryDirectory() as folder:
        child = os.fork()
        if child == 0:
            isolate(folder)
            print(json.dumps(play(script)), flush=True)
            os._exit(0)
        if os.waitpid(child, 0)[1] != 0:
            sys.exit(1)
