// Takes orders over HTTP. Each is an actor, and a line in the log.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import pino from 'pino';
import { createActor, createMachine, toPromise } from 'xstate';

const log = pino();
const order = createMachine({
  id: 'order',
  initial: 'paying',
  states: { paying: { after: { 20: 'paid' } }, paid: { type: 'final' } },
});

createServer(async (request, response) => {
  const { item } = await json(request);
  await toPromise(createActor(order).start());
  log.info({ item }, 'paid');
  response.end(JSON.stringify({ item }));
}).listen(process.env.PORT, process.env.HOST);
