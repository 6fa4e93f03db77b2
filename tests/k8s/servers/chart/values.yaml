server: nginx      # nginx, node or grpc (an HTTP front before a gRPC back end)
mode: good         # node: exit, no-handler. grpc: abrupt.
replicas: 2
preStop: sleep     # none, or broken: its program is not in the image. quit signals process 1.
mistake: none      # see templates/all.yaml
version: 1
