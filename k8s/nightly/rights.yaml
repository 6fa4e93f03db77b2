apiVersion: v1
kind: ServiceAccount
metadata: {name: ordeal-nightly}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ordeal-nightly}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get, list, watch, delete]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [pods/ephemeralcontainers], verbs: [patch]}
  - {apiGroups: [""], resources: [events], verbs: [list, create]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
  # The label that forbids attaching may be on any of these. Add the custom resource that owns your pods.
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets, deployments, replicasets], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ordeal-nightly}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ordeal-nightly}
subjects: [{kind: ServiceAccount, name: ordeal-nightly}]
