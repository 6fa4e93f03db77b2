replicas: 2
preStop: 4              # seconds. With 0, the Service still sends requests to a pod that has stopped listening.
onTerm: drain           # exit: ends at once. That is correct only behind a preStop that outlasts the requests.
work: 0.3               # seconds that a request takes
warmUp: 0               # seconds after a start in which requests get 503
readinessPath: /ready   # /live lies during the warm-up
livenessPath: /live     # /ready also asks the back end
livenessPeriod: 10
backend: false          # a second component that each request asks
backendHost: back       # back-headless with resolveOnce is a bug
resolveOnce: false
leak: 0                 # KiB that each failed call to the back end keeps
minAvailable: 1         # the number of replicas blocks each drain
placement: spread       # together: all replicas on one machine
servicePort: 8080
targetPort: 8080        # any other port is closed
version: 1
migration: "true"       # what the hook of an upgrade runs
migrationRetries: 0
calls: ""               # "ADDRESS PORT", to which each new pod and the hook connect
