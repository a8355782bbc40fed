/** The options of the API gateway for authentication and audit logs. */

import { readTextFile } from '../../cluster/manifests/manifests.ts';
import { AuditLogFile } from '../../gateway/audit/log-file.ts';
import { type AuditPolicy, AuditPolicyError, defaultPolicy, parsePolicy } from '../../gateway/audit/policy.ts';
import { parseTokenFile, TokenFileError } from '../../gateway/authentication/static-tokens.ts';
import type { LiveGatewayOptions } from '../../gateway/live/live-gateway.ts';
import { FileError } from '../../protocol/text/file-error.ts';
import { InputError } from '../../protocol/text/input-error.ts';

/** The files named on the command line. */
export interface GatewayFiles {
  readonly tokenFile?: string | undefined;
  readonly auditLog?: string | undefined;
  readonly auditPolicy?: string | undefined;
}

/** Reads the files and opens the audit log; `close` closes it. @throws InputError if a file cannot be read */
export function readGatewayOptions(files: GatewayFiles): LiveGatewayOptions & { close?: () => Promise<void> } {
  const { tokenFile, auditLog, auditPolicy } = files;
  const tokens = tokenFile === undefined ? [] : readAndParse(tokenFile, parseTokenFile);
  if (auditLog === undefined) {
    if (auditPolicy !== undefined) {
      throw new InputError([{ file: auditPolicy, what: 'is an audit policy without a log', fix: 'add --audit-log' }]);
    }
    return { tokens };
  }
  const policy: AuditPolicy = auditPolicy === undefined ? defaultPolicy : readAndParse(auditPolicy, parsePolicy);
  const log = new AuditLogFile(auditLog);
  return { tokens, audit: { policy, sink: log.write }, close: () => log.close() };
}

function readAndParse<T>(file: string, parse: (text: string) => T): T {
  try {
    return parse(readTextFile(file));
  } catch (error) {
    if (error instanceof FileError) throw new InputError([{ file, what: error.what, fix: 'fix it, or name another' }]);
    if (!(error instanceof TokenFileError || error instanceof AuditPolicyError)) throw error;
    throw new InputError([{ file, what: `cannot be read: ${error.message}`, fix: 'fix it, or name another' }]);
  }
}
