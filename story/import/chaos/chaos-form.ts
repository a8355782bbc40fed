/** The form of the objects of Chaos Mesh and Litmus: the types of all fields that are read. */

import { anyMap, anyValue, fieldsOf, listOf, mapOf, number, text } from '../record-form.ts';

const podSelector = {
  mode: text,
  value: text,
  selector: fieldsOf({
    namespaces: listOf(text),
    nodes: listOf(text),
    nodeSelectors: mapOf(text),
    pods: mapOf(listOf(text)),
    labelSelectors: mapOf(text),
    expressionSelectors: listOf(fieldsOf({ key: text, operator: text, values: listOf(text) }, 'key', 'operator')),
    podPhaseSelectors: listOf(text),
  }),
};

/** An experiment of Chaos Mesh. */
export const experimentForm = fieldsOf({
  ...podSelector,
  action: text,
  duration: text,
  containerNames: listOf(text),
  gracePeriod: number,
  direction: text,
  externalTargets: listOf(text),
  device: text,
  targetDevice: text,
  loss: fieldsOf({ loss: text, correlation: text }, 'loss'),
  duplicate: fieldsOf({ duplicate: text, correlation: text }, 'duplicate'),
  corrupt: fieldsOf({ corrupt: text, correlation: text }, 'corrupt'),
  bandwidth: fieldsOf({ rate: text }, 'rate'),
  rate: fieldsOf({ rate: text }, 'rate'),
  stressors: fieldsOf({ memory: fieldsOf({ workers: number, size: text, time: text }), cpu: anyMap }),
  stressngStressors: text,
  errno: number,
  percent: number,
  timeOffset: text,
  clockIds: listOf(text),
});

/** The pods at the other end of a network experiment. For other kinds, `target` is a text. */
export const targetForm = fieldsOf(podSelector);

/** The part of the delay that network experiments have; for disks, it is a text. */
export const delayForm = fieldsOf(
  {
    latency: text,
    jitter: text,
    correlation: text,
    reorder: fieldsOf({ reorder: text, gap: number, correlation: text }, 'reorder'),
  },
  'latency',
);

/** A schedule of experiments. */
export const scheduleForm = fieldsOf({ schedule: text, type: text, concurrencyPolicy: text });

/** A workflow. */
export const workflowForm = fieldsOf({
  entry: text,
  templates: listOf(
    fieldsOf({ name: text, templateType: text, deadline: text, children: listOf(text), schedule: scheduleForm }),
  ),
});

/** Settings of Litmus: environment variables. */
const variables = listOf(fieldsOf({ name: text, value: anyValue }, 'name'));

/** What a ChaosEngine of Litmus has. */
export const engineForm = fieldsOf({
  appinfo: fieldsOf({ appns: text, applabel: text, appkind: text }),
  selectors: fieldsOf({
    workloads: listOf(fieldsOf({ kind: text, namespace: text, names: text, labels: text }, 'kind')),
    pods: listOf(fieldsOf({ namespace: text, names: text }, 'names')),
  }),
  annotationCheck: anyValue,
  engineState: text,
  experiments: listOf(
    fieldsOf(
      { name: text, spec: fieldsOf({ components: fieldsOf({ env: variables }), probe: listOf(anyValue) }) },
      'name',
    ),
  ),
});

/** What a ChaosExperiment of Litmus has: the defaults of its settings. */
export const litmusExperimentForm = fieldsOf({ definition: fieldsOf({ env: variables }) });

const argoStep = fieldsOf({ name: text, template: text, dependencies: listOf(text), depends: text }, 'name');
const argoSpec = {
  entrypoint: text,
  templates: listOf(
    fieldsOf(
      {
        name: text,
        steps: listOf(listOf(argoStep)),
        dag: fieldsOf({ tasks: listOf(argoStep) }),
        inputs: fieldsOf({ artifacts: listOf(fieldsOf({ raw: fieldsOf({ data: text }) })) }),
        suspend: anyMap,
      },
      'name',
    ),
  ),
  arguments: fieldsOf({ parameters: listOf(fieldsOf({ name: text, value: anyValue }, 'name')) }),
};

/** A workflow of Argo. */
export const argoForm = fieldsOf({ ...argoSpec, workflowSpec: fieldsOf(argoSpec) });
