/** The calls that only names suggest, where an image has its addresses built in or a Secret is not in the files. */

import type { Clue } from './clue.ts';
import type { ApplicationIndex, IndexedService, IndexedWorkload } from './parts.ts';
import type { Roles } from './roles.ts';
import { isConsumer, stemOf, storeNamed, telemetryProducts, wordsOf } from './vocabulary.ts';

/** Returns the guesses. `known` are the clues from elsewhere; `variablesOf` returns names and values. */
export function guessedClues(
  parts: ApplicationIndex,
  roles: Roles,
  known: readonly Clue[],
  variablesOf: (part: IndexedWorkload) => readonly (readonly [string, string])[],
): Clue[] {
  const roleOf = ({ parts: [part] }: IndexedService) => roles.get(part as IndexedWorkload);
  const services = parts.mainServices;
  const stores = services.filter((service) => roleOf(service)?.role === 'store');
  const pairs = Map.groupBy(
    stores.flatMap((to) => [to, ...to.parts].map(({ words }) => ({ to, stem: stemOf(words) }))),
    ({ stem }) => stem,
  );
  const productOf = (service: IndexedService) =>
    roleOf(service)?.product?.names[0] ?? service.words.find((word) => telemetryProducts.split(' ').includes(word));
  const byProduct = Map.groupBy(services, productOf);
  const meanings = new Map<string, VariableMeaning>();
  const meaningOf = (name: string) => meanings.getOrInsertComputed(name, () => meaningOfVariable(name));
  const byKind = Map.groupBy(stores, (service) => roleOf(service)?.product?.kind ?? 'database');
  const byCaller = Map.groupBy(known, ({ from }) => from);
  return parts.workloads.flatMap((from): Clue[] => {
    if (!['server', 'worker'].includes(roles.get(from)?.role ?? '')) return [];
    const called = (byCaller.get(from) ?? []).map(({ to }) => to);
    const used = new Set(called.map(productOf));
    const guess = (found: readonly IndexedService[], rule: string): Clue[] =>
      found.filter((to) => !used.has(productOf(to) ?? '')).map((to) => ({ from, to, source: 'guess', rule }));
    const only = (found: readonly IndexedService[] = []) => (found.length === 1 ? found : []);
    const paired = (pairs.get(stemOf(from.words) || '-') ?? []).map(({ to }) => to);
    const variables = variablesOf(from).map(([name, text]) => ({ name, text, ...meaningOf(name) }));
    // An address that is given has been followed already, and may lead out of the cluster.
    const given = new Set(
      variables.flatMap(({ isAddress, text, products }) => (isAddress && text !== '' ? products : [])),
    );
    const configured = variables.flatMap(({ name, text, isAddress, products, isOfDatabase }): Clue[] => {
      if (isAddress && text !== '') return [];
      const named = products.flatMap((product) => (given.has(product) ? [] : only(byProduct.get(product))));
      const found = named.length === 0 && isOfDatabase && isAddress ? only(byKind.get('database')) : named;
      return guess(found, `the name of env ${name}`).map((clue) => (isAddress ? clue : { ...clue, need: 'unsure' }));
    });
    const isIdle = isConsumer(from.words) && called.every((to) => roleOf(to)?.role !== 'server');
    return [
      ...guess(paired, 'their names form a pair'),
      ...configured,
      ...guess(isIdle ? only(byKind.get('queue')) : [], 'a consumer and the only queue'),
    ];
  });
}

/** What the name of a variable says. */
interface VariableMeaning {
  readonly isAddress: boolean;
  readonly isOfDatabase: boolean;
  readonly products: readonly string[];
}

function meaningOfVariable(name: string): VariableMeaning {
  const words = wordsOf(name);
  return {
    isAddress: /(url|uri|dsn|host|addr|address|endpoint|servers|connection_?string)$/i.test(name),
    isOfDatabase: words.some((word) => /^(db|database|datasource)$/.test(word)),
    products: words.flatMap(
      (word) => storeNamed([word])?.names[0] ?? (telemetryProducts.split(' ').includes(word) ? word : []),
    ),
  };
}
