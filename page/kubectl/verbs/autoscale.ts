/** `kubectl autoscale`: makes a HorizontalPodAutoscaler for a workload. */

import { booleanFlag, numberFlag, required, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { apiVersionOf } from '../../../protocol/kubernetes/resources.ts';
import { longNameOf } from '../api/discovery.ts';
import { createAndPrint } from '../create/creation.ts';
import { fileFlags } from '../resources/resource-flags.ts';
import { selectObjects } from '../resources/select-objects.ts';
import { writeFlags } from '../resources/write-objects.ts';
import { defineVerb } from '../verb.ts';

const scalable = ['Deployment', 'ReplicaSet', 'ReplicationController', 'StatefulSet'];

export const autoscale = defineVerb({
  name: 'autoscale',
  summary: 'Auto-scale a deployment, replica set, stateful set, or replication controller.',
  usage: '(-f FILENAME | TYPE NAME | TYPE/NAME) [--min=MINPODS] --max=MAXPODS [--cpu-percent=CPU]',
  examples: ['kubectl autoscale deployment web --min=2 --max=10 --cpu-percent=80'],
  flags: {
    ...writeFlags,
    ...fileFlags,
    'cpu-percent': numberFlag(-1),
    max: required(numberFlag(-1)),
    min: numberFlag(-1),
    name: textFlag(),
    'save-config': booleanFlag(),
  },
  async run(call) {
    const { 'cpu-percent': percent, max, min, name } = call.flags;
    if (max < 1) throw new CommandError(`--max=MAXPODS is required and must be at least 1, max: ${max}`);
    if (max < min)
      throw new CommandError(`--max=MAXPODS must be larger or equal to --min=MINPODS, max: ${max}, min: ${min}`);
    const { objects, errors } = await selectObjects(call);
    const act = async (one: (typeof objects)[number]) => {
      const { mapping } = one;
      if (!scalable.includes(mapping.kind)) {
        throw new CommandError(
          `cannot autoscale a ${mapping.kind}: could not find scale subresource for ${longNameOf(mapping)} in discovery information`,
        );
      }
      const autoscaler = {
        apiVersion: 'autoscaling/v1',
        kind: 'HorizontalPodAutoscaler',
        metadata: { creationTimestamp: null, name: name || one.name },
        spec: {
          maxReplicas: max,
          ...(min > 0 && { minReplicas: min }),
          scaleTargetRef: { apiVersion: apiVersionOf(mapping), kind: mapping.kind, name: one.name },
          ...(percent >= 0 && { targetCPUUtilizationPercentage: percent }),
        },
        status: { currentReplicas: 0, desiredReplicas: 0 },
      };
      await createAndPrint(call, autoscaler, { done: 'autoscaled', manager: 'kubectl-autoscale' });
    };
    await call.forEach(objects, act, errors);
  },
});
