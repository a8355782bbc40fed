/** Draws small Node.js services: sound ones, and ones with a flaw that shows from the start, later, or in a share of the requests. */

import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { Random, seedOf } from '../../engine/hash/random.ts';
import type { Verdict } from '../../story/verdict.ts';

export interface DrawnService {
  readonly source: string;
  /** `refused` is what `troupe init` says in place of writing a story. */
  readonly expected: Verdict | { readonly refused: string };
}

class Draws {
  readonly #random: Random;

  constructor(seed: string) {
    const { low, high } = seedOf(seed);
    this.#random = new Random(low, high, 1, 1);
    for (let i = 0; i < 12; i++) this.#random.bits();
  }

  of<Item>(...items: Item[]): Item {
    return items[this.#random.below(items.length)] as Item;
  }

  between(min: number, max: number): number {
    return min + this.#random.below(max - min + 1);
  }
}

const imports = [
  ...['http', 'http2', 'net'].map((name) => `import ${name} from 'node:${name}';`),
  "import dns from 'node:dns/promises';",
  "import { setTimeout as sleep } from 'node:timers/promises';",
  'let count = 0;\n',
].join('\n');

/** What a sound server does with a request. */
const soundAnswer = (draw: Draws) =>
  draw.of(
    `response.writeHead(${draw.of(200, 204, 302, 401, 404, 405)}).end();`,
    'response.writeHead(count > 100 ? 429 : 200).end();',
    `setTimeout(() => response.end('slow'), Math.random() * ${draw.between(1000, 4000)});`,
  );

/** What a broken one does. */
const badAnswer = (draw: Draws) =>
  draw.of(
    `response.writeHead(${draw.of(500, 502, 504)}).end();`,
    '/* never answers */',
    'request.socket.destroy();',
    'request.user.id;',
    'process.exit(0);',
  );

/** Returns an HTTP server on a drawn port, which may open late, and may have another port beside it. */
function httpServer(draw: Draws, handler: string): string {
  const create = `http.createServer((request, response) => { count++; ${handler} })`;
  return [
    draw.of('', '', 'http.createServer((_, response) => response.end()).listen(2112);'),
    draw.of('', '', "http.createServer().listen(9229, '127.0.0.1');"),
    draw.of('', '', `await sleep(${draw.between(5, 90)}_000);`),
    draw.of(
      `${create}.listen(${draw.of('process.env.PORT', '3000', 'process.env.PORT, process.env.HOST')});`,
      `const inner = ${create}; net.createServer((socket) => inner.emit('connection', socket)).listen(4000);`,
    ),
  ].join('\n');
}

function brokenWhen(draw: Draws, condition: string): DrawnService {
  const handler = `if (${condition}) { ${badAnswer(draw)} } else { ${soundAnswer(draw)} }`;
  return { source: httpServer(draw, handler), expected: 'failed' };
}

const tcpServer = (draw: Draws) =>
  draw.of(
    "net.createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write('-ERR\\r\\n')))",
    "net.createServer((socket) => socket.on('error', () => {}).resume())",
    "net.createServer((socket) => socket.on('error', () => {}).write('220 ready\\r\\n'))",
    "http2.createServer().on('sessionError', () => {})",
    "http.createServer().on('upgrade', (_, socket) => socket.end())",
    "http.createServer((_, response) => response.writeHead(200, { 'content-type': 'text/event-stream' }).write(':'))",
  );

/** The kinds of services, by their names. */
export const serviceKinds = {
  'a sound server': (draw) => ({ source: httpServer(draw, soundAnswer(draw)), expected: 'passed' }),
  'a sound server that warms up': (draw) => ({
    source: `http.createServer((_, response) => response.writeHead(performance.now() < ${draw.between(2, 30)}_000 ? 503 : 200).end()).listen(3000);`,
    expected: 'passed',
  }),
  'a sound server without a page to get': (draw) => ({
    source: `${tcpServer(draw)}.listen(6379);`,
    expected: 'passed',
  }),
  'a sound server whose telemetry has no collector': (draw) => {
    const call = draw.of('net.connect(8125)', "net.connect(4318, 'otel-collector')", 'net.connect(9125)');
    return { source: `${call}.on('error', () => {});\n${httpServer(draw, soundAnswer(draw))}`, expected: 'passed' };
  },
  'a server that serves without its database': (draw) => {
    const call = `net.connect(${draw.of('5432', "27017, 'localhost'", "7000, 'db'", "6379, '10.9.8.7'")})`;
    const attempt = `() => ${call}.on('error', () => {})`;
    const connecting = draw.of(`(${attempt})();`, `setInterval(${attempt}, ${draw.between(1, 5)}_000);`);
    return { source: `${connecting}\n${httpServer(draw, soundAnswer(draw))}`, expected: 'incomplete' };
  },
  'a sound worker': (draw) => ({
    source: `setInterval(() => console.log('${draw.of('job', 'waiting for jobs', '0 errors in batch', 'failed=0 done=')}', ++count), ${draw.between(500, 20_000)});`,
    expected: 'passed',
  }),
  'a server that is broken from the start': (draw) => brokenWhen(draw, 'true'),
  'a server that breaks later': (draw) =>
    brokenWhen(draw, draw.of(`count > ${draw.between(20, 900)}`, `performance.now() > ${draw.between(95, 120)}_000`)),
  'a server that fails a share of the requests': (draw) =>
    brokenWhen(draw, draw.of(`count % ${draw.between(2, 200)} === 0`, `Math.random() < ${draw.of(0.02, 0.1, 0.9)}`)),
  'a server that closes its port later': (draw) => ({
    source: `const server = ${tcpServer(draw)}.listen(6379); setInterval(() => server.close(), ${draw.between(10, 110)}_000);`,
    expected: 'failed',
  }),
  'a worker that exits later': (draw) => ({
    source: `setTimeout(() => process.exit(${draw.of(0, 1)}), ${draw.between(0, 110)}_000);`,
    expected: { refused: 'exited with' },
  }),
  'a server that waits for another': (draw) => {
    const [call, refused] = draw.of(
      ["net.connect(5432, '127.0.0.1')", '127.0.0.1:5432'],
      ["net.connect({ host: 'broker', port: 4222 })", 'broker:4222'],
      ["net.connect(27017, '10.9.8.7')", '10.9.8.7:27017'],
      ["net.connect(5672, 'queue.example.com')", 'queue.example.com:5672'],
      ["await fetch('http://config:8500/')", 'config:8500'],
      ["await dns.resolveSrv('_db._tcp.mongo')", '_db._tcp.mongo'],
    );
    const attempt = `try { (${call}).on('error', () => {}); } catch {}`;
    return { source: `for (;;) { ${attempt} await sleep(${draw.between(1, 30)}_000); }`, expected: { refused } };
  },
  'a server that retries without a call': (draw) => {
    const line = draw.of("'retry', new Error('the URI is undefined')", "'could not connect, attempt', ++count");
    return {
      source: `setInterval(() => console.log(${line}), ${draw.between(1, 60)}_000);`,
      expected: { refused: 'kept printing the same error' },
    };
  },
  'a server that no client can use': (draw) => {
    const [source, refused] = draw.of(
      ["http.createServer().listen(process.env.PORT, 'localhost');", 'no client outside its pod'],
      ["http.createServer().listen(9464); http.createServer().listen(8080, '127.0.0.1');", '127.0.0.1, port 8080'],
      ['http.createServer().listen(process.env.UNSET);', 'differs at each start'],
      ['net.createServer((socket) => socket.user.id).listen(6379);', 'first connected to port 6379'],
    );
    return { source, expected: { refused } };
  },
} satisfies Record<string, (draw: Draws) => DrawnService>;

export function drawService(kind: keyof typeof serviceKinds, seed: number): DrawnService {
  const { source, expected } = serviceKinds[kind](new Draws(`${kind} ${seed}`));
  return { source: imports + source, expected };
}

/** Returns a new folder with a package that starts `server.js`. */
export function packageWith(source: string, start = 'node server.js'): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-first-story-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module', scripts: { start } }));
  writeFileSync(join(folder, 'server.js'), source);
  return folder;
}
