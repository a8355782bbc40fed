/** The command-line flags of proxies that have an effect. */

import { parseDuration } from '../../../protocol/flags.ts';
import { expandVariables } from '../pod-access.ts';
import type { KnownController } from './known-controllers.ts';
import { never } from './route-policy.ts';

/** A flag of a product. `read` returns a number for its text, and `apply` what that changes. */
interface ProxyFlag {
  readonly name: RegExp;
  readonly read: (text: string) => number | undefined;
  readonly apply: (known: KnownController, value: number) => Partial<KnownController>;
}

const number = (text: string) => (/^\d+(\.\d+)?$/.test(text) ? Number(text) : undefined);
/** A number without a unit stands for seconds. */
const duration = (text: string) => parseDuration(number(text) === undefined ? text : `${text}s`);

const accept: ProxyFlag['apply'] = ({ shutdown }, acceptMs) => ({ shutdown: { ...shutdown, acceptMs } });
const drain: ProxyFlag['apply'] = ({ shutdown }, drainMs) => ({ shutdown: { ...shutdown, drainMs } });
const throttle: ProxyFlag['apply'] = ({ lag }, throttleMs) => ({ lag: { ...lag, throttleMs } });
const tick: ProxyFlag['apply'] = ({ lag }, tickMs) => ({ lag: { ...lag, tickMs } });
const connectTimeout: ProxyFlag['apply'] = ({ policy }, ms) => ({
  policy: { ...policy, connectTimeoutMs: ms || never },
});
const tryTimeout: ProxyFlag['apply'] = ({ policy }, ms) => ({ policy: { ...policy, tryTimeoutMs: ms || never } });

/** Traefik has these settings for each entry point. Here they count for all, except those of its own two. */
const lifeCycle = (field: string) => new RegExp(`^entrypoints\\.(?!traefik\\.|metrics\\.).+\\.lifecycle\\.${field}$`);

/** By the class of the product. */
const proxyFlags: Readonly<Record<string, readonly ProxyFlag[] | undefined>> = {
  nginx: [
    { name: /^shutdown-grace-period$/, read: duration, apply: accept },
    {
      name: /^sync-rate-limit$/,
      read: (text) => number(text) || undefined,
      apply: (known, rate) => throttle(known, 1000 / rate),
    },
  ],
  traefik: [
    {
      name: /^entrypoints\.[^.]+\.address$/,
      read: (text) => number(text.slice(text.lastIndexOf(':') + 1).replace(/\/(tcp|udp)$/i, '')),
      apply: ({ entryPoints = [] }, port) => ({ entryPoints: [...entryPoints, port] }),
    },
    { name: /^providers\.providersthrottleduration$/, read: duration, apply: throttle },
    { name: /^serverstransport\.forwardingtimeouts\.dialtimeout$/, read: duration, apply: connectTimeout },
    { name: /^serverstransport\.forwardingtimeouts\.responseheadertimeout$/, read: duration, apply: tryTimeout },
    { name: lifeCycle('requestacceptgracetimeout'), read: duration, apply: accept },
    { name: lifeCycle('gracetimeout'), read: duration, apply: drain },
  ],
  haproxy: [{ name: /^sync-period$/, read: duration, apply: tick }],
  skipper: [
    { name: /^wait-for-healthcheck-interval$/, read: duration, apply: accept },
    { name: /^timeout-backend$/, read: duration, apply: connectTimeout },
    { name: /^response-header-timeout-backend$/, read: duration, apply: tryTimeout },
  ],
};

/** Returns what a flag changes; undefined if it is not simulated, or its value cannot be read. */
export function readFlag(known: KnownController, name: string, text: string): Partial<KnownController> | undefined {
  const flag = proxyFlags[known.className]?.find((one) => one.name.test(name.toLowerCase()));
  const value = flag?.read(text);
  return value === undefined || value < 0 ? undefined : flag?.apply(known, value);
}

/** Returns a product as the flags of its command configure it. */
export function withFlags(product: KnownController, flags: Readonly<Record<string, string>>): KnownController {
  let known = product;
  for (const [name, text] of Object.entries(flags)) known = { ...known, ...readFlag(known, name, text) };
  return known;
}

/** Returns the namespace and name of the ConfigMap that `--configmap` names for ingress-nginx. */
export function configMapOf(known: KnownController, variables: Readonly<Record<string, string>>): string | undefined {
  const key = expandVariables(variables.configmap ?? '', variables);
  return known.className === 'nginx' && /^[\w.-]+\/[\w.-]+$/.test(key) ? key : undefined;
}
