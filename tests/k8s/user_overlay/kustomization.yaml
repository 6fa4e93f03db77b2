# An overlay as a user writes it, beside a copy of k8s/. It finds objects and containers by name and by position.
namespace: team
resources: [../k8s/base, ../k8s/browse]
components: [../k8s/components/seven-nodes, ../k8s/components/multipaxos, ../k8s/components/storage-class]
images: [{name: ordeal, newName: example/ordeal, newTag: "1"}]
configMapGenerator: [{name: plan, literals: ["plan.yaml=version: 1"], options: {disableNameSuffixHash: true}}]
patches:
  - target: {kind: Job, name: ordeal}
    patch: |
      - {op: add, path: /spec/template/spec/volumes/-, value: {name: plan, configMap: {name: plan}}}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts/-, value: {name: plan, mountPath: /plan}}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --plan=/plan/plan.yaml}
  - target: {kind: StatefulSet, name: ordeal}
    patch: |
      - {op: replace, path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage, value: 10Gi}
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: ordeal}
      spec:
        template:
          spec:
            initContainers: [{name: agent, resources: {limits: {memory: 128Mi}}}]
            containers: [{name: node, resources: {limits: {memory: 1Gi}}}]
  - patch: |
      apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: ordeal-store}
      spec: {resources: {requests: {storage: 20Gi}}}
