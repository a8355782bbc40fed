/** Hands the requests of simulated clients to an unchanged program, with the protocol that each client speaks. */

import type {
  BuiltInProcess,
  ClientLayer,
  RequestPayload,
  ServedRequest,
} from '../../actors/programs/built-in-program.ts';
import { GrpcProbe } from './grpc-probe.ts';
import { TlsClient } from './tls-client.ts';

const healthCheckPath = '/grpc.health.v1.Health/Check';

/** Writes a request to the program's socket of its connection. */
export function relayRequest(
  process: Pick<BuiltInProcess, 'relay' | 'notSimulated' | 'random' | 'now'>,
  request: ServedRequest,
): void {
  const payload = request.packet.payload as RequestPayload;
  const { tls } = payload;
  if (tls?.isAggregator) process.notSimulated('the client certificate of the aggregation layer');
  if (tls?.isCheckOmitted) process.notSimulated("a simulated client's check of the certificate", true);
  let makeLayer: (() => ClientLayer) | undefined;
  if (request.isProbe && request.path === healthCheckPath) makeLayer = () => new GrpcProbe(payload);
  else if (tls !== undefined) makeLayer = () => new TlsClient(tls, `${process.random()}`, process.now());
  process.relay(request, makeLayer);
}
