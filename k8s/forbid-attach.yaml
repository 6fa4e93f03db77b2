# Makes the API server enforce the label ordeal.attach on namespaces and pods.
# A cluster administrator applies it once. It needs Kubernetes 1.30 or later.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: ordeal-forbid-attach}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods/ephemeralcontainers]}
  variables:
    - name: forbidden
      expression: >-
        (has(namespaceObject.metadata.labels) && 'ordeal.attach' in namespaceObject.metadata.labels &&
         namespaceObject.metadata.labels['ordeal.attach'] != 'allowed') ||
        (has(object.metadata.labels) && 'ordeal.attach' in object.metadata.labels &&
         object.metadata.labels['ordeal.attach'] != 'allowed')
    # Agents of earlier runs stay listed in the pod. They must not keep out `kubectl debug`.
    - name: addsAgent
      expression: >-
        has(object.spec.ephemeralContainers) && object.spec.ephemeralContainers.exists(added,
          added.name.startsWith('ordeal-') &&
          !(has(oldObject.spec.ephemeralContainers) && oldObject.spec.ephemeralContainers.exists(old, old.name == added.name)))
  validations:
    - expression: "!(variables.forbidden && variables.addsAgent)"
      message: attaching is forbidden by the label ordeal.attach
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: ordeal-forbid-attach}
spec:
  policyName: ordeal-forbid-attach
  validationActions: [Deny]
