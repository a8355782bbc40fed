/** A `KubectlContext` for a live cluster: requests go to it by HTTPS, as those of the real kubectl. */

import { readFileSync } from 'node:fs';
import { Agent, request as sendRequest } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import type { ContainerSession, KubectlContext, OutputStream } from '../../page/kubectl/kubectl-context.ts';
import type { Status } from '../../protocol/objects.ts';
import type { HttpRequest, HttpResponse } from '../../protocol/rest/http.ts';

/** Reaches the cluster of a kubeconfig. Its files are in a map, and a test sets what the editor answers. */
export class HttpsContext implements KubectlContext {
  readonly files = new Map<string, string>();
  editText: (text: string) => string | undefined = () => undefined;
  readonly #server: string;
  readonly #identity: { readonly ca: Buffer; readonly cert: Buffer; readonly key: Buffer };
  readonly #agent: Agent;

  constructor(kubeconfig: string) {
    const { clusters, users } = parse(readFileSync(kubeconfig, 'utf8'));
    const bytes = (text: string) => Buffer.from(text, 'base64');
    this.#server = clusters[0].cluster.server;
    this.#identity = {
      ca: bytes(clusters[0].cluster['certificate-authority-data']),
      cert: bytes(users[0].user['client-certificate-data']),
      key: bytes(users[0].user['client-key-data']),
    };
    this.#agent = new Agent({ keepAlive: true, ...this.#identity });
  }

  close(): void {
    this.#agent.destroy();
  }

  readonly request = ({ method, url, headers, body, signal }: HttpRequest): Promise<HttpResponse> =>
    new Promise((resolve, reject) => {
      const options = {
        method,
        agent: this.#agent,
        headers: { ...headers, 'content-length': body.length },
        ...(signal && { signal }),
      };
      const call = sendRequest(`${this.#server}${url}`, options, (answer) => {
        const { statusCode = 0 } = answer;
        const answerHeaders = Object.entries(answer.headers).filter(([, value]) => value !== undefined);
        resolve({
          status: statusCode,
          headers: Object.fromEntries(answerHeaders) as HttpResponse['headers'],
          body: answer,
        });
      });
      call.on('error', reject);
      call.end(body);
    });

  openSession(url: string, onOutput: (text: string, stream: OutputStream) => void): ContainerSession {
    const socket = new WebSocket(`${this.#server.replace('https', 'wss')}${url}`, 'v5.channel.k8s.io', this.#identity);
    let status: Status = { status: 'Success' };
    let isRefused = false;
    const opened = new Promise<void>((resolve) => socket.once('open', resolve));
    const ended = new Promise<{ status: Status; isRefused: boolean }>((resolve) => {
      socket.on('message', (data: Buffer) => {
        const text = data.subarray(1).toString();
        if (data[0] === 3) status = JSON.parse(text) as Status;
        else if (text !== '') onOutput(text, data[0] === 2 ? 'stderr' : 'stdout');
      });
      socket.on('unexpected-response', (_, answer) => {
        isRefused = true;
        let text = '';
        answer.on('data', (part) => (text += String(part)));
        answer.on('end', () => resolve({ status: JSON.parse(text) as Status, isRefused }));
      });
      socket.on('error', () => {});
      socket.on('close', () => resolve({ status, isRefused }));
    });
    const send = (bytes: Buffer) => void opened.then(() => socket.send(bytes));
    return {
      ended,
      writeInput: (text) => send(Buffer.concat([Buffer.from([0]), Buffer.from(text)])),
      closeInput: () => send(Buffer.from([255, 0])),
      close: () => socket.close(),
    };
  }

  now(): number {
    return Date.now();
  }

  async sleep(ms: number, signal?: AbortSignal): Promise<void> {
    await pause(ms, undefined, signal && { signal }).catch(() => {});
  }

  readFile(path: string): string | undefined {
    return this.files.get(path);
  }

  listFiles(): readonly string[] {
    return [...this.files.keys()];
  }

  async edit(_name: string, text: string): Promise<string | undefined> {
    return this.editText(text);
  }
}
