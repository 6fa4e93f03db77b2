# Every setting of tendermint. The data directory cannot be created, so a node that accepts them all reports that and exits.
id: n1
cluster: kept
data: /dev/null/kept
listen: 127.0.0.1:8000
peer-listen: 127.0.0.1:8001
peer:
  - n1=127.0.0.1:8001/127.0.0.1:8000
protocol: tendermint
round-timeout: 200ms
signing-key: a2tra2tra2tra2tra2tra2tra2tra2tra2tra2tra2s=
public-key: [n1=gyClGXfYw4yopJJ8Zw31gh5El2GUXhXp77JqFQnSMOo=]
