/** What leads a program outside the cluster to the API server, with the rights of an administrator. */

import type { Message } from '../../../protocol/message.ts';
import type { RequestSucceeded } from '../../../protocol/messages/api.ts';
import { accountFolder } from '../../../protocol/messages/tokens.ts';
import type { ConfigMap, Service } from '../../../protocol/objects.ts';
import { signSimulated } from '../../../protocol/rest/authentication/jwt.ts';
import type { StoredObjects } from '../../../story/invariants/cluster/stored-objects.ts';
import { TrialError } from '../trial-error.ts';

/** Sends a request to the API server, and returns its reply. */
export type AskServer = (type: string, body: object) => Message;

/** The address of the Service `kubernetes`, a kubeconfig, and the variables and files that a pod has. */
export interface ApiAccess {
  readonly host: string;
  readonly env: Readonly<Record<string, string>>;
  readonly files: Readonly<Record<string, string>>;
}

/** Objects in kube-system are not compared. */
const namespace = 'kube-system';
const name = 'controller-under-test';
const kubeconfigPath = '/etc/troupe/kubeconfig';
const tokenSeconds = 365 * 86_400;

/** Creates the controller's account. @throws TrialError */
export function createAccess(ask: AskServer, objects: StoredObjects): ApiAccess {
  const token = createToken(ask);
  const host = objects.of<Service>('services').get('default/kubernetes')?.spec?.clusterIP ?? '';
  const authority = objects.of<ConfigMap>('configmaps').get('default/kube-root-ca.crt')?.data?.['ca.crt'] ?? '';
  const caPath = `${accountFolder}/ca.crt`;
  const tokenFile = `${accountFolder}/token`;
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name, cluster: { server: `https://${host}:443`, 'certificate-authority': caPath } }],
    users: [{ name, user: { token } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace: 'default' } }],
    'current-context': name,
  };
  return {
    host,
    env: { KUBECONFIG: kubeconfigPath, KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: '443' },
    files: {
      [kubeconfigPath]: JSON.stringify(kubeconfig),
      [caPath]: authority,
      [tokenFile]: token,
      [`${accountFolder}/namespace`]: 'default',
    },
  };
}

function createToken(ask: AskServer): string {
  const create = (target: object, apiVersion: string, kind: string, fields: object = {}) => {
    const reply = ask('object.create', { ...target, object: { apiVersion, kind, metadata: { name }, ...fields } });
    if (reply.type !== 'request.succeeded') throw new TrialError(`the ${kind} ${name} could not be created`);
    return (reply as RequestSucceeded).body;
  };
  const apiGroup = 'rbac.authorization.k8s.io';
  const accounts = { resource: 'serviceaccounts', namespace };
  create(accounts, 'v1', 'ServiceAccount');
  create({ resource: `clusterrolebindings.${apiGroup}` }, `${apiGroup}/v1`, 'ClusterRoleBinding', {
    roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', namespace, name }],
  });
  const request = { spec: { expirationSeconds: tokenSeconds } };
  const { claims = {} } = create(
    { ...accounts, name, subresource: 'token' },
    'authentication.k8s.io/v1',
    'TokenRequest',
    request,
  );
  return signSimulated(claims);
}
