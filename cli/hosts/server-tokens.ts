/** The tokens of a host that serves NATS: its join lines, and the answers to `troupe cluster token`. */

import { addonOptionsOf } from '../../deploy/hosts/addon-versions.ts';
import type { ClusterDocument } from '../../deploy/hosts/cluster-document.ts';
import { findNoFreeReplica, freeOf } from '../../deploy/hosts/role-claims.ts';
import type { Admissions, Revocation } from '../../deploy/join/admissions.ts';
import type { MachineRole } from '../../deploy/join/join-token.ts';
import { serversWanted } from '../../deploy/join/member-servers.ts';
import type { ServedNats } from '../../deploy/join/served-nats.ts';
import { formatCount } from '../live/start-up.ts';
import { formatJoinLine } from '../nats/join-line.ts';
import type { CommandOutput } from '../shared/command-log.ts';

/** The requests of `troupe cluster token` on the control socket. */
export type TokenRequest =
  | { readonly do: 'token.make'; readonly role: MachineRole; readonly lifetimeMs: number }
  | { readonly do: 'token.revoke'; readonly name: string }
  | { readonly do: 'token.list' };

/** A new token, as its user gets it. */
export interface MadeToken {
  readonly id: string;
  readonly role: MachineRole;
  readonly expiresAt: number;
  readonly command: string;
  /** Why the command may not do what its user expects. */
  readonly warnings?: readonly string[];
}

const dayMs = 86_400_000;

/** Makes, lists and revokes the tokens of a server. */
export class ServerTokens {
  /** The commands that add a machine, once they are printed. */
  readonly lines: { join?: string; joinControl?: string } = {};
  readonly #served: ServedNats;
  readonly #reach: Promise<string | undefined> | undefined;

  /** `reach` is the warning that other machines cannot reach the server, if so. */
  constructor(served: ServedNats, reach: Promise<string | undefined> | undefined) {
    this.#served = served;
    this.#reach = reach;
  }

  /** Prints a line for nodes, and one for the control machines that are missing. No log gets them. @throws HostsError, DataError */
  async printJoinLines(document: ClusterDocument, { advise, warn }: CommandOutput): Promise<void> {
    const { command, warnings = [] } = await this.#makeToken('nodes', dayMs);
    const members = document.frame.controlPlane.etcd;
    const missing = freeOf(document, 'etcd', members).length;
    const machine = missing > 0 ? 'a machine that only runs nodes' : 'a machine';
    const paragraphs = [`To add ${machine}, run this on it within 24 hours:`, `  ${command}`];
    this.lines.join = command;
    if (missing > 0) {
      this.lines.joinControl = (await this.#makeToken('control', dayMs)).command;
      const waiting = `The cluster is waiting for ${formatCount(missing, 'more control machine')}.`;
      paragraphs.push(`${waiting} Install nats-server there, and run:`, `  ${this.lines.joinControl}`);
    }
    const addons = addonOptionsOf(document);
    if (addons.length > 0)
      paragraphs.push(`Each machine needs a copy of your code. Add to the line: ${addons.join(' ')}`);
    for (const warning of warnings) warn(warning);
    for (const line of paragraphs.flatMap((paragraph) => ['', paragraph])) advise(line);
    advise('');
    advise('troupe cluster token makes tokens for control hosts, lab workers, operators and add-ons.');
    if (members < serversWanted)
      advise('The cluster needs this machine. One with --control-plane 3 survives the loss of any.');
    advise('');
  }

  /** Carries out a request of `troupe cluster token`; undefined for any other. */
  answer(request: unknown, document: ClusterDocument): Promise<MadeToken | Revocation | Admissions> | undefined {
    const asked = Object(request) as TokenRequest;
    if (asked.do === 'token.make') {
      const full = asked.role === 'control' ? findNoFreeReplica(document) : undefined;
      return this.#makeToken(asked.role, asked.lifetimeMs, full && `${full.subject} ${full.what}; ${full.fix}`);
    }
    if (asked.do === 'token.revoke') return this.#served.revoke(asked.name);
    return asked.do === 'token.list' ? Promise.resolve(this.#served.admissions) : undefined;
  }

  async #makeToken(role: MachineRole, lifetimeMs: number, warning?: string): Promise<MadeToken> {
    const token = await this.#served.makeToken(role, lifetimeMs);
    const warnings = [await this.#reach, warning].filter((one) => one !== undefined);
    return {
      id: token.id,
      role,
      expiresAt: token.expiresAt,
      command: formatJoinLine(this.#served.allAddresses, token),
      warnings,
    };
  }
}
