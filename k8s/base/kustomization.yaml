# One campaign: a Job, and the StatefulSet that it scales up, tests, and scales down again. See docs/guides/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [nodes.yaml, rights.yaml, controller.yaml]
labels:
  - pairs: {app.kubernetes.io/name: ordeal}
    includeSelectors: true
