/** Whether an object leaves the cluster when it leaves the files. */

import { listIn } from '../../cluster/manifests/helm-release.ts';
import { type Deployer, kubectlDeployer, settingsFor } from '../setup/deployer.ts';
import { isHook } from '../sources/deployed-objects.ts';
import type { ChangedTarget } from './changed-target.ts';
import type { RenderedObject } from './object-diff.ts';
import { referenceTo } from './object-index.ts';

/** How an object is deleted. With a question, it is not certain that this happens. */
export interface Pruning {
  /** A sentence. */
  readonly explanation: string;
  readonly question?: string | undefined;
}

/** Returns how an object that the files no longer have is deleted, or the reason for which it stays. */
export function pruningOf(one: RenderedObject, target: ChangedTarget): Pruning | { readonly stays: string } {
  const deployer = deployerOf(one, target);
  const { tool } = deployer;
  const stays = reasonToStay(one, deployer);
  if (stays !== undefined) return { stays };
  const taker = target.others.find(({ added }) => added.find(referenceTo(one)));
  if (taker !== undefined && tool === 'kubectl apply') return { stays: `it moves to ${taker.name}` };
  if (taker !== undefined)
    return {
      explanation: `It moves to ${taker.name}, and ${tool} may prune it before that target has taken it over.`,
      question: `Is pruning off until ${taker.name} has it?`,
    };
  if (target.to === undefined)
    return {
      explanation: `The change removes all of ${target.input.name}.`,
      question: `Is ${target.input.name} uninstalled when it leaves the repository?`,
    };
  if (tool === 'kubectl apply')
    return {
      explanation: 'The files do not say how they are deployed. kubectl apply alone would leave it in the cluster.',
      question: 'Does your pipeline delete what the files no longer have?',
    };
  if (!deployer.prunes)
    return {
      explanation: 'Argo CD does not prune here automatically, but the application is out of sync until it is deleted.',
      question: 'Will anybody sync with pruning?',
    };
  return { explanation: `${tool} deletes what the files no longer have.` };
}

/** Helm does not deploy the files beside its chart. */
function deployerOf({ position }: RenderedObject, { from, to, input }: ChangedTarget): Deployer {
  const { deployer = kubectlDeployer } = to ?? from ?? {};
  const isOfChart = input.base?.release?.charts.includes(position.file);
  return deployer.tool === 'Helm' && !isOfChart ? kubectlDeployer : deployer;
}

function reasonToStay({ object, template }: RenderedObject, deployer: Deployer): string | undefined {
  const { tool } = deployer;
  if (tool === 'kubectl apply') return undefined;
  if (tool === 'Flux') return settingsFor(deployer, object).prunes ? undefined : 'Flux does not prune it';
  if (isHook(object)) return `${tool} does not prune hooks`;
  if (tool === 'Argo CD')
    return listIn(object, 'argocd.argoproj.io/sync-options').includes('prune=false') ? 'it has Prune=false' : undefined;
  if (listIn(object, 'helm.sh/resource-policy').includes('keep')) return 'its resource policy tells Helm to keep it';
  const steps = template?.split('/') ?? [];
  return steps.includes('crds') && !steps.includes('templates') ? 'Helm never deletes what is in crds/' : undefined;
}
