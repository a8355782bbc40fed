/** What a run does not simulate: the names of its assumptions, and how an actor reports one while it runs. */

/** The names by which stories accept assumptions, the most consequential first. `docs/reference/assumptions.md` explains each. */
export const assumptionNames = [
  'programs',
  'traffic',
  'hollow-nodes',
  'kinds',
  'left-out',
  'compose',
  'addons',
  'settings',
  'unused-images',
  'calls',
  'sidecars',
  'classes',
  'annotations',
  'commands',
  'image-files',
  'probes',
  'ports',
  'pages',
  'memory',
  'computing',
  'api-connections',
  'grpc',
  'protocols',
  'proxies',
  'webhooks',
  'roles',
  'disks',
  'autoscaler',
  'dns',
  'outside-servers',
  'uncalled-services',
  'labels',
  'fields',
  'tasks',
  'unknown-images',
  'catalogue-images',
  'go',
  'node',
  'linux',
  'fast-forward',
] as const;

export type AssumptionName = (typeof assumptionNames)[number];

/** One thing that is not simulated. Those with the same name make up an assumption. */
export interface Omission {
  readonly name: AssumptionName;
  /** What it is about, as a story can accept it: the key of an annotation, an image, `Rollout/shop`. */
  readonly subject: string;
  /** The object that has it: `Ingress/shop`. */
  readonly owner?: string;
  /** A sentence about it, where its name has no wording of its own. */
  readonly text?: string;
  /** What code may act on. `crash`: a limit of Troupe has ended a program that might have gone on. */
  readonly code?: 'crash';
  /** Set if it is no reason to doubt a run that passes. */
  readonly isMinor?: true;
  /** Set for a field that most runs leave out in this way. */
  readonly isUsual?: true;
}

/** The evidence of an omission. */
export interface OmissionFound {
  readonly type: 'omission.found';
  readonly omission: Omission;
}

/** Reports an omission that only shows while an actor runs. It changes nothing in the run. */
export function reportOmission(self: { report(evidence: OmissionFound): void }, omission: Omission): void {
  self.report({ type: 'omission.found', omission });
}
