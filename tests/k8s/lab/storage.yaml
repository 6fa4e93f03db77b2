apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: node-disk
  annotations: {storageclass.kubernetes.io/is-default-class: "true"}
provisioner: k8s-lab.local/provisioner
volumeBindingMode: WaitForFirstConsumer
