/** The module that is loaded before a Node.js program at its first start. It uses only the public API of Node.js. */

/** A place at which the program has listened. */
export interface OpenedPort {
  /** An IP address, or the path of a Unix socket. */
  readonly address: string;
  /** 0 if the program leaves the choice to the kernel, and for a Unix socket. */
  readonly port: number;
  /** Times are ms since the start of the process. */
  readonly openedMs: number;
  readonly closedMs?: number;
  /** Until when it has answered with 503, if it has recovered from that. */
  readonly warmMs?: number;
  /** `tcp` if `GET /` is no test of it. Absent if the program has not survived a first connection. */
  readonly speaks?: 'http' | 'tcp';
}

/** What the watcher has seen until now. */
export interface WatcherReport {
  readonly ports: readonly OpenedPort[];
  /** What the program has tried to connect to, with the error, or with the address that has accepted. */
  readonly peers: Readonly<Record<string, { readonly error?: string; readonly ip?: string }>>;
}

/** Each report is a line on stderr: this, and JSON. */
export const reportMark = 'troupe init has seen: ';

/** The text of the module. */
export const watcherSource = `
const { subscribe, tracingChannel } = require('node:diagnostics_channel');
const { errorMonitor } = require('node:events');
const { readdirSync, readFileSync, renameSync, writeFileSync, writeSync } = require('node:fs');
const { threadId } = require('node:worker_threads');
const [http, https, net, tls] = ['http', 'https', 'net', 'tls'].map((name) => require('node:' + name));
const { setTimeout } = require('node:timers');
const { connect } = net.Socket.prototype;
const { request: requestHttp } = http;
const { request: requestHttps } = https;
const seen = { ports: [], peers: {} };
const warming = new Set();
const parsed = new Set();
const wanted = new WeakMap();
let reported = '';
let isOwnCall = false;

// Children and worker threads load this too. Each keeps its part in a file, and reports those of all.
function report(part = {}, fields = {}) {
  Object.assign(part, fields);
  const text = JSON.stringify(seen);
  if (text === reported) return;
  reported = text;
  const file = '/dev/shm/troupe-' + process.pid + '-' + threadId;
  writeFileSync(file, text);
  renameSync(file, file + '.seen');
  const all = { ports: [], peers: {} };
  for (const name of readdirSync('/dev/shm').filter((one) => one.endsWith('.seen'))) {
    const { ports, peers } = JSON.parse(readFileSync('/dev/shm/' + name, 'utf8'));
    all.ports.push(...ports.filter(({ port }) => !all.ports.some((one) => one.port === port)));
    Object.assign(all.peers, peers);
  }
  writeSync(2, ${JSON.stringify(reportMark)} + JSON.stringify(all) + '\\n');
}
const later = (ms, task) => setTimeout(task, ms).unref();
function own(call) {
  isOwnCall = true;
  try {
    return call().on('error', () => {});
  } finally {
    isOwnCall = false;
  }
}

net.Socket.prototype.connect = function (...args) {
  const [first, second] = Array.isArray(args[0]) ? args[0] : args;
  const given = typeof first === 'object' ? first : { port: first, host: typeof second === 'string' && second };
  const name = given?.path || (Number(given?.port) ? (given.host || 'localhost') + ':' + given.port : given?.port);
  if (name && !isOwnCall && (name in seen.peers || Object.keys(seen.peers).length < 20)) {
    const peer = (seen.peers[name] ??= {});
    report();
    this.once('connect', () => report(peer, { ip: this.remoteAddress ?? '' }));
    this.once(errorMonitor, ({ code }) => report(peer, { error: code }));
  }
  return connect.apply(this, args);
};

// A plain server may hand its sockets to one of HTTP, which may never answer.
subscribe('http.server.request.start', ({ socket }) => {
  const port = seen.ports.find((one) => one.port === socket.localPort && !parsed.has(one));
  if (port === undefined) return;
  parsed.add(port);
  report(port, { speaks: 'http' });
});

// A plain server may also speak HTTP by its own code.
function ask(server, port, to) {
  const options = { ...to, agent: false, rejectUnauthorized: false };
  const request = own(() => (server instanceof tls.Server ? requestHttps : requestHttp)(options));
  request.on('socket', (socket) => socket.unref()).end();
  request.on('response', (response) => {
    const isEndless = /event-stream|x-mixed-replace/.test(response.headers['content-type']);
    report(port, { speaks: isEndless && response.statusCode < 500 ? 'tcp' : 'http' });
    response.on('error', () => {}).resume();
    const nowMs = performance.now();
    if (response.statusCode === 503 && nowMs < port.openedMs + 60000) later(500, () => ask(server, port, to));
    if (response.statusCode < 500 && warming.has(port)) report(port, { warmMs: nowMs });
    warming.add(port);
  });
}

function examine(server, port) {
  const to = { port: port.port, host: /^(0.0.0.0|::)$/.test(port.address) ? '127.0.0.1' : port.address };
  const isHttp = port.speaks !== 'tcp';
  const onlyUpgrades = server.listenerCount('request') === 0 && ['upgrade', 'connect'].some((one) => server.listenerCount(one) > 0);
  if (server.requestCert && server.rejectUnauthorized) report(port, { speaks: 'tcp' });
  else if (isHttp && onlyUpgrades) report(port, { speaks: 'tcp' });
  else if (isHttp) ask(server, port, to);
  else {
    report(port, { speaks: undefined });
    const socket = own(() => net.connect(to)).unref().resume();
    later(500, () => socket.end());
    later(1000, () => {
      report(port, { speaks: 'tcp' });
      ask(server, port, to);
    });
  }
}

tracingChannel('net.server.listen').subscribe({
  asyncStart: ({ server, options }) => wanted.set(server, Number(options.port) || 0),
  asyncEnd({ server }) {
    const at = server.address();
    const port = { address: at.address ?? at, port: wanted.get(server) ?? 0, openedMs: performance.now() };
    seen.ports.push(port);
    report(port, { speaks: server instanceof http.Server || server instanceof https.Server ? 'http' : 'tcp' });
    server.once('close', () => report(port, { closedMs: performance.now() }));
    if (port.port > 0) later(100, () => server.listening && examine(server, port));
  },
});
`;
