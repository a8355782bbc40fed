/** The adapter of a Node.js program: an object of ordinary async functions, which its script exports by default. */

type Result<Value> = Value | PromiseLike<Value>;
/** The signal ends when the outcome of the call counts as unknown. */
type Call<Client, Args extends unknown[], Value = unknown> = (
  client: Client,
  ...args: [...Args, signal: AbortSignal]
) => Result<Value>;
type Text = string | null | undefined;

interface RegisterCalls<Client> {
  readonly write: Call<Client, [key: string, value: string]>;
  readonly read: Call<Client, [key: string], Text>;
  readonly compareAndSwap?: Call<Client, [key: string, old: string, value: string], boolean>;
  readonly delete?: Call<Client, [key: string]>;
  /** Goes on until the signal ends. After a compaction, it returns the oldest revision that can be watched. */
  readonly watch?: Call<Client, [from: number, onEvent: (revision: number, key: string, value?: Text) => void]>;
}

/** Without `open`, each call gets the server in place of a client. */
export type NodeAdapter<Client = string> = {
  readonly open?: (server: string, signal: AbortSignal) => Result<Client>;
  /** Without it, a client is kept after an error, and has to connect again by itself. */
  readonly close?: (client: Client) => unknown;
  readonly maintain?: Call<Client, []>;
  readonly replaceMember?: Call<Client, [member: string]>;
} & (
  | RegisterCalls<Client>
  | { readonly add: Call<Client, [value: string]>; readonly members: Call<Client, [], readonly string[]> }
  | { readonly append: Call<Client, [value: string]>; readonly entries: Call<Client, [], readonly string[]> }
  | { readonly enqueue: Call<Client, [value: string]>; readonly dequeue: Call<Client, [], Text> }
);
