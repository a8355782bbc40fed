/** What the paths of an OpenAPI document have in both versions. */

import { type Parameter, pathParameter, queryParameter } from './parameters.ts';
import type { Route } from './routes.ts';
import { statusTexts } from './status-texts.ts';

/** The operations of one path, and the parameters of all of them. */
export type PathItem<Written, Operation> = { readonly parameters?: readonly Written[] } & Readonly<
  Partial<Record<Route['method'], Operation>>
>;

/** The fields of an operation that name its verb and its kind. */
export interface OperationExtensions {
  readonly 'x-kubernetes-action'?: string;
  readonly 'x-kubernetes-group-version-kind'?: object;
}

/** Returns the sorted paths of routes. `write` and `operationOf` give parameters and operations the form of a version. */
export function pathsOf<Written, Operation>(
  routes: readonly Route[],
  write: (parameter: Parameter) => Written,
  operationOf: (route: Route, query: readonly Written[]) => Operation,
): Readonly<Record<string, PathItem<Written, Operation>>> {
  const paths: Record<string, PathItem<Written, Operation>> = {};
  const inQuery = (name: string) => write(queryParameter(name));
  for (const route of [...routes].sort((a, b) => (a.path < b.path ? -1 : 1))) {
    const { path, method, owner = '', action, kind } = route;
    const parameters = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => write(pathParameter(name, owner)));
    if (action !== undefined && action !== 'connect') parameters.push(inQuery('pretty'));
    const operation = {
      ...operationOf(route, route.parameters.filter((name) => name !== 'path').map(inQuery)),
      ...(action !== undefined && { 'x-kubernetes-action': action }),
      ...(kind !== undefined && { 'x-kubernetes-group-version-kind': kind }),
    };
    paths[path] = { ...(paths[path] ?? (parameters.length > 0 && { parameters })), [method]: operation };
  }
  return paths;
}

/** Returns the responses of a route. Each but the one for 401 has `body`. */
export function responsesOf<Body>(
  { codes }: Route,
  body: Body,
): Record<string, { description: string } & Partial<Body>> {
  const responses = codes.map((code) => [code, { description: statusTexts[code] ?? '', ...body }]);
  return { ...Object.fromEntries(responses), 401: { description: 'Unauthorized' } };
}
