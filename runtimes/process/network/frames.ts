/** What a program and its container send each other without a system call. */

export interface Frame {
  readonly kind:
    | 'request'
    | 'response'
    | 'connect'
    | 'accept'
    | 'open'
    | 'data'
    | 'writable'
    | 'option'
    | 'end'
    | 'close'
    | 'lookup'
    | 'signal'
    | 'fileChanged';
  /** The number of a stream, which is odd if the program has opened it. */
  readonly id: number;
  /** A first line and headers, an address, or the name of an error. */
  readonly head?: string | undefined;
  readonly body?: string | Uint8Array;
}

export function formatHead(first: string, headers: Readonly<Record<string, string | readonly string[]>>): string {
  const lines = Object.entries(headers).flatMap(([name, values]) => [values].flat().map((one) => `${name}: ${one}`));
  return [first, ...lines].join('\n');
}

/** Returns the words of the first line, and the headers with names in lower case. */
export function parseHead(head: string): { first: string[]; headers: Record<string, string> } {
  const [first = '', ...lines] = head.split('\n');
  const headers = new Map<string, string>();
  for (const line of lines) {
    const colon = line.indexOf(': ');
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 2);
    headers.set(name, headers.has(name) ? `${headers.get(name)}, ${value}` : value);
  }
  return { first: first.split(' '), headers: Object.fromEntries(headers) };
}
