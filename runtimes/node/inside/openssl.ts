/** OpenSSL takes its random numbers from the seed, and the time from the node. So keys and TLS are the same in each run. */

import { type Internal, nativeBinding } from './internals.ts';
import { clock } from './loop.ts';
import { openExecutable } from './own-executable.ts';
import { randomBytes } from './random.ts';

export function seedOpenSsl(): void {
  const { ffi, library } = openExecutable();
  const fill = (into: unknown, count: number) => {
    ffi.encode(into, 'uint8_t', randomBytes(count), count);
    return 1;
  };
  const bytes = ffi.register(fill, ffi.pointer(ffi.proto('int RandomBytes(void *, int)')));
  const status = ffi.register(() => 1, ffi.pointer(ffi.proto('int RandomStatus()')));
  // A RAND_METHOD has: seed, bytes, cleanup, add, pseudorand and status.
  const functions = [null, bytes, null, null, bytes, status];
  const method = ffi.alloc('void *', functions.length);
  ffi.encode(method, 'void *', functions, functions.length);
  library.func('int RAND_set_rand_method(void *)')(method);
}

/** SSL_OP_NO_TICKET: a ticket has the real time in it. */
const noTickets = 0x4000;
let calls: Readonly<Record<'parametersOf' | 'setTime' | 'setOptions', Internal>> | undefined;

/** Prepares a `SecureContext` for a new connection. */
export function prepareContext(context: Internal): void {
  const { library } = openExecutable();
  calls ??= {
    parametersOf: library.func('void *SSL_CTX_get0_param(uintptr_t)'),
    setTime: library.func('void X509_VERIFY_PARAM_set_time(void *, long)'),
    setOptions: library.func('uint64_t SSL_CTX_set_options(uintptr_t, uint64_t)'),
  };
  const address = nativeBinding('util').getExternalValue(context._external);
  calls.setTime(calls.parametersOf(address), Math.floor(clock.wall() / 1000));
  calls.setOptions(address, noTickets);
}
