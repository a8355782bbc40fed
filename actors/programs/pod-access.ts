/** What a program knows of its pod: the way to the API with the pod's rights, and its variables and flags. */

import { tokenIssuedKey } from '../../protocol/kubernetes/authorization/token-claims.ts';
import type { UserInfo } from '../../protocol/messages/api.ts';
import { accountFolder } from '../../protocol/messages/tokens.ts';
import { clusterOf, controlPlaneGroup } from '../../protocol/subjects.ts';
import type { BuiltInProcess } from './built-in-program.ts';

type PodProcess = Pick<BuiltInProcess, 'actor' | 'input' | 'workload' | 'startedAt'>;

/** Returns the address of the API servers. */
export function apiserverOf({ actor }: Pick<PodProcess, 'actor'>): string {
  return controlPlaneGroup(clusterOf(actor.address), 'apiserver');
}

/** Returns the service account that the pod's token names. */
export function userOf({ input, workload, startedAt }: PodProcess): { user?: UserInfo } {
  const name = input.config.files?.[`${accountFolder}/token`]?.split('\0', 1)[0];
  if (name === undefined) return {};
  const group = 'system:serviceaccounts';
  const user = { name, groups: [group, `${group}:${input.namespace}`, 'system:authenticated'] };
  if (workload.keepsToken !== true) return { user };
  return { user: { ...user, extra: { [tokenIssuedKey]: [String(startedAt)] } } };
}

/** Returns the container's variables and the flags of its command, by name. */
export function variablesOf({ input }: PodProcess): Readonly<Record<string, string>> {
  const { env, command = [], args = [] } = input.config;
  return { POD_NAMESPACE: input.namespace, ...env, ...flagsOf([...command, ...args]) };
}

/** Returns the flags of a command line, by name. */
export function flagsOf(commandLine: readonly string[]): Readonly<Record<string, string>> {
  const flags: Record<string, string> = {};
  // A shell gets its command as one text.
  const words = commandLine.flatMap((text) => (/\n/.test(text) ? text.split(/\s+/) : text));
  for (const [i, word] of words.entries()) {
    const [, name, value] = /^--?([\w.-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (name !== undefined) flags[name] = value ?? words[i + 1] ?? '';
  }
  return flags;
}

/** Matches `$(NAME)`, and `$(NAME%END)` for its value without an ending. */
const variablePattern = /\$\(([\w.-]+)(?:%([^()]*))?\)/g;

function cut(value: string | undefined, end = ''): string | undefined {
  return value?.endsWith(end) ? value.slice(0, value.length - end.length) : value;
}

/** Returns a text with the values of its variables. */
export function expandVariables(text: string, variables: Readonly<Record<string, string>>): string {
  return text.replace(variablePattern, (all, name, end) => cut(variables[name], end) ?? all);
}
