/** Static tokens, each with its user (`--token-auth-file`). */

import { createHash, timingSafeEqual } from 'node:crypto';
import type { UserInfo } from '../../protocol/messages/api.ts';

/** A token and its user. */
export interface StaticToken {
  readonly token: string;
  readonly user: UserInfo;
}

/** An invalid token file. */
export class TokenFileError extends Error {
  override readonly name = 'TokenFileError';
}

/** Looks up users by static token. */
export class StaticTokens {
  readonly #tokens: readonly { digest: Buffer; user: UserInfo }[];

  constructor(tokens: readonly StaticToken[]) {
    this.#tokens = tokens.map(({ token, user }) => ({ digest: digestOf(token), user }));
  }

  /** Returns the user of a token. The time it takes reveals nothing about the known tokens. */
  find(token: string): UserInfo | undefined {
    const digest = digestOf(token);
    return this.#tokens.find((one) => timingSafeEqual(one.digest, digest))?.user;
  }
}

function digestOf(token: string): Buffer {
  return createHash('sha256').update(token).digest();
}

/**
 * Parses lines of the form `token,user,uid,"group1,group2"`, as kube-apiserver does.
 * @throws TokenFileError with the line
 */
export function parseTokenFile(text: string): StaticToken[] {
  const lines = text.split(/\r?\n/).map((line, i) => ({ line, number: i + 1 }));
  return lines
    .filter(({ line }) => line.trim() !== '' && !line.startsWith('#'))
    .map(({ line, number }) => {
      const [token = '', name = '', uid = '', groups = ''] = fieldsOf(line, number);
      if (token === '' || name === '') {
        throw new TokenFileError(`line ${number} of the token file needs at least a token and a user: token,user,uid`);
      }
      const list = groups.split(',').filter((group) => group !== '');
      return { token, user: { name, ...(uid !== '' && { uid }), ...(list.length > 0 && { groups: list }) } };
    });
}

/** Splits a line of CSV. In a quoted field, two quotes stand for one. */
function fieldsOf(line: string, number: number): string[] {
  const fields: string[] = [];
  const field = /(?:\s*"((?:[^"]|"")*)"|([^",]*))(,|$)/y;
  while (field.lastIndex <= line.length) {
    const found = field.exec(line);
    if (found === null) throw new TokenFileError(`line ${number} of the token file is not valid CSV: check its quotes`);
    fields.push(found[1]?.replaceAll('""', '"') ?? (found[2] ?? '').trim());
    if (found[3] === '') break;
  }
  return fields;
}
