# Keeps its SQLite database in the pod, so a kill loses nothing, and a rollout loses all.
apiVersion: v1
kind: Service
metadata: {name: notes}
spec: {ports: [{port: 8080}], selector: {app: notes}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: notes}
spec:
  selector: {matchLabels: {app: notes}}
  template:
    metadata: {labels: {app: notes}}
    spec:
      terminationGracePeriodSeconds: 1
      volumes: [{name: data, emptyDir: {}}]
      containers:
        - name: notes
          image: k8s-lab.local/sqlite:1
          volumeMounts: [{name: data, mountPath: /data}]
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          command:
            - python3
            - -c
            - |
              import http.server, sqlite3
              db = sqlite3.connect("/data/notes.db", isolation_level=None)
              db.execute("create table if not exists notes (text)")
              class Handler(http.server.BaseHTTPRequestHandler):
                  def do_GET(self):
                      db.execute("insert into notes values (?)", [self.path])
                      self.send_response(200)
                      self.end_headers()
              http.server.HTTPServer(("", 8080), Handler).serve_forever()
