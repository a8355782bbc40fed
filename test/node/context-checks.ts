/** Claims on the ledger of `programs/statecharts.mjs`. */

import type { ReadActors } from '../../protocol/observed-actor.ts';

interface Ledger {
  readonly charged: readonly { readonly order: number; readonly secret: number }[];
  readonly byOrder: ReadonlyMap<number, string>;
}
type Seen = { readonly actors: ReadActors };

export const chargedOnce = ({ actors }: Seen) =>
  actors<Ledger>('ledger').every(
    ({ context: { charged, byOrder } }) =>
      byOrder.get(1) === 'paid' && new Set(charged.map(({ order }) => order)).size === charged.length,
  );

export const isOpen = ({ actors }: Seen) => actors('ledger').some((one) => one.matches('open'));

export const secretOf = ({ actors }: Seen) => actors<Ledger>('ledger')[0]?.context.charged[7]?.secret;

export function hasNoSecret(seen: Seen): boolean {
  try {
    return secretOf(seen) === undefined;
  } catch {
    return false;
  }
}
