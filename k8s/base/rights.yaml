apiVersion: v1
kind: ServiceAccount
metadata: {name: ordeal}
---
# The controller can create only Events, and change only its own Secret and the size of its own StatefulSet.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ordeal}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods/log], verbs: [get]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
  - {apiGroups: [""], resources: [secrets], resourceNames: [ordeal], verbs: [patch]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [ordeal], verbs: [get]}
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [ordeal], verbs: [patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ordeal}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ordeal}
subjects: [{kind: ServiceAccount, name: ordeal}]
