/** The certificates by which the components of a cluster trust each other, as kubeadm makes them. */

import type { CertificateLifetime } from '../../engine/core/machines.ts';

/** A certificate: who uses it, and who has signed it. */
interface Certificate {
  readonly says: string;
  /** The component that shows it. That of the kubelet is on its node, all others are on the machines of the control plane. */
  readonly of: string;
  readonly isAuthority?: true;
  /** The authority that has signed it. */
  readonly by?: 'ca' | 'etcd-ca' | 'front-proxy-ca';
  /** The component reads it only when it starts, since its kubeconfig contains it. Others notice a new file. */
  readonly isReadOnce?: true;
}

const names = [
  'ca',
  'etcd-ca',
  'front-proxy-ca',
  'apiserver',
  'apiserver-kubelet-client',
  'apiserver-etcd-client',
  'front-proxy-client',
  'etcd-server',
  'etcd-peer',
  'controller-manager.conf',
  'scheduler.conf',
  'admin.conf',
  'cloud.conf',
  'kubelet',
] as const;
export type CertificateName = (typeof names)[number];

/** All certificates that matter in a cluster, by the names of `kubeadm certs check-expiration`. */
export const certificates: Readonly<Record<CertificateName, Certificate>> = {
  ca: { says: 'The cluster CA.', of: '', isAuthority: true },
  'etcd-ca': { says: 'The etcd CA.', of: '', isAuthority: true },
  'front-proxy-ca': { says: 'The front-proxy CA.', of: '', isAuthority: true },
  apiserver: { says: 'The serving certificate of the API servers.', of: 'apiserver', by: 'ca' },
  'apiserver-kubelet-client': {
    says: 'API servers present it to kubelets, for logs and exec.',
    of: 'apiserver',
    by: 'ca',
  },
  'apiserver-etcd-client': { says: 'API servers present it to etcd.', of: 'apiserver', by: 'etcd-ca' },
  'front-proxy-client': {
    says: 'API servers present it to extension API servers, such as metrics-server.',
    of: 'apiserver',
    by: 'front-proxy-ca',
  },
  'etcd-server': { says: 'etcd presents it to API servers.', of: 'etcd', by: 'etcd-ca' },
  'etcd-peer': { says: 'etcd members present it to each other.', of: 'etcd', by: 'etcd-ca' },
  'controller-manager.conf': {
    says: 'The controller manager presents it to API servers.',
    of: 'controller-manager',
    by: 'ca',
    isReadOnce: true,
  },
  'scheduler.conf': { says: 'The scheduler presents it to API servers.', of: 'scheduler', by: 'ca', isReadOnce: true },
  'admin.conf': { says: 'The administrator presents it to API servers, through kubectl.', of: 'admin', by: 'ca' },
  'cloud.conf': {
    says: 'The controller manager presents it to the cloud API, for load balancers. kubeadm does not manage it.',
    of: 'controller-manager',
    isReadOnce: true,
  },
  kubelet: { says: 'A kubelet presents it to API servers.', of: 'kubelet', by: 'ca' },
};

/** How long after the start of their machine certificates end, in ms. The others live as long as those of kubeadm. */
export type CertificateEnds = Readonly<Partial<Record<CertificateName, number>>>;

const dayMs = 24 * 3_600_000;
const yearMs = 365 * dayMs;
/** The certificates are a day old when a run begins, so that a clock may be hours behind, as in a cluster that is in use. */
const ageMs = dayMs;

/** Returns the lifetime of a certificate that a machine started with. */
export function firstLifetime(name: CertificateName, startMs: number, ends: CertificateEnds): CertificateLifetime {
  const notBeforeMs = startMs - ageMs;
  const endsAfterMs = ends[name];
  if (endsAfterMs !== undefined) return { notBeforeMs, notAfterMs: startMs + endsAfterMs };
  return { notBeforeMs, notAfterMs: notBeforeMs + yearsOf(name) * yearMs };
}

/** Returns the lifetime of a certificate that ends now. */
export function endedLifetime(name: CertificateName, nowMs: number): CertificateLifetime {
  return { notBeforeMs: nowMs - yearsOf(name) * yearMs, notAfterMs: nowMs };
}

/** Returns the lifetime of a certificate that is made now. */
export function newLifetime(name: CertificateName, nowMs: number): CertificateLifetime {
  // As kubeadm's CertificateBackdate, for clocks that are behind.
  return { notBeforeMs: nowMs - 5 * 60_000, notAfterMs: nowMs + yearsOf(name) * yearMs };
}

/** As kubeadm: ten years for an authority, one for all others. */
function yearsOf(name: CertificateName): number {
  return certificates[name].isAuthority ? 10 : 1;
}
