/** The routes that Ingresses describe, for one controller. */

import type * as networking from '../../../protocol/api-types/networking-v1.ts';
import type { StoredObject } from '../../../protocol/objects.ts';
import type { ControllerRules } from './known-controllers.ts';
import type { ProxyRoute, RouteBackend } from './routes.ts';

export type Ingress = StoredObject<networking.Ingress>;
export type IngressClass = StoredObject<networking.IngressClass>;

export const classAnnotation = 'kubernetes.io/ingress.class';
export const rewriteAnnotation = 'nginx.ingress.kubernetes.io/rewrite-target';

/** Returns whether a controller serves an Ingress. Most controllers ignore one whose class does not exist. */
export function isServed(
  { metadata, spec }: Ingress,
  classes: ReadonlyMap<string, IngressClass>,
  known: Pick<ControllerRules, 'controller' | 'className' | 'needsClass' | 'servesClassless'>,
): boolean {
  const name = spec?.ingressClassName ?? '';
  if (name !== '') {
    const found = classes.get(name);
    return found === undefined
      ? !known.needsClass && name === known.className
      : found.spec?.controller === known.controller;
  }
  // The older way: this names the controller, and no object.
  const annotated = metadata.annotations?.[classAnnotation] ?? '';
  if (annotated !== '') return annotated === known.className;
  // The API server has filled in the default class, if there was one.
  return known.servesClassless;
}

/** Returns the routes of an Ingress. */
export function ingressRoutes({ metadata, spec = {} }: Ingress): ProxyRoute[] {
  const { namespace = 'default', annotations = {} } = metadata;
  const { rules = [], defaultBackend } = spec;
  const routes: ProxyRoute[] = [];
  for (const { host = '', http } of rules) {
    for (const { path = '/', pathType, backend } of http?.paths ?? []) {
      const plain = plainPath(path);
      const route: ProxyRoute = {
        host,
        path: plain,
        type: pathType === 'Exact' ? 'exact' : 'prefix',
        backends: backendsOf(namespace, backend),
      };
      const rewrite = rewriteOf(annotations[rewriteAnnotation], plain !== path);
      routes.push(rewrite === undefined ? route : { ...route, ...rewrite });
    }
  }
  if (defaultBackend === undefined) return routes;
  const backends = backendsOf(namespace, defaultBackend);
  const hosts = rules.length === 0 ? [''] : [...new Set(rules.map(({ host = '' }) => host))];
  return [...routes, ...hosts.map((host): ProxyRoute => ({ host, path: '/', type: 'rest', backends }))];
}

function backendsOf(namespace: string, { service }: networking.IngressBackend): RouteBackend[] {
  if (service === undefined) return [];
  const port = service.port?.name || service.port?.number || 0;
  return [{ namespace, service: service.name, port, weight: 1 }];
}

/** Returns the part of a path before its first pattern: `/api` of `/api(/|$)(.*)`. */
function plainPath(path: string): string {
  for (let i = 0; i < path.length; i++) if ('([*?'.includes(path[i] as string)) return path.slice(0, i) || '/';
  return path;
}

/** Returns how ingress-nginx rewrites paths: `/$2` stands for what a pattern has matched after the plain part. */
function rewriteOf(
  target: string | undefined,
  hasPattern: boolean,
): Pick<ProxyRoute, 'rewrite' | 'rewritesAll'> | undefined {
  if (target === undefined) return undefined;
  const dollar = target.indexOf('$');
  return dollar < 0 || !hasPattern ? { rewrite: target, rewritesAll: true } : { rewrite: target.slice(0, dollar) };
}
