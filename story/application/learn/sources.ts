/** What an application is learnt from, as plain data. `check/sources/` reads it from files. */

import type { FilePosition, Manifest } from '../../../cluster/manifests/manifests.ts';
import { isJsonObject } from '../../../protocol/json-object.ts';
import type { AppWorkload, ServiceCall } from '../application.ts';
import type { KnownFacts } from '../file/known-facts.ts';

/** All that is read about an application. */
export interface ApplicationSources {
  /** Objects that an API server accepts. */
  readonly manifests: readonly SourceManifest[];
  /** Objects of kinds that are not played. Routes among them still show where visitors enter. */
  readonly unplayed?: readonly Pick<SourceManifest, 'object' | 'position'>[];
  readonly compose?: readonly ComposeService[];
  readonly telemetry?: readonly MeasuredCall[];
  /** The Services that visitors reach, as `NAME` or `NAME:PORT`. They replace those that are found. */
  readonly entry?: readonly string[] | undefined;
  /** What the team's file says. */
  readonly known?: KnownFacts | undefined;
}

/** A manifest, with what is known about it besides its object. */
export interface SourceManifest extends Omit<Manifest, 'locate'> {
  readonly locate?: Manifest['locate'];
  /** The objects that it stands for, if it is played as another kind. */
  readonly written?: Pick<AppWorkload, 'object' | 'templateObject'>;
  /** Whether it comes from a dump of a cluster. */
  readonly isDumped?: boolean;
  /** Whether it stands in for an object that pods need and the files lack. */
  readonly isStandIn?: boolean;
  /** How long its containers took to start in a real cluster, by their names. */
  readonly starts?: ReadonlyMap<string, StartTime>;
}

/** A measured launch time, and a measured start time or a limit for it. */
export type StartTime = Pick<AppWorkload, 'launchMs' | 'startupMs' | 'startupMsMax'>;

/** A service of a Compose file. */
export interface ComposeService {
  /** Its name, and the other host names that it has. */
  readonly names: readonly string[];
  readonly image: string | undefined;
  /** The services of `depends_on` and `links`. */
  readonly dependencies: readonly string[];
  /** Those of them with `required: false`. */
  readonly optional: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly position: FilePosition;
}

/** A name in telemetry: that of a workload, a Service or a traced service. */
export interface MeasuredName {
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** The calls between two names that telemetry shows. */
export interface MeasuredCall {
  readonly from: MeasuredName;
  readonly to: MeasuredName;
  /** `database`: `to` may be the name of a database. `messaging`: `to` gets messages of `from` through a broker. */
  readonly connection?: 'database' | 'messaging' | undefined;
  readonly protocol?: ServiceCall['protocol'] | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  /** `Istio`, `Jaeger`. */
  readonly format: string;
  readonly file: string;
}

/** Returns an object without its `null`s, which an API server treats as absent fields. */
export function withoutNullFields<T>(value: T): T {
  if (Array.isArray(value)) return value.map(withoutNullFields) as T;
  if (!isJsonObject(value)) return value;
  const fields = Object.entries(value).filter(([, inner]) => inner !== null);
  return Object.fromEntries(fields.map(([name, inner]) => [name, withoutNullFields(inner)])) as T;
}
