/** How a component connects to the API servers: it keeps one HTTP/2 connection for all its requests and watches. */

import { choice } from '../../protocol/flags.ts';

/** The ms without a frame after which client-go sends a ping (`readIdleTimeoutSeconds` in apimachinery's util/net/http.go). */
export const readIdleTimeoutMs = 30_000;
/** The ms that it waits for the answer before it closes the connection (`pingTimeoutSeconds` there). */
export const pingTimeoutMs = 15_000;
/** As client-go's reflector: a watch lasts between this long and twice as long. */
export const minWatchSeconds = 300;

/**
 * The setting of kube-controller-manager and kube-scheduler that stands for the `server` of their kubeconfig. kubeadm
 * writes the local API server there (cmd/kubeadm/app/phases/kubeconfig/kubeconfig.go).
 */
export const connectionFlags = {
  'api-server': choice(
    ['local', 'balancer'],
    'local',
    'The server in its kubeconfig: the API server on its own machine, as kubeadm sets it up, or the load balancer.',
  ),
};
