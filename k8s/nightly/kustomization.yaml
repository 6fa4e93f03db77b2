# A campaign every night against pods that already run. ../README.md says what to adapt.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [rights.yaml, cronjob.yaml]
configMapGenerator:
  - {name: ordeal-nightly, files: [system.yaml, plan.yaml]}
