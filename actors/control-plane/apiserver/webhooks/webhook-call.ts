/** The calls that a request makes to webhooks and other API servers, and how its stages get the answers. */

import type { UserInfo } from '../../../../protocol/messages/api.ts';

/** A call to a webhook, or to the server of an aggregated API. */
export interface WebhookCall {
  /** Identifies the call in its request. The same question has the same key. */
  readonly key: string;
  readonly client: WebhookTarget;
  readonly timeoutMs: number;
  /** The review object, which is posted. Without one, `reader` reads the path of the Service. */
  readonly review?: object;
  readonly reader?: UserInfo;
}

/** The address of a webhook, as `WebhookClientConfig` in the API. */
export interface WebhookTarget {
  readonly url?: string;
  readonly service?: {
    readonly namespace: string;
    readonly name: string;
    readonly path?: string;
    readonly port?: number;
  };
  /** The authorities of its certificate: PEM, in base64. */
  readonly caBundle?: string;
  /** Whether any certificate will do, as an APIService can say. */
  readonly insecureSkipTLSVerify?: boolean;
}

/** The answer to a call: the HTTP response, or the error of the connection in the words of Go's HTTP client. */
export type WebhookAnswer =
  { readonly status: number; readonly contentType: string; readonly content: string } | { readonly error: string };

/** Thrown by a stage that cannot decide without the answers to these calls. `run-with-webhooks.ts` catches it. */
export class AnswersNeeded extends Error {
  override readonly name = 'AnswersNeeded';
  readonly calls: readonly WebhookCall[];

  constructor(calls: readonly WebhookCall[]) {
    super(`${calls.length} webhooks must be called first`);
    this.calls = calls;
  }
}
