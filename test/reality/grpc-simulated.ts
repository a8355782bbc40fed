/** Plays a scenario of a dead gRPC peer in Troupe. */

import { ServedWorld } from '../../actors/outside/testing/served-world.ts';
import type { ClientSettings } from '../../protocol/client-settings.ts';
import { defaultRetries2, type GrpcFigures, type GrpcScenario } from './grpc-scenario.ts';

/** Returns after how many seconds Linux gives up: `tcp_model_timeout` in `tcp_timer.c`. */
function tcpTimeoutSeconds(retries2: number): number {
  const doubled = Math.min(retries2, 9);
  return (2 ** (doubled + 1) - 1) * 0.2 + (retries2 - doubled) * 120;
}

/**
 * Returns the figures of a scenario in Troupe. Its `tcp_retries2` is fixed, so where the measurement has lowered it, the
 * run is longer by the difference of the two timeouts, and the failures of that many seconds are left out.
 */
export function simulateGrpc(scenario: GrpcScenario): GrpcFigures {
  const { ratePerSecond, deadlineSeconds, keepalive, isRoundRobin, replacedAfterSeconds, seconds } = scenario;
  const extraSeconds = Math.round(tcpTimeoutSeconds(defaultRetries2) - tcpTimeoutSeconds(scenario.tcpRetries2));
  const world = new ServedWorld(2);
  const first = world.startPod('first', {}, 'n2').ip;
  const second = world.startPod('second').ip;
  world.serve([{ ip: first, port: 80 }]);
  world.addDnsName('headless', first, second);
  const client: ClientSettings = {
    like: 'grpc',
    deadline: `${deadlineSeconds}s`,
    ...(keepalive && { keepalive: `${keepalive.seconds}s`, keepaliveTimeout: `${keepalive.timeoutSeconds}s` }),
    ...(isRoundRobin && { loadBalancing: 'round_robin' }),
  };
  world.send('calls', { client, ratePerSecond, ...(isRoundRobin && { target: 'http://headless/' }) });
  world.engine.runFor(3000);
  world.engine.cut('n1', 'n2');
  world.engine.runFor(replacedAfterSeconds * 1000);
  world.serve([{ ip: second, port: 80 }]);
  world.engine.runFor((seconds + extraSeconds - replacedAfterSeconds) * 1000);
  const failures = world.report('calls').seconds.map(({ failed }) => failed);
  const gapSeconds = failures.findLastIndex((count) => count > 0) - failures.findIndex((count) => count > 0);
  return {
    failed: world.results('calls').failed - extraSeconds * ratePerSecond,
    gapSeconds: gapSeconds - extraSeconds,
  };
}
