/**
 * The signer of approved CertificateSigningRequests, as kube-controller-manager's
 * `certificatesigningrequest-signing-controller`.
 */

import { ownField } from '../../protocol/copy-object.ts';
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import type * as certificates from '../../protocol/api-types/certificates-v1.ts';
import type { ObjectChanged, ObjectReplace } from '../../protocol/messages/api.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Reflector } from '../cluster/reflector.ts';
import { type KeyedCertificate, signRequest } from './authority.ts';
import { parseCertificateRequest, signers } from './signers.ts';

type Request = Omit<certificates.CertificateSigningRequest, 'apiVersion' | 'kind' | 'metadata'> & KubernetesObject;

const resource = 'certificatesigningrequests.certificates.k8s.io';
/** `--cluster-signing-duration` */
const maxLifetimeMs = 365 * 24 * 3_600_000;
const minLifetimeMs = 600_000;
/**
 * Certificates are valid from a little before now. Those with a shorter lifetime than `shortLifetimeMs` keep all of it.
 */
const backdateMs = 5 * 60_000;
const shortLifetimeMs = 8 * 3_600_000;

/** Options of a `RequestSigner`. */
export interface SignerOptions {
  readonly client: Pick<ClusterClient, 'openStream' | 'request'>;
  /** The address of the API servers. */
  readonly apiserver: string;
  readonly authority: KeyedCertificate;
  /** Real time in ms since the Unix epoch: real clients check the certificates. */
  readonly nowMs: () => number;
}

/** Signs approved requests from `start` to `stop`. */
export class RequestSigner {
  readonly #options: SignerOptions;
  readonly #reflector: Reflector;

  constructor(options: SignerOptions) {
    this.#options = options;
    const { client, apiserver } = options;
    this.#reflector = new Reflector({
      client: client,
      apiserver,
      resource,
      handleEvent: (event) => this.#handleEvent(event),
    });
  }

  /** Starts to watch existing and new requests. */
  start(): void {
    this.#reflector.start();
  }

  /** Stops signing. */
  stop(): void {
    this.#reflector.stop();
  }

  async #handleEvent({ type, object }: ObjectChanged['body']): Promise<void> {
    if (type === 'DELETED') return;
    const status = await signedStatusOf(object as Request, this.#options.authority, this.#options.nowMs());
    if (status === undefined) return;
    const { client, apiserver } = this.#options;
    // If the request was changed meanwhile, the watch delivers it again.
    await client.request<ObjectReplace>(apiserver, 'object.replace', {
      resource,
      name: object.metadata.name,
      subresource: 'status',
      object: { ...object, status } as KubernetesObject,
    });
  }
}

/** Returns the new status of a request: its certificate, or why it failed; undefined if there is nothing to do. */
export async function signedStatusOf(
  request: Request,
  authority: KeyedCertificate,
  nowMs: number,
): Promise<Request['status']> {
  const { spec, status = {} } = request;
  const { conditions = [], certificate } = status;
  const hasCondition = (type: string) => conditions.some((one) => one.type === type && one.status === 'True');
  const problemOf = ownField(signers, spec.signerName);
  if (
    problemOf === undefined ||
    certificate ||
    !hasCondition('Approved') ||
    hasCondition('Denied') ||
    hasCondition('Failed')
  )
    return undefined;
  const failed = (message: string) => ({
    ...status,
    conditions: [...conditions, { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message }],
  });
  try {
    const pem = Buffer.from(spec.request, 'base64').toString('utf8');
    const parsed = new x509.Pkcs10CertificateRequest(x509.PemConverter.decodeFirst(pem));
    const usages = spec.usages ?? [];
    const problem = problemOf(parseCertificateRequest(parsed, usages));
    if (problem !== undefined) return failed(problem);
    const signed = await signRequest(authority, parsed, usages, lifetimeOf(spec.expirationSeconds, nowMs));
    return { ...status, certificate: Buffer.from(`${signed.trim()}\n`).toString('base64') };
  } catch (error) {
    return failed(error instanceof Error ? error.message : String(error));
  }
}

/** Limits the requested lifetime as `PermissiveSigningPolicy` does. */
function lifetimeOf(expirationSeconds: number | undefined, nowMs: number) {
  const requestedMs = expirationSeconds === undefined ? maxLifetimeMs : expirationSeconds * 1000;
  const ttlMs = Math.min(Math.max(requestedMs, minLifetimeMs), maxLifetimeMs);
  return {
    notBeforeMs: nowMs - backdateMs,
    notAfterMs: nowMs + (ttlMs < shortLifetimeMs ? ttlMs : ttlMs - backdateMs),
  };
}
