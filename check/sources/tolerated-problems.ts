/** Goes on without what an API server refuses, where that cannot change what a fault costs. */

import { dryRunEach } from '../../cluster/manifests/dry-run.ts';
import { valueAt, withoutField } from '../../cluster/manifests/field-path.ts';
import type { Manifest } from '../../cluster/manifests/object.ts';
import { describeProblem, type ManifestProblem } from '../../cluster/manifests/problem.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';

/** The kinds that decide whether visitors get an answer. A check needs no other object. */
export const decisiveKinds =
  /^(Deployment|StatefulSet|DaemonSet|ReplicaSet|ReplicationController|Pod|Rollout|Service|Ingress|HTTPRoute|HorizontalPodAutoscaler|ScaledObject|PodDisruptionBudget|PersistentVolumeClaim|Namespace|ConfigMap)$/;

/** The parts of an object that a check can do without, if a pipeline has not filled them in. */
const dispensable =
  /^.*?\b(?:(?:env|envFrom|imagePullSecrets|tolerations|tls|hostAliases|externalIPs|loadBalancerSourceRanges)\[\d+\]|annotations|nodeSelector|imagePullPolicy|priorityClassName|ingressClassName|storageClassName|loadBalancerIP)|^metadata\.labels/;

/** Each round can bring problems to light that the last one hid. */
const roundsMax = 5;

/** Returns manifests that an API server accepts, or the problems that remain. Adds a warning for each thing left out. */
export function withoutToleratedProblems<Read extends Manifest>(
  all: readonly Read[],
  gaps: PipelineGaps,
): { manifests: readonly Read[]; problems: ManifestProblem[] } {
  let manifests = all;
  for (let round = 1; ; round++) {
    const found = dryRunEach(manifests);
    let needsAnother = false;
    const problems: ManifestProblem[] = [];
    manifests = manifests.flatMap((manifest, i) => {
      const own = found[i] ?? [];
      const warn = (problem: ManifestProblem, outcome: string) => {
        gaps.warn(problem, problem.field, outcome);
        gaps.tolerated.set(
          `${manifest.object.metadata.name}.${problem.field.replace(/\[\d+\]/g, '')}`,
          describeProblem(problem),
        );
      };
      const fields = own.map((problem) => dispensableField(problem, manifest, gaps));
      const refusal = own[fields.indexOf(undefined)];
      // A template can have a route for some environments only.
      const isEmptyRoute = manifest.kind.kind === 'Ingress' && refusal?.what.includes('`rules` must be specified');
      if (refusal !== undefined && (isEmptyRoute || !decisiveKinds.test(manifest.kind.kind))) {
        warn(refusal, `${describeProblem(refusal)}. An API server refuses this object, and it was left out.`);
        needsAnother = true;
        return [];
      }
      let { object } = manifest;
      for (const [j, problem] of own.entries()) {
        const field = fields[j];
        if (field === undefined) problems.push(problem);
        else if (isUnknownField(problem))
          warn(problem, `${problem.object} has no field ${field}, so it has no effect there; ${problem.fix}.`);
        else warn(problem, `An API server refuses ${field} of ${problem.object} as it is written, so it was left out.`);
        needsAnother ||= field !== undefined;
        if (field !== undefined) object = withoutField(object, field, undefined);
      }
      return own.length === 0 ? manifest : { ...manifest, object: withoutHoles(object) };
    });
    if (!needsAnother || round === roundsMax) return { manifests, problems };
  }
}

const isUnknownField = ({ what }: ManifestProblem) => what.startsWith('strict decoding error: unknown field');

/** Returns the field without which a problem is gone; undefined if the problem is a real obstacle. */
function dispensableField(problem: ManifestProblem, { object }: Manifest, gaps: PipelineGaps): string | undefined {
  const { field, what } = problem;
  if (isUnknownField(problem)) return field;
  if (object.kind === 'Ingress' && /^spec\.(rules\[\d+\]\.host|tls\[\d+\].*)$/.test(field))
    return dispensable.exec(field)?.[0] ?? field;
  const value = valueAt(object, field) ?? '';
  const hasStandIn = gaps.placeholderIn(what) !== undefined;
  if (hasStandIn && what.startsWith('Unsupported value')) return field;
  const isOpen = hasStandIn || value === '' || what.includes('Invalid value: ""');
  const part = isOpen ? dispensable.exec(field)?.[0] : undefined;
  return part !== undefined && valueAt(object, part) !== undefined ? part : undefined;
}

function withoutHoles<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.filter((item) => item !== undefined).map(withoutHoles) as Value;
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, withoutHoles(inner)])) as Value;
}
