/** `agnhost grpc-health-checking` answers gRPC health checks, and stops serving after a delay or on request. */

import { defineProgram } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { jsonOf, jsonResponse, notFound, tlsFlags } from '../go-http.ts';
import { goLog } from '../go-log.ts';

interface HealthState {
  grpcPort: number;
  service: string;
  startedMs: number;
  healthyMs: number;
  isForcedUnhealthy: boolean;
}

export const grpcHealthChecking = defineProgram<HealthState>({
  initialState: () => ({ grpcPort: 0, service: '', startedMs: 0, healthyMs: 0, isForcedUnhealthy: false }),
  onStart(process) {
    const flags = readFlags(process, {
      ...tlsFlags,
      port: 5000,
      'http-port': 8080,
      'delay-unhealthy-sec': -1,
      service: '',
    });
    if (flags === undefined) return;
    const { port, service } = flags;
    const healthyMs = flags['delay-unhealthy-sec'] * 1000;
    Object.assign(process.state, { grpcPort: port, service, startedMs: process.monotonic(), healthyMs });
    if (flags['tls-cert-file'] !== '') process.notSimulated('TLS in agnhost grpc-health-checking');
    goLog(process, `Http server starting to listen on :${flags['http-port']}`);
    process.listen(flags['http-port']);
    goLog(process, `gRPC server starting to listen on :${port}`);
    process.listen(port);
  },
  onRequest(process, request) {
    const { state } = process;
    const ageMs = process.monotonic() - state.startedMs;
    if (request.port !== state.grpcPort) {
      if (!/^\/make-(not-)?serving$/.test(request.path)) return process.respond(request, notFound);
      state.isForcedUnhealthy = request.path.includes('not');
      goLog(process, `Mark as ${state.isForcedUnhealthy ? 'unhealthy' : 'healthy'}`);
      return process.respond(request, { body: `${ageMs / 1000}s` });
    }
    const { service = '' } = jsonOf<{ service?: string }>(request) ?? {};
    if (service !== state.service)
      return process.respond(request, { headers: { 'grpc-status': '5', 'grpc-message': 'unknown service' } });
    const isUnhealthy = state.isForcedUnhealthy || (state.healthyMs >= 0 && ageMs >= state.healthyMs);
    process.respond(request, jsonResponse({ status: isUnhealthy ? 'NOT_SERVING' : 'SERVING' }));
  },
});
