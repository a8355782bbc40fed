/** `agnhost port-forward-tester`: it accepts one TCP connection, checks what the client sends, and answers in chunks. */

import { defineProgram, type Process, type Socket } from '../../../programs/program.ts';

interface State {
  socket: Socket | undefined;
  /** The number of chunks that it has sent; undefined while it waits for the client's data. */
  sent: number | undefined;
}

type Tester = Process<State, 'chunk' | 'close'>;

export const portForwardTester = defineProgram<State, 'chunk' | 'close'>({
  initialState: () => ({ socket: undefined, sent: undefined }),
  onStart(process) {
    const { BIND_ADDRESS = '', BIND_PORT } = process.env;
    process.listen(Number(BIND_PORT), 'tcp', /^(localhost)?$/.test(BIND_ADDRESS) ? '127.0.0.1' : BIND_ADDRESS);
  },
  onConnection(process, socket) {
    if (process.state.socket !== undefined) return;
    process.state.socket = socket;
    process.log('Accepted client connection');
    if (!process.env.EXPECTED_CLIENT_DATA) sendChunk(process);
  },
  onData: (process, socket, text) => check(process, socket, text, '<nil>'),
  onClose: (process, socket) => check(process, socket, '', 'EOF'),
  onTimer(process, note) {
    if (note === 'chunk') sendChunk(process);
    else end(process, 'Done', 0);
  },
});

function check(process: Tester, { id }: Socket, text: string, error: string): void {
  const { socket, sent } = process.state;
  if (id !== socket?.id || sent !== undefined) return;
  const expected = process.env.EXPECTED_CLIENT_DATA ?? '';
  const read = text.slice(0, expected.length);
  if (read.length < expected.length)
    end(
      process,
      `Expected to read ${expected.length} bytes from client, but got ${read.length} instead. err=${error}`,
      2,
    );
  else if (read !== expected) end(process, `Expect to read "${expected}", but got "${read}". err=${error}`, 3);
  else {
    process.log('Received expected client data');
    sendChunk(process);
  }
}

function sendChunk(process: Tester): void {
  const { state, env } = process;
  const names = ['CHUNKS', 'CHUNK_SIZE', 'CHUNK_INTERVAL'];
  const wrong = names.find((name) => !/^\d+$/.test(env[name] ?? ''));
  const [count = 0, size = 0, intervalMs = 0] = names.map((name) => Number(env[name]));
  const socket = state.socket as Socket;
  state.sent = (state.sent ?? 0) + 1;
  if (wrong !== undefined) end(process, `Error parsing ${wrong} "${env[wrong] ?? ''}"`, 1);
  else {
    if (count > 0) process.send(socket, 'x'.repeat(size));
    if (state.sent < count) process.setTimer(intervalMs, 'chunk');
    else {
      process.log('Shutting down connection');
      process.end(socket);
      process.setTimer(500, 'close');
    }
  }
}

function end(process: Tester, line: string, exitCode: number): void {
  process.log(line);
  process.exit(exitCode);
}
