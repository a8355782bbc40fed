/** The work of `node:crypto` and `node:zlib` that Node hands to its thread pool. */

import { builtin, type Internal, override } from './internals.ts';
import { inContext, inNativePool, inPool } from './loop.ts';
import { seedOpenSsl } from './openssl.ts';
import { refusing } from './refusals.ts';

/** Lets a job run when the loop says so. It ends with a callback, or for Web Crypto with a promise. */
function scheduled(job: Internal, hasCallback: boolean): Internal {
  const { run } = job;
  const withCallback = () => {
    const done = inContext(job.ondone.bind(job));
    inNativePool((finish) => {
      job.ondone = (...results: unknown[]) => finish(() => done(...results));
      run.call(job);
    });
  };
  const withPromise = () =>
    new Promise((resolve, reject) =>
      inNativePool((finish) =>
        run.call(job).then(
          (result: unknown) => finish(() => resolve(result)),
          (error: unknown) => finish(() => reject(error)),
        ),
      ),
    );
  return Object.assign(job, { run: hasCallback ? withCallback : withPromise });
}

/** Replaces the jobs of the binding `crypto`. */
export function cryptoCalls(native: Internal): object {
  seedOpenSsl();
  const { kCryptoJobSync, kCryptoJobAsync, SecureContext } = native;
  const replaced: Record<string, unknown> = { setEngine: refusing('an engine of OpenSSL') };
  for (const name of Object.keys(native).filter((key) => /^[A-Z].*Job$/.test(key))) {
    const Job = native[name];
    // biome-ignore lint/complexity/useArrowFunction: Node calls it with `new`.
    replaced[name] = function (mode: number, ...args: unknown[]) {
      const job = new Job(mode, ...args);
      return mode === kCryptoJobSync ? job : scheduled(job, mode === kCryptoJobAsync);
    };
  }
  // Node would read this file from the real machine.
  const { addRootCerts } = SecureContext.prototype;
  override(SecureContext.prototype, {
    addRootCerts(this: Internal) {
      addRootCerts.call(this);
      const fs = builtin('fs');
      if (fs.existsSync(extraAuthorities)) this.addCACert(fs.readFileSync(extraAuthorities));
    },
  });
  const extraAuthorities = process.env.NODE_EXTRA_CA_CERTS ?? '';
  return { ...replaced, getSystemCACertificates: () => [] };
}

/** Lets the streams of the binding `zlib` compress in the program's own thread. */
export function zlibCalls(native: Internal): object {
  for (const { prototype } of Object.values<Internal>(native).filter((one) => one?.prototype?.writeSync)) {
    const { init } = prototype;
    override(prototype, {
      init(this: Internal, ...args: unknown[]) {
        this.onWritten = args.find((one) => typeof one === 'function');
        return init.apply(this, args);
      },
      write(this: Internal, ...args: unknown[]) {
        const { onerror } = this;
        let failure: unknown[] | undefined;
        this.onerror = (...error: unknown[]) => {
          failure = error;
        };
        this.writeSync(...args);
        this.onerror = onerror;
        inPool(inContext(() => (failure === undefined ? this.onWritten() : this.onerror(...failure))));
      },
    });
  }
  return {};
}
