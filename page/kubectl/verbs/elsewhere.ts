/** Verbs that make no sense in a page, with the words for it. */

import { CommandError } from '../../../protocol/kubernetes/kubectl/kubectl-errors.ts';
import type { Verb } from '../verb.ts';

function elsewhereVerb(name: string, summary: string, advice: string): Verb {
  const run = async () => {
    throw new CommandError(`kubectl ${name} does not work in this page: ${advice}`);
  };
  return { name, summary, run, completes: 'none' };
}

export const elsewhereVerbs: readonly Verb[] = [
  elsewhereVerb(
    'proxy',
    'Not in this page: run a proxy to the Kubernetes API server.',
    'no other program can reach the cluster. kubectl get --raw PATH asks its API.',
  ),
  elsewhereVerb(
    'port-forward',
    'Not in this page: forward one or more local ports to a pod.',
    'a page has no ports. kubectl exec POD -- curl localhost:PORT asks a pod from inside.',
  ),
  elsewhereVerb(
    'cp',
    'Not in this page: copy files and directories to and from containers.',
    "it has no files of your computer. kubectl exec POD -- cat FILE shows a container's file.",
  ),
  elsewhereVerb(
    'plugin',
    'Not in this page: provides utilities for interacting with plugins.',
    'plugins are programs on your computer.',
  ),
  elsewhereVerb(
    'kustomize',
    'Not in this page: build a kustomization target from a directory or URL.',
    'use kubectl apply -f with the rendered manifests.',
  ),
  elsewhereVerb(
    'debug',
    'Not in this page: create debugging sessions for troubleshooting workloads and nodes.',
    'kubectl exec -it POD -- sh opens a shell in a container.',
  ),
];
