/** A small installation of ingress-nginx. */

/** Returns the objects with which the Service `ingress` passes all requests to a port of another Service. */
export function ingressTo(service: string, port: number): object[] {
  const named = (apiVersion: string, kind: string, fields: object) => ({
    apiVersion,
    kind,
    metadata: { name: 'ingress', labels: { app: 'ingress' } },
    ...fields,
  });
  const backend = { service: { name: service, port: { number: port } } };
  const image = 'registry.k8s.io/ingress-nginx/controller:v1.12.0';
  const containers = [{ name: 'main', image, args: ['/nginx-ingress-controller'], ports: [{ containerPort: 80 }] }];
  return [
    named('rbac.authorization.k8s.io/v1', 'ClusterRoleBinding', {
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
      subjects: [{ kind: 'ServiceAccount', name: 'default', namespace: 'default' }],
    }),
    named('networking.k8s.io/v1', 'IngressClass', { spec: { controller: 'k8s.io/ingress-nginx' } }),
    named('networking.k8s.io/v1', 'Ingress', {
      spec: { ingressClassName: 'ingress', rules: [{ http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }] },
    }),
    named('v1', 'Service', { spec: { selector: { app: 'ingress' }, ports: [{ port: 80 }] } }),
    named('v1', 'Pod', { spec: { containers } }),
  ];
}
