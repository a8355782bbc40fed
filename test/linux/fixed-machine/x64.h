/* The parts of the probe for x86-64. */

enum { frame_bytes = 1280, instruction_place = 21, faulting_bytes = 2, restorer_flag = SA_RESTORER };

void restorer(void);
asm(".globl _start; _start: mov %rsp, %rdi; call begin\n"
    "restorer: mov $15, %eax; syscall");

static long call(long number, long a, long b, long c, long d, long e) {
  register long r10 asm("r10") = d, r8 asm("r8") = e, r9 asm("r9") = 0;
  asm volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
  return number;
}

static void probe_processor(long own) {
  word a, b, c, d, all = 0;
  for (word leaf = 0; leaf < 64; leaf++) {
    asm volatile("cpuid" : "=a"(a), "=b"(b), "=c"(c), "=d"(d) : "a"(leaf % 32 | leaf / 32 << 31), "c"(0));
    all = 31 * all + (a ^ b << 8 ^ c << 16 ^ d << 24);
  }
  show("cpuid", all);
  asm volatile("xgetbv" : "=a"(a), "=d"(d) : "c"(0));
  show("xgetbv", a);
  asm volatile("rdpid %0" : "=r"(a));
  show("rdpid", a);
  asm volatile("rdrand %0; rdseed %k1" : "=r"(a), "=r"(b));
  show("rdrand", a);
  show("rdseed", b);
  asm volatile("rdtsc; mov %%eax, %k1; rdtscp; sub %k1, %%eax" : "=a"(a), "=&r"(b) : : "rcx", "rdx");
  show("between two counters", a);

  /* As a JVM does: push %rbx, three times the leaf 1, return %ecx. */
  static const char question[] = "\x53\x6a\x01\x58\x0f\xa2\x6a\x01\x58\x0f\xa2\x6a\x01\x58\x0f\xa2\x89\xc8\x5b\xc3";
  volatile char *code = map(PAGE, 7);
  for (word i = 0; i < sizeof question; i++) code[i] = question[i];
  show("generated cpuid", ((word (*)(void))code)());

  /* x87 notes its last instruction, and a multiplication leaves flags undefined. */
  a = __NR_kill;
  asm volatile("fldpi; fsqrt; movq %%rdi, %%xmm9; imul $0, %%edi, %%ecx; syscall; fstp %%st(0); movq %%xmm9, %1"
               : "+a"(a), "=r"(b)
               : "D"(own), "S"(SIGUSR1)
               : "rcx", "r11", "xmm9", "memory");
  show("a vector after the handler", b);
  asm volatile("xor %%ecx, %%ecx; xor %%r11d, %%r11d; ud2" : : : "rcx", "r11", "memory");
}
