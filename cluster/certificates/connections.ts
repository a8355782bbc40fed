/** Who shows which certificate to whom. */

import type { UserInfo } from '../../protocol/messages/api.ts';
import type { CertificateName } from './certificates.ts';

/** The certificates of a connection. */
export interface Trust {
  /** The client's; without one it has a token. */
  readonly client?: CertificateName;
  /** The server's; without one the client checks none. */
  readonly server?: CertificateName;
  /** Each command of the client opens a connection of its own. */
  readonly isShort?: true;
  /** etcd refuses the connection of a client, all others each of its requests. */
  readonly refuses: 'connections' | 'requests';
}

/** The client certificates of the components that have one for the API servers. All others have tokens. */
const apiClients: Readonly<Partial<Record<string, CertificateName>>> = {
  'controller-manager': 'controller-manager.conf',
  scheduler: 'scheduler.conf',
  kubelet: 'kubelet',
  admin: 'admin.conf',
};

/**
 * Returns the certificates of the connection from one component to another; undefined for one without. A gateway and its
 * API server are one program.
 */
export function trustBetween(client: string, server: string): Trust | undefined {
  switch (server) {
    case 'apiserver': {
      if (client === 'gateway' || client === 'apiserver' || client === '') return undefined;
      const certificate = apiClients[client];
      return {
        ...(certificate && { client: certificate }),
        ...(client === 'admin' && { isShort: true }),
        server: 'apiserver',
        refuses: 'requests',
      };
    }
    case 'etcd':
      if (client === 'apiserver')
        return { client: 'apiserver-etcd-client', server: 'etcd-server', refuses: 'connections' };
      return client === 'etcd' ? { client: 'etcd-peer', server: 'etcd-peer', refuses: 'connections' } : undefined;
    // API servers do not check the certificates of kubelets: kubeadm sets no --kubelet-certificate-authority.
    case 'kubelet':
      return client === 'gateway' ? { client: 'apiserver-kubelet-client', refuses: 'requests' } : undefined;
    case 'metrics-server':
      return client === 'gateway' ? { client: 'front-proxy-client', refuses: 'requests' } : undefined;
    case 'cloud':
      if (client !== 'controller-manager') return undefined;
      return { client: 'cloud.conf', refuses: 'connections', isShort: true };
    default:
      return undefined;
  }
}

/** Returns the certificates of a client outside the cluster, whose request a gateway passes on. */
export function trustOfOutsider({ name }: UserInfo): Trust {
  const client = name === 'kubernetes-admin' && ({ client: 'admin.conf' } as const);
  return { ...client, server: 'apiserver', isShort: true, refuses: 'requests' };
}

/** Matches the component of a process. */
const processForm = /^[^.]+\.(?:master\.([^.]+)|node\.[^.]+\.([^.]+)|client\.([^.]+)|host\.[^.]+\.([^.]+))/;

/** Returns the component of a process, such as `kubelet`; `pod` for all containers, and an empty text for one that is none. */
export function componentOf(process: string): string {
  const [, replicated, ofNode, client, ofHost] = processForm.exec(process) ?? [];
  return replicated ?? ofNode ?? client ?? ofHost ?? '';
}
