/** Lets the lifetimes of a story's certificates count from its start, however long the cluster has run before. */

import {
  type CertificateEnds,
  type CertificateName,
  firstLifetime,
} from '../../../cluster/certificates/certificates.ts';
import type { Engine } from '../../../engine/engine.ts';

/** Replaces these certificates on all machines that a host knows, also in the processes that have read them. */
export function reissueCertificates(engine: Engine, ends: CertificateEnds): void {
  const nowMs = engine.now();
  for (const name of Object.keys(ends) as CertificateName[]) {
    // Open connections are judged by the time at which they were opened.
    const { notBeforeMs } = firstLifetime(name, engine.epochMs, ends);
    const lifetime = { ...firstLifetime(name, nowMs, ends), notBeforeMs };
    for (const machine of engine.machines()) engine.setCertificate(machine.name, name, lifetime, true);
  }
}
