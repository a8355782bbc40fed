# kubectl apply -k deploy/kubernetes
# kubectl -n troupe create secret generic troupe-nats \
#   --from-literal=NATS_USER=troupe --from-literal=NATS_PASSWORD="$(openssl rand -hex 16)"
# kubectl -n troupe create secret generic troupe-nats-routes --from-literal=password="$(openssl rand -hex 16)"
# kubectl -n troupe rollout status statefulset troupe-control
#
# To use your own NATS servers, remove nats.yaml, and set their URLs and user in troupe.yaml and the secret.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: troupe
resources:
  - namespace.yaml
  - nats.yaml
  - troupe.yaml
images:
  # Change newName to where your cluster pulls the image from:
  # troupe generate image --tag NAME:0.9.0 && docker push NAME:0.9.0
  - name: troupe
    newName: troupe
    newTag: 0.9.0
