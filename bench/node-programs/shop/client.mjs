// Orders five times a second.
import { setTimeout as sleep } from 'node:timers/promises';

const servers = process.env.SERVERS.split(',');
for (let item = 0; ; item++) {
  await sleep(180);
  const options = { method: 'POST', body: JSON.stringify({ item }), signal: AbortSignal.timeout(1000) };
  await fetch(`http://${servers[item % servers.length]}/`, options).then(
    (response) => response.json(),
    (error) => console.error(error.message),
  );
}
