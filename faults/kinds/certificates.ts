/** The end of certificates, and their renewal. */

import {
  type CertificateName,
  certificates,
  endedLifetime,
  newLifetime,
} from '../../cluster/certificates/certificates.ts';
import { componentOf } from '../../cluster/certificates/connections.ts';
import { controlPlaneMachine } from '../../cluster/cluster-part.ts';
import { activeFaultOn, type FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { FaultError } from '../fault-error.ts';
import { type FaultTarget, isPlace } from '../fault-target.ts';
import { matchMachines, matchProcesses } from '../match-targets.ts';

const certificate = {
  format: 'certificate',
  says: 'The certificate, by its kubeadm name; by default all of the machine or component, except CAs.',
} as const;

export const certificateFaults = {
  expire: defineFault({
    says: 'Expires certificates now. Open connections stay up, and new ones fail.',
    aim: 'machines and processes',
    parameters: { certificate },
    examples: ['expire master.scheduler.0', 'expire master-0 --certificate apiserver', 'expire node-3'],
    apply(context, target, { certificate }) {
      const { engine } = context;
      return forEachCertificate(context, target, certificate, (machine, name) =>
        engine.setCertificate(machine, name, endedLifetime(name, engine.now()), true),
      );
    },
    describe: ({ certificate = 'certificates' }, target) => `expire ${certificate} of ${target}`,
    heading: ({ certificate = 'certificates' }) => `expire ${certificate} of`,
    endedBy: 'nothing',
    needsRepair: true,
    impact: 'actors',
  }),

  renew: defineFault({
    says: 'Renews certificates, like `kubeadm certs renew`. The controller manager and the scheduler use theirs after a restart.',
    aim: 'machines and processes',
    parameters: { certificate },
    examples: ['renew master-0', 'renew master-0 --certificate apiserver', 'renew node-3'],
    apply(context, target, { certificate }) {
      const { engine } = context;
      return forEachCertificate(context, target, certificate, (machine, name) =>
        engine.setCertificate(machine, name, newLifetime(name, engine.now())),
      );
    },
    describe: ({ certificate = 'certificates' }, target) => `renew ${certificate} of ${target}`,
    heading: ({ certificate = 'certificates' }) => `renew ${certificate} of`,
    endedBy: 'nothing',
    isRepair: true,
    impact: 'actors',
  }),
};

/** Changes the chosen certificates of a target. The result names them. @throws FaultError if it has none */
function forEachCertificate(
  context: FaultContext,
  target: FaultTarget,
  chosen: string | undefined,
  change: (machine: string, name: CertificateName) => void,
) {
  const machines = matchMachines(context, target);
  const components = isPlace(target) ? undefined : matchProcesses(context, target, { evenDown: true }).map(componentOf);
  const names = (Object.keys(certificates) as CertificateName[]).filter((name) => {
    const { of, isAuthority } = certificates[name];
    if (chosen !== undefined) return name === chosen;
    return !isAuthority && (components === undefined || components.includes(of));
  });
  const changed = machines.flatMap((machine) =>
    names.filter((name) => isOn(machine, name)).map((name) => ({ machine, name })),
  );
  if (machines.length > 0 && changed.length === 0) {
    const what = chosen === undefined ? 'has no certificates' : `has no certificate ${chosen}`;
    throw new FaultError(
      'fault.whom',
      `${machines.join(', ')} ${what}`,
      'name master-0 or another machine of the control plane',
    );
  }
  for (const { machine, name } of changed)
    change(certificates[name].isAuthority ? controlPlaneMachine(0) : machine, name);
  return activeFaultOn(changed.map(({ machine, name }) => `${name} of ${machine}`));
}

/** Returns whether a machine has a certificate: a node that of its kubelet, the control plane all others. */
function isOn(machine: string, name: CertificateName): boolean {
  return (certificates[name].of === 'kubelet') !== /^master-\d+$/.test(machine);
}
