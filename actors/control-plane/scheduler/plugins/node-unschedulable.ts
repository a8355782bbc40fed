/** The plugin that refuses cordoned nodes. */

import { toleratesTaint } from '../../../../protocol/kubernetes/selectors/tolerations.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import type { FilterRefusal, Plugin } from '../plugin.ts';

const name = 'NodeUnschedulable';
const refusal: FilterRefusal = { plugin: name, reasons: ['node(s) were unschedulable'], isResolvable: false };
const cordon = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

/** The NodeUnschedulable plugin. */
export const nodeUnschedulable: Plugin = {
  name,
  weight: 0,
  filter({ pod, cache }) {
    if (cache.traits.cordons === 0) return undefined;
    if (toleratesCordon(pod)) return undefined;
    return ({ isCordoned }) => (isCordoned ? refusal : undefined);
  },
  isHelpedBy({ pod }, event) {
    if (event.about === 'target pod')
      return toleratesCordon(pod) && !(event.old !== undefined && toleratesCordon(event.old));
    if (event.about !== 'node' || event.now === undefined || event.now.spec?.unschedulable) return false;
    return event.old === undefined || event.old.spec?.unschedulable === true;
  },
};

function toleratesCordon({ spec }: Pod): boolean {
  return (spec.tolerations ?? []).some((toleration) => toleratesTaint(toleration, cordon));
}
