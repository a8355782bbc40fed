// A watch with Node's own client, which says how it ends.
import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:https';

const account = '/var/run/secrets/kubernetes.io/serviceaccount';

/** With a number of seconds, its socket has keep-alives. */
export function watch(idleSeconds) {
  const headers = { authorization: `Bearer ${readFileSync(`${account}/token`)}` };
  const agent = new Agent({ ca: readFileSync(`${account}/ca.crt`) });
  return new Promise((resolve) => {
    const url = 'https://kubernetes.default.svc/api/v1/namespaces/default/configmaps?watch=true';
    get(url, { headers, agent }, (response) => {
      if (idleSeconds !== undefined) response.socket.setKeepAlive(true, 1000 * idleSeconds);
      console.log(`status ${response.statusCode}`);
      response.on('end', () => resolve('complete'));
      response.on('error', () => {}).resume();
    }).on('error', ({ code }) => resolve(code));
  });
}
