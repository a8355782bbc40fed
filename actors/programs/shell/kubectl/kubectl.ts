/** `kubectl` in a pod, with the verbs that Jobs and init containers use. It acts as the pod's service account. */

import { CommandError, formatError } from '../../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import { noteNotRun, type ShellProgram } from '../command-run.ts';
import { writeOutput } from '../standard-streams.ts';
import { PodCall, UnsimulatedUse } from './pod-call.ts';
import { readingVerbs } from './reading-verbs.ts';
import { writingVerbs } from './writing-verbs.ts';

const verbs = new Map(Object.entries({ ...readingVerbs, ...writingVerbs }));

/** The words of the command lines that run until they are stopped. */
const endless = /^(proxy|port-forward|-w|--watch|--follow)$/;

export const kubectl: ShellProgram = (run, args) => {
  let name = '';
  try {
    const call = new PodCall(run, args);
    const length = /^(rollout|auth)$/.test(call.args[0] ?? '') ? 2 : 1;
    name = call.args.slice(0, length).join(' ');
    call.args = call.args.slice(length);
    const verb = verbs.get(name);
    if (verb === undefined) throw new UnsimulatedUse('');
    if (run.proc.variables.get('KUBECONFIG')) throw new UnsimulatedUse('with KUBECONFIG');
    if (call.flags.raw && name !== 'get') throw new UnsimulatedUse('--raw');
    verb(call);
    run.status = 0;
  } catch (error) {
    const flag =
      error instanceof CommandError
        ? /^unknown (?:flag: |shorthand flag: .* in )(\S+)/.exec(error.message)?.[1]
        : undefined;
    if (error instanceof UnsimulatedUse || flag !== undefined) {
      const what = ['kubectl', name, flag ?? (error as Error).message].filter((word) => word).join(' ');
      noteNotRun(run, what, 'succeeds');
      writeOutput(run, `Troupe does not simulate ${what} in a pod\n`, 'stderr');
      if (args.some((arg) => endless.test(arg))) run.proc.wait = { for: 'ever' };
      run.status = 0;
    } else if (error instanceof CommandError) {
      writeOutput(run, formatError(error), 'stderr');
      run.status = error.exitCode;
    } else throw error;
  }
};
