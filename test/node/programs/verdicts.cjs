// Ways in which a program does its work, or does not. The variable WAY chooses one.
const { readFile } = require('node:fs');
const net = require('node:net');

function connect(use, port = 80, host = 'db') {
  const socket = net.connect(port, host, () => use(socket));
  socket.on('error', () => setTimeout(connect, 500, use, port, host));
}

const ways = {
  logsIn: () => connect((socket) => socket.write(Buffer.from([0, 0, 0, 8, 0, 3, 0, 0]))),
  sendsLine: () => connect((socket) => socket.write('*1\r\n$4\r\nINFO\r\n')),
  awaitsGreeting: () => connect(() => {}),
  lacksDatabase: () => connect(() => {}, 5432, 'localhost'),
  checksPort: () => connect((socket) => socket.destroy()),
  hasSpareConnection: () =>
    connect((socket) => socket.write('GET / HTTP/1.1\r\nHost: db\r\n\r\n', () => connect(() => {}))),
  readsProc: () => readFile('/proc/1/stat', () => {}),
  readsEnvFile: () => readFile('.env', () => {}),
  usesTls: () => fetch('https://api.example.com/').catch(() => setTimeout(ways.usesTls, 500)),
  throws: () => setTimeout(() => undefined.id, 11_000),
  exits: () => setTimeout(() => process.exit(1), 11_000),
  idles: () => {},
};
ways[process.env.WAY]();
setInterval(() => {}, 1e6);
