/*
 * Prints all that might tell one machine from another. It has no library, and is stored built, so that every machine
 * runs the same bytes. After a change, build it for both architectures, and record its output on each:
 *
 *   flags='-std=gnu2x -Os -static -nostdlib -ffreestanding -fno-stack-protector -s -Wl,-z,max-page-size=4096,-z,noseparate-code'
 *   x86_64-linux-gnu-gcc $flags probe.c -o x64/probe
 *   aarch64-linux-gnu-gcc $flags probe.c -o arm64/probe
 */

#include <asm/unistd.h>

typedef unsigned long word;
enum { SIGILL = 4, SIGUSR1 = 10, SIGSEGV = 11, SA_SIGINFO = 4, SA_RESTORER = 0x4000000, PAGE = 4096 };

static long call(long number, long a, long b, long c, long d, long e);
static void show(const char *name, word value);
static void *map(word size, int protection);

#ifdef __x86_64__
#include "x64.h"
#else
#include "arm64.h"
#endif

static void show(const char *name, word value) {
  char line[64], *end = line;
  while (*name) *end++ = *name++;
  *end++ = ' ';
  for (int shift = 60; shift >= 0; shift -= 4)
    if (value >> shift || shift == 0) *end++ = "0123456789abcdef"[value >> shift & 15];
  *end++ = '\n';
  call(__NR_write, 1, (long)line, end - line, 0, 0);
}

/* FNV-1a */
static word digest(const void *start, word size) {
  word sum = 0xcbf29ce484222325;
  for (const unsigned char *byte = start; size > 0; size--) sum = (sum ^ *byte++) * 0x100000001b3;
  return sum;
}

/* MAP_PRIVATE and MAP_ANONYMOUS */
static void *map(word size, int protection) { return (void *)call(__NR_mmap, 0, size, protection, 0x22, -1); }

/* Shows the whole frame, and goes on after an instruction that has faulted. */
static void handle(int signal, void *info, word *context) {
  show(signal == SIGUSR1 ? "frame after a call" : "frame of a fault", digest(context, frame_bytes));
  show("its signal", digest(info, 128));
  if (signal != SIGUSR1) context[instruction_place] += faulting_bytes;
}

[[gnu::used]] static void begin(word *stack) {
  word *vector = stack + stack[0] + 2;
  while (*vector++) {}
  word *end = vector;
  while (*end) end += 2;
  show("auxiliary vector", digest(vector, 8 * (end - vector)));

  for (int signal = SIGILL; signal <= SIGSEGV; signal++) {
    word action[] = {(word)handle, SA_SIGINFO | restorer_flag, (word)restorer, 0};
    call(__NR_rt_sigaction, signal, (long)action, 0, 8, 0);
  }
  probe_processor(call(__NR_getpid, 0, 0, 0, 0, 0));

  long random;
  call(__NR_getrandom, (long)&random, sizeof random, 0, 0, 0);
  show("getrandom", random);
  /* Docker's filter answers these itself. */
  show("clone3", -call(__NR_clone3, 0, 0, 0, 0, 0));
  show("io_uring_setup", -call(__NR_io_uring_setup, 0, 0, 0, 0, 0));
  show("personality", -call(__NR_personality, 0x40000, 0, 0, 0, 0));
  show("an unknown call", -call(999, 0, 0, 0, 0, 0));
  /* It looks like the request to restart a call. */
  show("kill of group 512", -call(__NR_kill, -512, 0, 0, 0, 0));
  show("memory that may only run", *(volatile word *)map(PAGE, 4));

  /* The last line tells at which page its container has run out of memory. */
  volatile char *memory = map(4096 * PAGE, 3);
  for (word page = 0; page < 4096; page++) {
    memory[page * PAGE] = 1;
    if (page % 8 == 0) show("page", page);
  }
  call(__NR_exit, 0, 0, 0, 0, 0);
}
