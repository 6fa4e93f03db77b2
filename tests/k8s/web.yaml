# A web server with a second container. The servers answer on ports 8080 and 8081.
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsUser: 1000, runAsNonRoot: true}
      containers:
        - {name: app, image: k8s-lab.local/pod:1, command: [httpd, -f, -p, "8080", -h, /etc]}
        - {name: side, image: k8s-lab.local/pod:1, command: [httpd, -f, -p, "8081", -h, /etc]}
