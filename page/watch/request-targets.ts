/** Finds the Service that a request is meant for: by its address, or by the name or load balancer that it came from. */

import type { TargetsFind } from '../../protocol/messages/balancers.ts';
import type { NameResolve, Packet } from '../../protocol/messages/network.ts';
import type { Service } from '../../protocol/objects.ts';
import { isComponent } from '../../protocol/subjects.ts';
import { RecentKeys } from './recent-keys.ts';

/** How many destinations are remembered that belong to no present Service. */
const rememberedMax = 10_000;

/** Matches the name of a Service, with or without its namespace and the domain of the cluster. */
const serviceName = /^([^.]+)(?:\.([^.]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/;
/** Matches the source addresses of traffic generators. */
const generatorAddress = /^198\.1[89]\./;

/** Knows where Services are reached. */
export class RequestTargets {
  /** What each traffic generator sends its requests to, by its address. */
  readonly generators = new Map<string, string>();
  /** The Services by `IP:port`, for node ports by `:port`, and for the pods of headless ones by `client IP`. */
  readonly #byDestination = new Map<string, string>();
  readonly #services = new Map<string, { readonly destinations: readonly string[]; readonly isHeadless: boolean }>();
  readonly #remembered = new RecentKeys<string>(rememberedMax);

  /** Handles a Service that was written, or deleted. Clients go on using the addresses that it has had. */
  setService(key: string, service: Service | undefined): void {
    const before = this.#services.get(key)?.destinations ?? [];
    const destinations = service === undefined ? [] : destinationsOf(service);
    if (service === undefined) this.#services.delete(key);
    else this.#services.set(key, { destinations, isHeadless: service.spec.clusterIP === 'None' });
    for (const destination of destinations) this.#byDestination.set(destination, key);
    for (const destination of before) if (!destinations.includes(destination)) this.#remember(destination);
  }

  /** Returns the Service whose name is looked up. For a client outside it counts even if there is no such Service. */
  ofLookup({ from, body }: NameResolve): string | undefined {
    const [, name, namespace = body.namespace] = serviceName.exec(body.name) ?? [];
    const key = `${namespace}/${name}`;
    if (isComponent(from)) return this.#services.has(key) ? key : undefined;
    const target = this.#services.has(key) || !body.name.includes('.') ? key : (this.generators.get(from) ?? body.name);
    this.generators.set(from, target);
    return target;
  }

  /** Handles the addresses that a client has got for a Service. */
  handleResolved(client: string, service: string, addresses: readonly string[]): void {
    if (this.#services.get(service)?.isHeadless !== true) return;
    for (const ip of addresses) {
      this.#byDestination.set(`${client} ${ip}`, service);
      this.#remember(`${client} ${ip}`);
    }
  }

  /** Handles a generator that asks a load balancer for its targets, which may be pods. */
  handleBalancer({ from, body: { address } }: TargetsFind): void {
    const service = this.#byDestination.get(address);
    if (service !== undefined || !this.generators.has(from)) this.generators.set(from, service ?? address);
  }

  /** Returns what a packet is meant for: a Service, or the address at which a generator finds none. */
  ofPacket({ origin, src, dst, originalDst }: Packet): string | undefined {
    const { ip, port } = originalDst ?? dst;
    const known = this.#byDestination;
    const service = known.get(`${ip}:${port}`) ?? known.get(`:${port}`) ?? known.get(`${origin} ${ip}`);
    if (!generatorAddress.test(src.ip)) return service;
    const target = service ?? this.generators.get(origin) ?? ip;
    this.generators.set(origin, target);
    return target;
  }

  #remember(destination: string): void {
    const oldest = this.#remembered.add(destination);
    if (oldest === undefined) return;
    const service = this.#services.get(this.#byDestination.get(oldest) ?? '');
    if (service?.destinations.includes(oldest) !== true) this.#byDestination.delete(oldest);
  }
}

function destinationsOf({ spec, status }: Service): string[] {
  const balancers = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? []);
  const own = (spec.clusterIPs ?? [spec.clusterIP ?? '']).filter((ip) => ip !== '' && ip !== 'None');
  const ips = [...own, ...(spec.externalIPs ?? []), ...balancers];
  const ports = (spec.ports ?? []).flatMap(({ port, nodePort }) => [
    ...ips.map((ip) => `${ip}:${port}`),
    ...(nodePort === undefined ? [] : [`:${nodePort}`]),
  ]);
  return [...balancers, ...ports];
}
