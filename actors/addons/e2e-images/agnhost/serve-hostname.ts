/** `agnhost serve-hostname`: it answers with the name of its pod, over HTTP, or over TCP and UDP. */

import { defineProgram } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { fatal, goLog } from '../go-log.ts';

export const serveHostname = defineProgram<{ closes: boolean }>({
  initialState: () => ({ closes: false }),
  onStart(process) {
    const flags = readFlags(process, { tcp: false, udp: false, http: true, close: false, port: 9376 });
    if (flags === undefined) return;
    if (flags.http && (flags.tcp || flags.udp))
      return fatal(process, "Can't server TCP/UDP mode and HTTP mode at the same time");
    process.state.closes = flags.close;
    for (const protocol of ['tcp', 'udp', 'http'] as const) if (flags[protocol]) process.listen(flags.port, protocol);
    goLog(process, `Serving on port ${flags.port}.`);
  },
  onRequest(process, request) {
    goLog(process, `HTTP request from ${request.clientIp}:${request.clientPort}`);
    process.respond(request, { headers: process.state.closes ? { connection: 'close' } : {}, body: process.hostname });
  },
  onConnection(process, socket) {
    goLog(process, `TCP request from ${socket.peerIp}:${socket.peerPort}`);
    process.send(socket, process.hostname);
    process.close(socket);
  },
  onData(process, socket) {
    goLog(process, `UDP request from ${socket.peerIp}:${socket.peerPort}`);
    process.send(socket, process.hostname);
  },
  onSignal(process) {
    goLog(process, 'Shutting down after receiving signal: terminated.');
    goLog(process, 'Awaiting pod deletion.');
    process.setTimer(60_000, undefined);
  },
  onTimer: (process) => process.exit(0),
});
