# The rights that `--backend kubernetes` needs in the namespace of the pods under test:
#   kubectl --namespace NAME apply -f role.yaml
#   kubectl --namespace NAME create rolebinding faultrig --role faultrig --user USER
# A user who may create privileged pods controls the Kubernetes nodes, so grant this only in test clusters.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: faultrig
rules:
  - {apiGroups: [''], resources: [pods], verbs: [get, list, watch, create, delete]}
  - {apiGroups: [''], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [''], resources: [pods/eviction], verbs: [create]}  # for evict-pod
  - {apiGroups: [''], resources: [pods/log], verbs: [get]}  # optional: tells who leads when the run begins
  - {apiGroups: [apps], resources: [statefulsets], verbs: [list]}
