/** Completion of a command line: verbs, flags, types, names, namespaces and files. */

import type { FlagTable } from '../../protocol/kubernetes/kubectl/flags.ts';
import { type JsonFields, pathOf } from '../../protocol/kubernetes/kubectl/requests.ts';
import type { ResourceMapping } from './api/discovery.ts';
import { RestClient } from './api/rest-client.ts';
import { globalFlags, type KubectlSession } from './invocation.ts';
import type { Completion } from './kubectl-context.ts';
import type { Verb } from './verb.ts';
import { findVerb } from './verb-lookup.ts';

/** How long the API server may take, in ms of the page: a paused cluster does not answer. */
const answerTimeoutMs = 1_000;

/** Names of objects that the server told last, for a cluster that does not answer now. */
const knownNames = new WeakMap<KubectlSession, Map<string, readonly string[]>>();

/** Returns what can stand at the end of a line. */
export async function completeLine(session: KubectlSession, line: string): Promise<Completion> {
  const command = line.slice(Math.max(...['|', ';', '&', '\n'].map((sign) => line.lastIndexOf(sign))) + 1);
  const words = command.trimStart().split(/\s+/);
  const word = words.pop() ?? '';
  const none = { from: line.length - word.length, words: [] };
  const [program, ...before] = words;
  if (program === undefined) return { ...none, words: wordsOf(matching(['kubectl'], word)) };
  if (program !== 'kubectl' && program !== 'k') return none;
  try {
    const options = await completeWord(session, before, word);
    const unfinished = /^--[\w-]+=/.exec(word)?.[0] ?? '';
    return { from: none.from + unfinished.length, words: wordsOf(options) };
  } catch {
    return none;
  }
}

async function completeWord(session: KubectlSession, before: readonly string[], word: string): Promise<string[]> {
  const { verb, rest } = findVerb(before, false);
  const flags: FlagTable = { ...globalFlags, ...verb.flags };
  const [, long, value = ''] = /^--([\w-]+)=(.*)$/.exec(word) ?? [];
  if (long !== undefined) return completeValue(session, long, flags[long], value);
  if (word.startsWith('-')) {
    const names = Object.entries(flags).map(([name, { bare }]) => `--${name}${bare === undefined ? '=' : ''}`);
    return matching(names, word);
  }
  const awaited = awaitedFlag(rest.at(-1), flags);
  if (awaited !== undefined) return completeValue(session, awaited, flags[awaited], word);
  const args = argumentsOf(rest, flags);
  if (verb.verbs !== undefined && args.length === 0)
    return matching(
      verb.verbs.map(({ name }) => name),
      word,
    );
  return completeArgument(session, verb, args, word, namespaceOf(session, rest));
}

/** Returns the name of the flag whose value comes next. */
function awaitedFlag(last: string | undefined, flags: FlagTable): string | undefined {
  if (!last?.startsWith('-') || last.includes('=')) return undefined;
  const name = last.replace(/^--?/, '');
  const isLong = last.startsWith('--');
  const found = Object.entries(flags).find(([long, { short }]) => (isLong ? long === name : short === name));
  return found !== undefined && found[1].bare === undefined ? found[0] : undefined;
}

function argumentsOf(words: readonly string[], flags: FlagTable): string[] {
  return words.filter((word, i) => !word.startsWith('-') && awaitedFlag(words[i - 1], flags) === undefined);
}

function namespaceOf({ namespace }: KubectlSession, words: readonly string[]): string {
  const joined = words.join(' ');
  return /(?:^| )(?:-n ?|--namespace[= ])([^ ]+)/.exec(joined)?.[1] ?? namespace;
}

async function completeValue(
  session: KubectlSession,
  name: string,
  flag: FlagTable[string] | undefined,
  word: string,
): Promise<string[]> {
  if (name === 'namespace') return matching(await namesOf(session, 'namespaces', ''), word);
  if (name === 'filename' || name === 'patch-file') return matching(session.files.paths(), word);
  return matching(flag?.choices ?? [], word);
}

async function completeArgument(
  session: KubectlSession,
  { completes = 'resources' }: Verb,
  args: readonly string[],
  word: string,
  namespace: string,
): Promise<string[]> {
  if (completes === 'none') return [];
  if (completes === 'nodes' || completes === 'pods')
    return matching(await namesOf(session, completes, namespace), word);
  if (typeof completes !== 'string') return args.length === 0 ? matching(completes, word) : [];
  const slash = word.indexOf('/');
  if (slash >= 0) {
    const type = word.slice(0, slash);
    const names = await namesOf(session, type, namespace);
    return matching(names, word.slice(slash + 1)).map((name) => `${type}/${name}`);
  }
  const [type] = args;
  if (type !== undefined && !type.includes('/')) return matching(await namesOf(session, type, namespace), word);
  const done = word.slice(0, word.lastIndexOf(',') + 1);
  return matching(await typeNames(session), word.slice(done.length)).map((name) => done + name);
}

async function typeNames(session: KubectlSession): Promise<string[]> {
  const resources = await withinTimeout((client) => session.discovery.resources(client), session);
  const names = new Set(resources.filter(({ verbs }) => verbs.includes('list')).map(({ resource }) => resource));
  return ['all', ...names];
}

async function namesOf(session: KubectlSession, type: string, namespace: string): Promise<readonly string[]> {
  const known = knownNames.get(session) ?? new Map<string, readonly string[]>();
  knownNames.set(session, known);
  const key = `${type} ${namespace}`;
  try {
    const names = await withinTimeout(async (client) => {
      const mapping = await session.discovery.find(client, type);
      return listNames(client, mapping, namespace);
    }, session);
    known.set(key, names);
    return names;
  } catch {
    return known.get(key) ?? [];
  }
}

async function listNames(client: RestClient, mapping: ResourceMapping, namespace: string): Promise<string[]> {
  const accept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json';
  const list = await client.get(pathOf(mapping, namespace), { accept, query: { limit: 500 } });
  return list.items.map(({ metadata }: JsonFields) => metadata.name);
}

/** Asks the API server, and gives up when it takes too long. */
async function withinTimeout<T>(ask: (client: RestClient) => Promise<T>, session: KubectlSession): Promise<T> {
  const end = new AbortController();
  const timer = setTimeout(() => end.abort(), answerTimeoutMs);
  const late = new Promise<never>((_, reject) => end.signal.addEventListener('abort', () => reject(end.signal.reason)));
  try {
    const client = new RestClient(session.context.request, end.signal, () => {});
    return await Promise.race([ask(client), late]);
  } finally {
    clearTimeout(timer);
  }
}

function wordsOf(options: readonly string[]): Completion['words'] {
  return options.map((text) => ({ text }));
}

function matching(options: readonly string[], word: string): string[] {
  return options.filter((option) => option.startsWith(word)).sort();
}
