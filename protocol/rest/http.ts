/** HTTP requests and responses without sockets, as all parts of the gateway use them. */

/** The media type of bodies in protobuf. */
export const protobufType = 'application/vnd.kubernetes.protobuf';

/** The subject of a verified client certificate. */
export interface ClientCertificate {
  readonly commonName: string;
  readonly organizations: readonly string[];
}

/** A complete request. */
export interface HttpRequest {
  readonly method: string;
  /** The path and query, not decoded: `/api/v1/pods?limit=5`. */
  readonly url: string;
  /** Names are in lower case. Repeated headers are joined by `, ` unless HTTP says otherwise. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: Uint8Array;
  /** Absent if the client sent no certificate, or one that the authority has not signed. */
  readonly certificate?: ClientCertificate | undefined;
  readonly remoteAddress?: string | undefined;
  /** Aborted when the client has gone. */
  readonly signal?: AbortSignal;
}

/** A response. A streamed body is sent as it arrives. Its iterator is closed (`return`) when the client goes. */
export interface HttpResponse {
  readonly status: number;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly body: string | Uint8Array | AsyncIterable<string | Uint8Array>;
  /** Set for a streamed body that is only large: it ends by itself, and nobody waits for a single chunk. */
  readonly isFinite?: true;
}
