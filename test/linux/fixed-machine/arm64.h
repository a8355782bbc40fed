/* The parts of the probe for arm64. */

enum { frame_bytes = 4560, instruction_place = 55, faulting_bytes = 4, restorer_flag = 0, restorer = 0 };

asm(".arch armv8.6-a+rng; .globl _start; _start: mov x0, sp; b begin");

static long call(long number, long a, long b, long c, long d, long e) {
  register long x8 asm("x8") = number, x0 asm("x0") = a, x1 asm("x1") = b, x2 asm("x2") = c;
  register long x3 asm("x3") = d, x4 asm("x4") = e, x5 asm("x5") = 0;
  asm volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  return x0;
}

#define SHOW_REGISTER(name)                     \
  asm volatile("mrs %0, " #name : "=r"(a)); \
  show(#name, a)

static void probe_processor(long own) {
  word a, b;
  SHOW_REGISTER(midr_el1);
  SHOW_REGISTER(id_aa64isar0_el1);
  SHOW_REGISTER(ctr_el0);
  SHOW_REGISTER(dczid_el0);
  SHOW_REGISTER(cntfrq_el0);
  SHOW_REGISTER(rndr);
  asm volatile("mrs %0, cntvct_el0; mrs %1, cntvct_el0" : "=r"(a), "=r"(b));
  show("between two counters", b - a);
  asm volatile("mov x30, 4096; paciasp; mov %0, x30" : "=r"(a) : : "x30");
  show("a signed pointer", a);

  /* kill(own, SIGUSR1). Tracing must not disturb x7. */
  asm volatile("mov x7, 77; fmov d9, x7; mov x0, %2; mov x1, 10; mov x8, 129; svc 0; fmov %0, d9; mov %1, x7"
               : "=r"(a), "=r"(b)
               : "r"(own)
               : "x0", "x1", "x7", "x8", "v9", "memory");
  show("a vector after the handler", a);
  show("x7 after the handler", b);
  asm volatile("udf 0" : : : "memory");
}
