/**
 * Finds a cut between two of three servers. NATS forwards a message over one route only, so the hosts of these two would
 * not reach each other, and JetStream would keep electing leaders. The later of the two therefore stops until the link
 * is back, and its hosts move to the other servers.
 */

import type { MemberServer } from './admissions.ts';

/** How one server tests its links. No method throws. */
export interface LinkTests {
  /** Returns whether the host of a server answers through NATS. */
  answers(server: MemberServer): Promise<boolean>;
  /** Returns whether this machine can connect to the route port of a server. */
  reaches(server: MemberServer): Promise<boolean>;
  /** Returns whether a third server says that it can. */
  isReachedBy(witness: MemberServer, server: MemberServer): Promise<boolean>;
}

/**
 * Returns the host to whose server the link is cut, if the server of `host` has to stop for that. `known` is the last
 * result. A server that is down, or that has just come up, is no cut.
 */
export async function findCutLink(
  servers: readonly MemberServer[],
  host: string,
  known: string | undefined,
  tests: LinkTests,
): Promise<string | undefined> {
  const isCut = async (server: MemberServer) => {
    const witness = servers.find((one) => one !== server && one.host !== host);
    // While its own server is stopped, this host gets answers through the third one.
    if (witness === undefined || (server.host !== known && (await tests.answers(server)))) return false;
    const isUp = () => tests.isReachedBy(witness, server);
    return (await isUp()) && !(await tests.reaches(server)) && (await isUp());
  };
  const index = servers.findIndex((one) => one.host === host);
  const earlier = servers.slice(0, Math.max(0, index));
  const results = await Promise.all(earlier.map(isCut));
  return earlier.find((_, i) => results[i])?.host;
}
