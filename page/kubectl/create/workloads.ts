/** `kubectl create deployment`, `job` and `cronjob`. */

import { listFlag, numberFlag, required, textFlag } from '../../../protocol/kubernetes/kubectl/flags.ts';
import { CommandError, throwErrors } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { JsonFields } from '../../../protocol/kubernetes/kubectl/requests.ts';
import type { Invocation } from '../invocation.ts';
import { selectObjects } from '../resources/select-objects.ts';
import { creationVerb } from './creation.ts';

const emptyMetadata = { creationTimestamp: null };

/** Returns what stands after `--`. */
function commandOf({ args }: Invocation): { readonly command?: readonly string[] } {
  return args.length > 1 ? { command: args.slice(1) } : {};
}

/** Names a container after its image: `nginx` for `docker.io/library/nginx:1.27`. */
function containerName(image: string, now: number): string {
  const name = image.slice(image.lastIndexOf('/') + 1).split(/[:@]/)[0]!;
  if (!/[_.]/.test(name)) return name;
  // kubectl draws five letters; here the time does, so that a run can be repeated.
  return `${name.replaceAll(/[_.]/g, '-')}-${(now % 60_466_176).toString(36).padStart(5, '0')}`;
}

const deployment = creationVerb({
  name: 'deployment',
  aliases: ['deploy'],
  summary: 'Create a deployment with the specified name.',
  usage: 'NAME --image=image -- [COMMAND] [args...]',
  flags: { image: required(listFlag()), port: numberFlag(-1), replicas: numberFlag(1, 'r') },
  failure: 'failed to create deployment: ',
  make(call, name) {
    const { image, port, replicas } = call.flags;
    if (image.length > 1 && call.args.length > 1)
      throw new CommandError('cannot specify multiple --image options and command');
    const labels = { app: name };
    const containers = image.map((one, i) => ({
      ...commandOf(call),
      image: one,
      name: containerName(one, call.now()),
      ...(i === 0 && port >= 0 && { ports: [{ containerPort: port }] }),
      resources: {},
    }));
    return {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { labels },
      spec: {
        replicas,
        selector: { matchLabels: labels },
        strategy: {},
        template: { metadata: { ...emptyMetadata, labels }, spec: { containers } },
      },
      status: {},
    };
  },
});

const job = creationVerb({
  name: 'job',
  summary: 'Create a job with the specified name.',
  usage: 'NAME --image=image [--from=cronjob/name] -- [COMMAND] [args...]',
  flags: { from: textFlag(), image: textFlag() },
  failure: 'failed to create job: ',
  async make(call, name) {
    const { from, image } = call.flags;
    if ((from === '') === (image === '')) throw new CommandError('either --image or --from must be specified');
    if (from !== '' && call.args.length > 1) throw new CommandError('cannot specify --from and command');
    const base = { apiVersion: 'batch/v1', kind: 'Job', status: {} };
    if (from !== '') return { ...base, ...(await fromCronJob(call, from)) };
    const containers = [{ ...commandOf(call), image, name, resources: {} }];
    return {
      ...base,
      metadata: {},
      spec: { template: { metadata: emptyMetadata, spec: { containers, restartPolicy: 'Never' } } },
    };
  },
});

async function fromCronJob(call: Invocation, from: string): Promise<JsonFields> {
  const { objects, errors } = await selectObjects(call, { args: [from] });
  throwErrors(errors);
  const [found] = objects;
  if (found?.mapping.kind !== 'CronJob') throw new CommandError('from must be an existing cronjob');
  const { metadata, spec } = found.object;
  const template = spec.jobTemplate;
  const owner = { apiVersion: 'batch/v1', controller: true, kind: 'CronJob', name: metadata.name, uid: metadata.uid };
  return {
    metadata: {
      annotations: { 'cronjob.kubernetes.io/instantiate': 'manual', ...template.metadata?.annotations },
      ...(template.metadata?.labels && { labels: template.metadata.labels }),
      ownerReferences: [owner],
    },
    spec: template.spec,
  };
}

const cronjob = creationVerb({
  name: 'cronjob',
  aliases: ['cj'],
  summary: 'Create a cron job with the specified name.',
  usage: "NAME --image=image --schedule='0/5 * * * ?' -- [COMMAND] [args...]",
  flags: { image: required(textFlag()), restart: textFlag(), schedule: required(textFlag()) },
  failure: 'failed to create cronjob: ',
  make(call, name) {
    const { image, restart, schedule } = call.flags;
    const containers = [{ ...commandOf(call), image, name, resources: {} }];
    const template = { metadata: emptyMetadata, spec: { containers, restartPolicy: restart || 'OnFailure' } };
    return {
      apiVersion: 'batch/v1',
      kind: 'CronJob',
      metadata: {},
      spec: { jobTemplate: { metadata: { ...emptyMetadata, name }, spec: { template } }, schedule },
      status: {},
    };
  },
});

export const workloadCreations = [deployment, job, cronjob];
