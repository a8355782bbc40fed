/** `troupe up --serve-nats`: the NATS server of a first host, its join line, and the answers to `troupe cluster token`. */

import { join } from 'node:path';
import type { AddonModule } from '../../cluster/extensions/typescript/addon-module.ts';
import type { ClusterDocument } from '../../deploy/hosts/cluster-document.ts';
import { findNoFreeReplica } from '../../deploy/hosts/role-claims.ts';
import type { Admissions, Revocation } from '../../deploy/join/admissions.ts';
import { formatServerAddress, type MachineRole } from '../../deploy/join/join-token.ts';
import { ServedNats } from '../../deploy/join/served-nats.ts';
import { findServerProgram } from '../../deploy/join/server-process.ts';
import type { RunState } from '../../deploy/live/run-file.ts';
import { issueServerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import { describeNatsReach, type ListenOptions, listenAddressOf } from '../live/listen-address.ts';
import { formatJoinLine } from '../nats/join-line.ts';
import type { CommandOutput } from '../shared/command-log.ts';
import type { NatsToServe } from './serve-nats-option.ts';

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

/** What the server needs to know of its host. */
interface FirstHostNames extends ListenOptions {
  readonly cluster: string;
  readonly host: string;
  readonly modules: readonly AddonModule[];
}

const dayMs = 86_400_000;

/** The server of a first host. */
export class FirstHostServer {
  readonly served: ServedNats;
  /** The address in join lines. */
  readonly #advertised: string;
  /** The warning that other machines cannot reach it, if so. */
  readonly #reach: Promise<string | undefined>;
  readonly #output: CommandOutput;
  /** The command that adds a machine, once it is printed. */
  joinLine: string | undefined;

  /** `dataFolder` is locked by this process. */
  constructor({ listen }: NatsToServe, dataFolder: string, options: FirstHostNames, output: CommandOutput) {
    const { cluster, host, modules, advertise } = options;
    const { kubeconfigHost = listen.host } = listenAddressOf({ listen: listen.host, advertise });
    // Other machines' clocks may be behind.
    const lifetime = { notBeforeMs: Date.now() - 30 * dayMs, notAfterMs: Date.now() + 3650 * dayMs };
    const isIp = /^[\d.]+$|:/.test(kubeconfigHost);
    this.#advertised = formatServerAddress({ ...listen, host: kubeconfigHost.toLowerCase() });
    this.#reach = describeNatsReach({ listen: listen.host, advertise });
    this.#output = output;
    this.served = new ServedNats({
      program: findServerProgram(),
      listen,
      cluster,
      host,
      print: output.print,
      warn: output.warn,
      folder: join(dataFolder, 'nats'),
      addons: modules.flatMap(({ names }) => names),
      makeAuthority: () => makeAuthority('troupe-nats-ca', lifetime),
      issueCertificate: (authority, name) =>
        issueServerCertificate(
          authority,
          isIp ? [name] : [name, kubeconfigHost],
          isIp ? [kubeconfigHost] : [],
          lifetime,
        ),
    });
  }

  /** What the commands on this machine need to connect. */
  get access(): NonNullable<RunState['servedNats']> {
    const { server, folder } = this.served.operator;
    return { addresses: [this.#advertised, server], keys: folder };
  }

  /** Makes a token for nodes, and prints its line. No log gets it. @throws HostsError, DataError */
  async printJoinLine(): Promise<void> {
    const { advise, warn } = this.#output;
    const { command, warnings = [] } = await this.#makeToken('nodes', dayMs);
    this.joinLine = command;
    for (const warning of warnings) warn(warning);
    advise('');
    advise('To add a machine, run this on it within 24 hours:');
    advise('');
    advise(`  ${this.joinLine}`);
    advise('');
    advise('troupe cluster token makes tokens for control hosts, lab workers and operators.');
    advise('The cluster needs this machine. To survive its loss, use your own NATS servers: --nats.');
    advise('');
  }

  /** Carries out a request of `troupe cluster token`; undefined for any other. */
  answer(request: unknown, document: ClusterDocument): Promise<MadeToken | Revocation | Admissions> | undefined {
    const asked = Object(request) as TokenRequest;
    if (asked.do === 'token.make') {
      const full = asked.role === 'control' ? findNoFreeReplica(document) : undefined;
      return this.#makeToken(asked.role, asked.lifetimeMs, full && `${full.subject} ${full.what}; ${full.fix}`);
    }
    if (asked.do === 'token.revoke') return this.served.revoke(asked.name);
    return asked.do === 'token.list' ? Promise.resolve(this.served.admissions) : undefined;
  }

  async #makeToken(role: MachineRole, lifetimeMs: number, warning?: string): Promise<MadeToken> {
    const token = await this.served.makeToken(role, lifetimeMs);
    const warnings = [await this.#reach, warning].filter((one) => one !== undefined);
    return {
      id: token.id,
      role,
      expiresAt: token.expiresAt,
      command: formatJoinLine(this.#advertised, token),
      warnings,
    };
  }
}
