/** `agnhost porter` answers each request with the text of the variable `SERVE_PORT_N` or `SERVE_TLS_PORT_N` of its port. */

import { defineProgram } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';

export const porter = defineProgram<{ texts: Map<number, string>; isJson: boolean }>({
  initialState: () => ({ texts: new Map(), isJson: false }),
  onStart(process) {
    const flags = readFlags(process, { 'json-response': false });
    if (flags === undefined) return;
    process.state.isJson = flags['json-response'];
    for (const [name, text] of Object.entries(process.env)) {
      const [, protocol, port] = /^SERVE_(?:(TCP|TLS|UDP|SCTP)_)?PORT_(\d+)$/.exec(name) ?? [];
      if (port === undefined) continue;
      if (protocol === 'SCTP') process.notSimulated('SCTP');
      else if (protocol === 'UDP') process.listen(Number(port), 'udp');
      else {
        process.state.texts.set(Number(port), text);
        process.listen(Number(port));
      }
    }
  },
  onData: (process, socket) => process.send(socket, process.env[`SERVE_UDP_PORT_${socket.port}`] ?? ''),
  onRequest(process, request) {
    const { texts, isJson } = process.state;
    const text = texts.get(request.port) ?? '';
    const body = isJson ? JSON.stringify({ Method: request.method, Body: text }) : text;
    // Go tells the type by the first tag of the text.
    const isHtml =
      /^\s*<(!doctype html|html|head|script|iframe|h1|div|font|table|a|style|title|b|body|br|p|!--)[ >]/i.test(text);
    const type = isJson ? 'application/json' : `text/${isHtml ? 'html' : 'plain'}; charset=utf-8`;
    process.respond(request, { headers: { 'content-type': type }, body });
  },
});
