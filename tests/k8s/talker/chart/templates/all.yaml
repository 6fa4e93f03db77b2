# Logs its secrets without their names, and what becomes of two lookups.
apiVersion: v1
kind: Secret
metadata: {name: talker}
stringData:
  LICENCE: {{ .Values.licence }}
  FRESH: {{ randAlpha 8 }}-0815-quince
---
apiVersion: v1
kind: Service
metadata: {name: talker}
spec: {ports: [{port: 8080}], selector: {app: talker}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: talker}
spec:
  selector: {matchLabels: {app: talker}}
  template:
    metadata: {labels: {app: talker}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: talker
          image: k8s-lab.local/python:1
          envFrom: [{secretRef: {name: talker}}]
          env: [{name: DB_PASSWORD, value: inline-0815-quince}]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          command:
            - python3
            - -uc
            - |
              import http.server, os, socket, socketserver
              print("got", *map(os.environ.get, ["LICENCE", "FRESH", "DB_PASSWORD"]))
              print("inside", socket.gethostbyname("talker"))
              server = open("/etc/resolv.conf").read().split("nameserver")[1].split()[0]
              try:
                  socket.socket(type=socket.SOCK_DGRAM).sendto(bytes(12) + b"\3pay\4test\0\0\1\0\1", (server, 53))
              except PermissionError:
                  print("outside refused")
              notes = []
              class Handler(http.server.BaseHTTPRequestHandler):
                  def do_GET(self):
                      notes.append(self.path)
                      self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + " ".join(notes).encode())
              socketserver.TCPServer(("", 8080), Handler).serve_forever()
