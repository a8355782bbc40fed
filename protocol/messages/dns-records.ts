/** Questions for one type of DNS record, as `dig` asks them, and their responses. Ordinary lookups have neither. */

/** What is asked about a name. */
export interface DnsQuestion {
  /** The type of the records: `A`, `SRV`, `PTR` and so on. */
  readonly type: string;
  readonly isTcp?: boolean;
}

/** A record. Its name has no trailing dot, and its data is written as in a zone file. */
export interface DnsRecord {
  readonly name: string;
  readonly ttl: number;
  readonly type: string;
  readonly data: string;
}

/** The response for the name at which the search has ended. */
export interface DnsResponse {
  readonly name: string;
  readonly code: string;
  readonly isAuthoritative: boolean;
  readonly answer: readonly DnsRecord[];
  readonly authority: readonly DnsRecord[];
  readonly additional: readonly DnsRecord[];
}
