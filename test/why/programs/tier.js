// A server that calls UPSTREAM with its token, or without one checks the token. SCENE chooses a flaw.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';

const { UPSTREAM, SCENE, TOKEN = '' } = process.env;

async function callUpstream() {
  const answer = await fetch(`${UPSTREAM}?key=${TOKEN}`, {
    signal: AbortSignal.timeout(SCENE === 'wait' ? 60_000 : 500),
  });
  if (!answer.ok) throw new Error(`upstream said ${answer.status} to ${TOKEN}`);
}

const server = createServer(async (request, response) => {
  if (!UPSTREAM) {
    const isKnown = SCENE !== 'token' || request.url.endsWith(readFileSync('/secrets/token', 'utf8'));
    response.writeHead(isKnown ? 200 : 401).end();
    return;
  }
  try {
    await callUpstream();
    response.end('ok');
  } catch (error) {
    if (SCENE === 'throw') throw error;
    console.error(error.message);
    response.writeHead(500).end();
  }
});
server.listen(80);
process.on('SIGTERM', () => process.exit(0));

// It gives up with its kept connection, but stays alive, as under a tool that watches its files.
if (SCENE === 'give up' && UPSTREAM) {
  const keep = () => {
    const socket = connect(80, 'api', () => socket.on('close', () => server.close().closeAllConnections()));
    socket.on('error', () => setTimeout(keep, 500)).resume();
  };
  keep();
  setInterval(() => {}, 1000);
}

if (SCENE === 'block')
  setTimeout(() => {
    const until = performance.now() + 6000;
    while (performance.now() < until);
  }, 5000);
