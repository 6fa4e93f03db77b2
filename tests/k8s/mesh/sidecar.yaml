# A patch for the Deployment front. All of its TCP then goes through proxy.py, as a mesh's injector would arrange it.
spec:
  template:
    spec:
      volumes: [{name: mesh, configMap: {name: mesh}}]
      initContainers:
        - name: redirect
          image: k8s-lab.local/ordeal:test
          command: [iptables-restore, /mesh/rules]
          securityContext: {runAsUser: 0, capabilities: {add: [NET_ADMIN, NET_RAW]}}
          volumeMounts: [{name: mesh, mountPath: /mesh}]
        - name: proxy
          image: k8s-lab.local/python:1
          restartPolicy: Always
          command: [python3, /mesh/proxy.py]
          securityContext: {runAsUser: 1337}
          volumeMounts: [{name: mesh, mountPath: /mesh}]
      containers:
        - name: front
          livenessProbe: null
