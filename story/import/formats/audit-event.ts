/** One event of an audit log. */

interface User {
  readonly username?: string;
}

/** The fields of an audit Event that are read. */
export interface AuditEvent {
  readonly stage?: string;
  readonly verb?: string;
  readonly requestURI?: string;
  readonly user?: User;
  readonly impersonatedUser?: User;
  readonly objectRef?: {
    readonly resource?: string;
    readonly namespace?: string;
    readonly name?: string;
    readonly apiGroup?: string;
    readonly subresource?: string;
  };
  readonly responseStatus?: { readonly code?: number; readonly status?: string };
  readonly requestObject?: unknown;
  readonly responseObject?: unknown;
  readonly stageTimestamp?: string;
}
