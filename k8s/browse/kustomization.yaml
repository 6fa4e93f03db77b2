# Serves the store when the Job has ended: kubectl port-forward ordeal-browse 8080
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [pod.yaml]
