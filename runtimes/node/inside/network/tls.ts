/** TLS is Node's own. Simulated servers speak none, so for them a server within the process ends it. */

import { builtin, type Internal, override } from '../internals.ts';
import { omit } from '../kernel.ts';
import { clock } from '../loop.ts';
import { withTicks } from '../native-callbacks.ts';
import { prepareContext } from '../openssl.ts';
import { ApiWire } from './api-wire.ts';
import { socketOn } from './own-sockets.ts';
import { serverCertificate, serverKey } from './stand-in-certificate.ts';
import type { Stream } from './stream.ts';
import { localWires, type Wire } from './wires.ts';

const { owner_symbol: owner } = builtin('internal/async_hooks').symbols;
let standInContext: unknown;
/** A certificate that is early by less may be so because a fault has set the clock back. */
const skewMsMax = 86_400_000;

/** Puts a server of TLS between a client and its wire. The client accepts its certificate. */
function endTls(tls: Internal, client: Stream, wire: Wire): void {
  if (!(wire instanceof ApiWire)) wire.send('option', 'endedTls');
  const { TLSSocket, createSecureContext } = builtin('tls');
  standInContext ??= createSecureContext({ key: serverKey(), cert: serverCertificate });
  const [near, far] = localWires(client, client);
  client.attach(near);
  // The options of the client's socket, such as its keep-alives, are meant for the network.
  const sendLocally = near.send.bind(near);
  near.send = (kind, head) => (kind === 'option' ? wire.send(kind, head) : sendLocally(kind, head));
  const options = { isServer: true, secureContext: standInContext, ALPNProtocols: ['http/1.1'] };
  const secured = new TLSSocket(socketOn(far), options);
  const plain = socketOn(wire);
  // The client gets an error of the network as it is, and hears of its own.
  const { receiver } = wire;
  wire.receiver = {
    receive: (arrival) => (arrival.kind === 'end' && arrival.head ? client : receiver).receive(arrival),
  };
  secured.pipe(plain).pipe(secured);
  secured.on('error', () => {}).on('close', () => plain.destroy());
  plain.on('error', () => secured.destroy());

  tls.verifyError = () => null;
  const socket = tls[owner];
  const optionsKey = Object.getOwnPropertySymbols(socket).find((key) => key.description === 'connect-options');
  if (socket[optionsKey as symbol]) socket[optionsKey as symbol].checkServerIdentity = () => undefined;
}

/** Replaces the binding `tls_wrap`. */
export function tlsCalls({ wrap, TLSWrap }: Internal): object {
  const { start, verifyError } = TLSWrap.prototype;
  override(TLSWrap.prototype, {
    start(this: Internal) {
      const { wire } = this._parent as Partial<Stream>;
      if (wire?.isPlain) endTls(this, this._parent, wire);
      this.onhandshakedone = withTicks(this.onhandshakedone);
      return start.call(this);
    },
    verifyError(this: Internal) {
      const error = verifyError.call(this);
      const earlyMs = () => Date.parse(this.getPeerCertificate()?.valid_from) - clock.wall();
      if (error?.code === 'CERT_NOT_YET_VALID' && earlyMs() > skewMsMax)
        omit('the day on which a certificate is valid (set "date" in the story)');
      return error;
    },
    // To resume a session, a client would say how old it is by the real clock.
    setSession() {},
  });
  return {
    wrap(handle: Stream, context: Internal, ...args: unknown[]) {
      prepareContext(context);
      handle.above = wrap(handle, context, ...args);
      return handle.above;
    },
  };
}
