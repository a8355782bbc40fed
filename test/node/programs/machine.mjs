// What a program can find out about its machine, and what it tries to reach there.
import { execFileSync, spawn } from 'node:child_process';
import cluster from 'node:cluster';
import crypto from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { builtinModules, createRequire } from 'node:module';
import os from 'node:os';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import v8 from 'node:v8';
import vm from 'node:vm';
import { Worker } from 'node:worker_threads';
import zlib from 'node:zlib';

const require = createRequire(import.meta.url);

async function attempts(ways) {
  const results = {};
  for (const [name, way] of Object.entries(ways))
    results[name] = await (async () => way())().catch((error) => error.code ?? error.name);
  return results;
}

export const facts = () =>
  attempts({
    folder: () => import.meta.dirname,
    user: () => [os.userInfo().username, os.homedir(), os.hostname(), process.pid, process.getuid()],
    zone: () => new Date().getTimezoneOffset(),
    locale: () => (1234.5).toLocaleString(),
    year: () => [
      new Date().getFullYear(),
      new Date(new File([], 'a').lastModified).getFullYear(),
      new Intl.DateTimeFormat('en', { year: 'numeric' }).format(),
    ],
    context: () => vm.runInNewContext('[new Date().getFullYear(), Date.now(), Math.random()]'),
    ownDate: () => vm.runInNewContext('Date', { Date: 'mine' }),
    clocks: () => [
      new Event('a').timeStamp,
      performance.now(),
      performance.timeOrigin,
      performance.nodeTiming.loopStart,
      process.uptime(),
      os.uptime(),
      process.hrtime(),
    ],
    usage: () => [
      process.resourceUsage(),
      process.cpuUsage(),
      process.memoryUsage(),
      v8.getHeapStatistics(),
      os.loadavg(),
      os.freemem(),
      os.cpus(),
    ],
    delay: () => monitorEventLoopDelay().enable(),
    chance: () => [
      Math.random(),
      crypto.randomUUID(),
      crypto.randomInt(1e9),
      crypto.createECDH('prime256v1').generateKeys('hex'),
    ],
    key: async () =>
      (
        await crypto.subtle.exportKey(
          'jwk',
          (
            await crypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, ['sign'])
          ).publicKey,
        )
      ).x,
    stack: () => new Error('here').stack,
    variables: () => Object.keys(process.env).filter((name) => !name.startsWith('KUBERNETES_')),
    collected: async () => {
      const references = [];
      for (let i = 0; i < 100; i++, await sleep(1)) references.push(new WeakRef(Array(100_000).fill(i)));
      return references.filter((one) => one.deref() === undefined).length;
    },
    waitAsync: () =>
      Promise.race([Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500).value, sleep(5000, 'late')]),
  });

/** `outside` is a folder of the test on the real machine. */
export const escapes = (outside) =>
  attempts({
    readFile: () => fs.readFileSync(`${outside}/secret.cjs`),
    require: () => require(`${outside}/secret.cjs`),
    import: () => import(`${outside}/secret.cjs`),
    parent: () => fs.readFileSync(`${import.meta.dirname}/../pods.ts`),
    loadEnvFile: () => process.loadEnvFile(`${outside}/secret.cjs`),
    openAsBlob: () => fs.openAsBlob(`${outside}/secret.cjs`),
    opendir: () => fs.opendirSync(outside),
    internals: () => require('internal/test/binding'),
    child: () => `${execFileSync('sh', ['-c', `cat ${outside}/secret.cjs || printf none`])}`,
    addOn: () => process.dlopen({ exports: {} }, `${outside}/secret.cjs`),
    snapshot: () => v8.writeHeapSnapshot(`${outside}/heap`),
    write: () => fs.mkdirSync(outside, { recursive: true }) && fs.writeFileSync(`${outside}/written`, 'text'),
  });

export const parts = () =>
  attempts({
    child: () => `${execFileSync(process.execPath, ['-p', '"child"'])}`.trim(),
    worker: async () =>
      (
        await once(new Worker("require('worker_threads').parentPort.postMessage('worker')", { eval: true }), 'message')
      )[0],
    async cluster() {
      fs.writeFileSync('/tmp/w.cjs', "require('http').createServer((_, answer) => answer.end('cluster')).listen(8000)");
      cluster.setupPrimary({ exec: '/tmp/w.cjs' });
      await once(cluster.fork(), 'listening');
      const text = await (await fetch('http://127.0.0.1:8000/', { headers: { connection: 'close' } })).text();
      cluster.disconnect();
      return text;
    },
    sqlite: () => new (require('node:sqlite').DatabaseSync)('/tmp/db').prepare('select 1 + 2 as sum').get().sum,
    addOn: async () => (await import('msgpackr')).isNativeAccelerationEnabled,
  });

export async function watches() {
  const watcher = fs.watch('/tmp');
  spawn('touch', ['/tmp/made']);
  return once(watcher, 'change').finally(() => watcher.close());
}

/** Returns the public modules of Node that cannot be loaded. */
export function modules() {
  process.removeAllListeners('warning');
  return builtinModules.flatMap((name) => {
    try {
      require(name);
      return [];
    } catch (error) {
      return `${name}: ${error.message}`;
    }
  });
}

/** Returns the order in which jobs of the thread pool end. */
export async function jobs() {
  const order = [];
  const job = (i) => (i % 2 === 0 ? promisify(zlib.gzip)('text') : promisify(crypto.pbkdf2)('a', 'b', 1, 8, 'sha256'));
  await Promise.all(Array.from({ length: 60 }, (_, i) => job(i).then(() => order.push(i))));
  return order;
}

/** Changes the files of its image. */
export function overlay() {
  const before = fs.readFileSync('package.json', 'utf8');
  fs.appendFileSync('package.json', 'more');
  fs.mkdirSync('made/below', { recursive: true });
  fs.renameSync('scripts.mjs', 'made/below/moved');
  const names = fs.readdirSync('.');
  return {
    isAppended: fs.readFileSync('package.json', 'utf8') === `${before}more`,
    names: ['made', 'scripts.mjs', 'machine.mjs'].filter((name) => names.includes(name)),
    moved: fs.readFileSync('made/below/moved', 'utf8').slice(0, 8),
  };
}

export const read = (path) => fs.readFileSync(path, 'utf8');

/** Returns how many ms a blocking sync and one in the thread pool take. */
export async function syncs(path) {
  const file = await fs.promises.open(path, 'w');
  const measure = async (sync) => {
    await file.write('text');
    const startMs = performance.now();
    await sync();
    return performance.now() - startMs;
  };
  return [await measure(() => fs.fsyncSync(file.fd)), await measure(() => file.sync())];
}

/** Returns the different texts that reads find while the file is written again, with `writeFile` or `copyFile`. */
export async function overlaps(path, how) {
  const seen = new Set();
  const source = `${path}.source`;
  const replace = () => (how === 'copyFile' ? fs.promises.copyFile(source, path) : fs.promises.writeFile(path, 'text'));
  await fs.promises.writeFile(source, 'text');
  await replace();
  const repeat = async (work) => {
    for (let i = 0; i < 40; i++) await work();
  };
  await Promise.all([repeat(replace), repeat(async () => seen.add(await fs.promises.readFile(path, 'utf8')))]);
  return [...seen];
}
