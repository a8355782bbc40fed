/** The validation of the security options that only containers on Windows have. */

import type * as core from '../../../../api-types/core-v1.ts';
import { type FieldError, invalid } from '../../../field-errors.ts';
import { dns1123Subdomain } from '../../../names.ts';
import { byteLength, nameErrors } from '../../../validation/fields.ts';

const maxCredentialKiB = 64;

/** Validates the options of a pod or of one container. */
export function validateWindowsOptions(
  options: core.WindowsSecurityContextOptions | undefined,
  path: string,
): FieldError[] {
  const { gmsaCredentialSpecName, gmsaCredentialSpec, runAsUserName } = options ?? {};
  const errors =
    gmsaCredentialSpecName === undefined
      ? []
      : nameErrors(dns1123Subdomain, gmsaCredentialSpecName, `${path}.gmsaCredentialSpecName`);
  const refuse = (detail: string) => errors.push(invalid(`${path}.gmsaCredentialSpec`, gmsaCredentialSpec, detail));
  if (gmsaCredentialSpec === '') refuse('gmsaCredentialSpec cannot be an empty string');
  else if (gmsaCredentialSpec !== undefined && byteLength(gmsaCredentialSpec) > maxCredentialKiB * 1024)
    refuse(`gmsaCredentialSpec size must be under ${maxCredentialKiB} KiB`);
  if (runAsUserName === undefined) return errors;
  const problems = userNameProblems(runAsUserName).map((problem) => `runAsUserName${problem}`);
  return [...errors, ...problems.map((detail) => invalid(`${path}.runAsUserName`, runAsUserName, detail))];
}

const maxDomainLength = 256;
const maxUserLength = 104;

const netBiosName = /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$/;
const dnsLabel = '[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?';
const dnsName = new RegExp(`^${dnsLabel}(?:\\.${dnsLabel})*$`);

/** Returns the problems of a user name, which may have a domain: `DOMAIN\user`. */
function userNameProblems(name: string): string[] {
  if (name === '') return [' cannot be an empty string'];
  if (/\p{Cc}/u.test(name)) return [' cannot contain control characters'];
  const parts = name.split('\\');
  if (parts.length > 2) return [' cannot contain more than one backslash'];
  const user = parts.at(-1) ?? '';
  const domain = parts.length === 2 ? parts[0] : undefined;
  const problems: string[] = [];
  if (domain !== undefined && domain.length >= maxDomainLength)
    problems.push(`'s Domain length must be under ${maxDomainLength} characters`);
  if (domain !== undefined && !netBiosName.test(domain) && !dnsName.test(domain))
    problems.push("'s Domain doesn't match the NetBios nor the DNS format");
  if (user === '') problems.push("'s User cannot be empty");
  if (user.length > maxUserLength) problems.push(`'s User length must not be longer than ${maxUserLength} characters`);
  if (/^[. ]+$/.test(user)) problems.push("'s User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user))
    problems.push(`'s User cannot contain the following characters: "/\\:;|=,+*?<>@[]`);
  return problems;
}
