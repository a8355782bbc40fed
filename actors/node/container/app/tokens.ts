/** The tokens in a container's volumes. Most are never read, so the container fetches them itself when it needs them. */

import { reportOmission } from '../../../../protocol/assumptions.ts';
import type { Message } from '../../../../protocol/message.ts';
import { readPlaceholder, type TokenProject, type TokenProjected } from '../../../../protocol/messages/tokens.ts';
import { signSimulated, unsignedToken } from '../../../../protocol/rest/authentication/jwt.ts';
import { podOf } from '../../../../protocol/subjects.ts';
import { apiserverOf } from '../../../programs/pod-access.ts';
import { type AppContainerSelf, addTask, type TokenNote } from './state.ts';

const deadlineMs = 5000;
/** The ms until a token is requested again that the API server has not given. */
const retryMs = 10_000;

function projectionAt({ state }: AppContainerSelf, path: string) {
  return readPlaceholder(path, state.input.config.files?.[path]);
}

/** Returns the paths of all tokens. */
export function tokenPaths(self: AppContainerSelf): string[] {
  return Object.keys(self.state.input.config.files ?? {}).filter((path) => projectionAt(self, path));
}

/** Returns whether all tokens have arrived. */
export function hasTokens(self: AppContainerSelf): boolean {
  return tokenPaths(self).every((path) => self.state.tokens?.get(path));
}

/** Returns whether a file is a token that has not arrived yet. The first call requests it. */
export function awaitsToken(self: AppContainerSelf, path: string): boolean {
  const { state } = self;
  if (projectionAt(self, path) === undefined) return false;
  state.tokens ??= new Map();
  if (!state.tokens.has(path)) {
    state.tokens.set(path, undefined);
    requestToken(self, path);
  }
  return state.tokens.get(path) === undefined;
}

/** Requests the current token of a file. */
export function requestToken(self: AppContainerSelf, path: string): void {
  const { namespace, pod } = self.state.input;
  const { expirationSeconds = 0, audience = '' } = projectionAt(self, path) ?? {};
  const body = { namespace, pod, uid: podOf(self.address)?.split('.').at(-1) ?? '', expirationSeconds, audience };
  const options = { note: { token: path }, deadlineMs, retries: 2, retryMs: 1500 };
  self.request<TokenProject>(apiserverOf({ actor: self }), 'token.project', body, options);
}

/** Handles the reply, or its absence. Without a new token the old one stays, as with the kubelet. */
export function storeToken(self: AppContainerSelf, { note, body }: Message): void {
  const { tokens } = self.state;
  const path = (note as TokenNote).token;
  const { refreshMs, ...issued } = body as TokenProjected['body'];
  tokens?.set(path, refreshMs === undefined ? (tokens.get(path) ?? {}) : issued);
  addTask(self, { at: self.monotonic() + (refreshMs ?? retryMs) + 1, kind: 'token', path });
}

/** Returns the content of a file that is a token; undefined for any other. */
export function readToken(self: AppContainerSelf, path: string): string | undefined {
  const projection = projectionAt(self, path);
  if (projection === undefined) return undefined;
  const issued = self.state.tokens?.get(path);
  if (issued?.claims !== undefined) issued.token ??= signSimulated(issued.claims);
  if (issued?.token !== undefined) return issued.token;
  if (issued !== undefined) {
    const text = `the container ${self.state.input.config.name} first read its token when no API server could issue it: the token is not valid`;
    reportOmission(self, { name: 'commands', subject: path, text });
  }
  return `${unsignedToken({ sub: projection.user })}.AA`;
}
