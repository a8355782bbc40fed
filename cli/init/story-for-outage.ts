/** `troupe init outage`: the story of a team's own outage, to complete. */

import type { OutageFacts } from './outage-questions.ts';
import { type OutageTrigger, outageTriggers, type TriggerSubject } from './outage-triggers.ts';
import { nameOf, selectorOf, urlOf, type VisitedService, yamlText } from './visited-services.ts';

/** The minutes before the trigger. */
const minutesBefore = 5;
/** The minutes after the cause is gone. */
const minutesAfter = 10;
/** A run with more requests takes longer than a few seconds. */
const requestsMax = 30_000;

/** Writes the story. The paths of the facts are as seen from it. */
export function storyForOutage(facts: OutageFacts, visited: VisitedService): string {
  const { nodes, beganAt, resolvedAt, manifests = '', change = '' } = facts;
  const trigger: OutageTrigger = outageTriggers[facts.trigger];
  const subject: TriggerSubject = {
    workload: nameOf(visited.workload),
    pods: selectorOf(visited.service),
    manifests: yamlText(manifests),
    change: yamlText(change),
  };
  const minutes = (resolvedAt - beganAt) / 60_000;
  const endMinutes = minutesBefore + minutes + minutesAfter;
  const perMinute = Math.min(600, Math.floor(requestsMax / endMinutes));
  const begin = [trigger.begin(subject), ...(trigger.mend === undefined ? [`for: ${minutes}m`] : [])];
  const mend = trigger.mend === undefined ? [] : [trigger.mend(subject)];
  return `# The story of an outage. Fill in the parts marked "To do" until it fails as your cluster did.
# For finished ones, see docs/examples/outages.md in Troupe; for all fields, docs/reference/stories.md.

name: ${trigger.title}
outage:
  by: our team
  date: ${new Date(beganAt).toISOString().slice(0, 10)}
about: >-
  To do: say what started it, what followed, and what it teaches.

# To do: write what would have prevented it. Then "troupe run" says what the outage costs with and without it.
# A path names a field of this story or of a manifest, or a flag: kubelet.max-pods.
# variants:
#   fixed:
#     about: What is different.
#     set: { ${trigger.fix(subject)} }

# The clocks of the cluster show the times of the outage. The run begins ${minutesBefore} minutes before it.
date: ${new Date(beganAt - minutesBefore * 60_000).toISOString().replace('.000', '')}

cluster:
  nodes: ${nodes}${facts.trigger === 'zone' ? '\n  zones: [a, b, c]' : ''}
  # To do: describe your programs where it matters: startup time, memory and dependencies (docs/reference/images.md).
  # images:
  #   - { image: registry.example/shop, workload: { startupMs: 30000, dependencies: [{ target: "db:5432" }] } }

manifests: ${subject.manifests}

traffic:
  - { name: requests, to: "${urlOf(visited.service)}", rate: ${perMinute}/m }

story:
  - when: { ready: all }
    within: ${minutesBefore}m
  - at: ${minutesBefore}m
    say: At ${clockOf(beganAt)} ${trigger.title}.
    ${begin.join('\n    ')}
  # To do: add what people did meanwhile, such as "scale", "patch", "delete" or "drain", each with its "at".
  - at: ${minutesBefore + minutes}m
    show: [nodes, pods]
  - ${[`say: At ${clockOf(resolvedAt)} the cause is gone.`, ...mend].join('\n    ')}

end: ${endMinutes}m

expect:
  - traffic: { of: requests, success: ">= 99.9%" }
    say: clients notice nothing
  - ready: all
`;
}

function clockOf(at: number): string {
  return new Date(at).toISOString().slice(11, 16);
}
