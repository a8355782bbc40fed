// Servers, and clients that call them.
import dgram from 'node:dgram';
import dns from 'node:dns/promises';
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const { KEY: key, CERT: cert } = process.env;

export function serve() {
  const answer = async (request, response) =>
    response.end(`${request.httpVersion} ${request.method} ${request.url} ${await text(request)}`.trim());
  http.createServer({ headersTimeout: 5000, connectionsCheckingInterval: 1000 }, answer).listen(80);
  http2.createSecureServer({ key, cert, allowHTTP1: true }, answer).listen(443);
  const health = http2.createServer().listen(9000);
  health.on('stream', (stream) => {
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 })).resume();
    stream.end(Buffer.of(0, 0, 0, 0, 2, 0x08, 1));
  });
  const udp = dgram.createSocket('udp4', (bytes, { port, address }) => udp.send(`${bytes}!`, port, address));
  udp.bind(53_000);
}

async function get(url, options) {
  const [response] = await once(https.get(url, options), 'response');
  return text(response);
}

export async function call() {
  const session = http2.connect('https://web', { ca: cert });
  const udp = dgram.createSocket('udp4');
  udp.send('ping', 53_000, 'web');
  const codeOf = (error) => error.cause?.code ?? error.code;
  const results = {
    udp: `${(await once(udp, 'message'))[0]}`,
    fetch: await (await fetch('http://web/orders', { method: 'POST', body: 'zwölf' })).text(),
    https: await get('https://web/a', { ca: cert }),
    http2: await text(session.request({ ':path': '/b' })),
    untrusted: await get('https://web/a').catch(codeOf),
    closed: await fetch('http://web:81').catch(codeOf),
    unknown: await fetch('http://nowhere').catch(codeOf),
    service: await dns.resolveSrv('_https._tcp.kubernetes.default.svc.cluster.local'),
    withoutSearch: await dns.resolve4('web').catch(codeOf),
    slowHead: (
      await text(
        net.connect(80, 'web').on('connect', function () {
          this.write('GET / HTTP/1.1\r\n');
        }),
      )
    ).split('\r')[0],
  };
  session.close();
  udp.close();
  return results;
}

export const secure = (url) => get(url, { ca: cert }).catch(({ code }) => code);

export async function callsService(host) {
  await (await fetch(`http://${process.env[host] ?? host}/`)).text();
}
