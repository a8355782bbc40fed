// A server that prints what happens to its connections, and clients for it. It runs in a pod and as a real process.

import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { connect } from 'node:net';

const [role, host = '0.0.0.0', port = 8080] = process.argv.slice(2);

function serve() {
  const server = createServer({ keepAliveTimeout: 400, keepAliveTimeoutBuffer: 0 }, (request, response) => {
    console.log(`${request.method} ${request.url}`);
    response.on('close', () => response.writableEnded || console.log('aborted'));
    if (request.url === '/drop') request.socket.destroy();
    else if (request.url === '/close') response.setHeader('connection', 'close').end('ok');
    else if (request.url === '/events') {
      const timer = setInterval(() => response.write('event\n'), 200);
      response.on('close', () => clearInterval(timer));
    } else if (request.url !== '/never') response.end('ok');
  });
  server.on('connection', (socket) => {
    console.log('connection');
    socket.on('end', () => console.log('end')).on('close', () => console.log('close'));
    socket.on('error', ({ code }) => console.log(code));
  });
  server.on('upgrade', ({ headers }, socket) => {
    const accept = createHash('sha1').update(`${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`);
    const head = `HTTP/1.1 101 Switching\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n`;
    socket.write(`${head}Sec-WebSocket-Accept: ${accept.digest('base64')}\r\n\r\n\x81\x02hi`, 'latin1');
    socket.on('data', (frame) => console.log(`frame of ${frame[1] & 127}`)).on('end', () => socket.end());
  });
  server.listen(Number(port), host, () => console.log('listening'));
}

const roles = {
  serve,
  serveSecurely: () =>
    createSecureServer({ key: process.env.key, cert: process.env.cert }, (_, response) => response.end('ok')).listen(
      Number(port),
    ),
  webSocket() {
    const socket = new WebSocket(`ws://${host}:${port}/`);
    socket.onmessage = ({ data }) => {
      console.log(data);
      socket.send('hello');
      setTimeout(() => process.exit(), 200);
    };
  },
  silentWebSocket() {
    const socket = new WebSocket(`ws://${host}:${port}/`);
    socket.onclose = ({ code }) => console.log(`closed with ${code} after ${Math.round(process.uptime())} s`);
  },
  async events() {
    const { body } = await fetch(`http://${host}:${port}/events`);
    let count = 0;
    for await (const part of body) {
      console.log(Buffer.from(part).toString().trim());
      if (++count === 2) process.exit();
    }
  },
  async giveUp() {
    await fetch(`http://${host}:${port}/never`, { signal: AbortSignal.timeout(200) }).catch(({ name }) =>
      console.log(name),
    );
    process.exit();
  },
  echo() {
    const socket = connect(Number(port), host).on('data', (bytes) => socket.end(bytes));
  },
  write() {
    const socket = connect(Number(port), host, () => setTimeout(() => socket.write('ping'), 300));
    socket
      .on('end', () => console.log('end'))
      .on('error', ({ code }) => console.log(code))
      .resume();
  },
};
roles[role]();
