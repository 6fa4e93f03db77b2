# An application. docs/guides/your-application.md explains this file.
version: 1
name: "kiosk"
compose: "../compose.yaml"
entry: ["web"]  # the components that take requests

# Without a client, Ordeal sends GET requests, and checks availability and recovery.
options: {port: 8080, path: "/live", status: 200-399}

# To check that nothing is lost, adapt client.py, and remove the # from these lines:
# client: [python3, client.py, "{{port}}"]
# workloads: {set: set-full}
