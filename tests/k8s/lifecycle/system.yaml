version: 1
name: lifecycle
chart:
  path: chart
  set: {preStop: "{{pre_stop}}", onTerm: "{{on_term}}", backend: "{{backend}}", backendHost: "{{backend_host}}",
        resolveOnce: "{{resolve_once}}", livenessPath: "{{liveness}}", livenessPeriod: "{{period}}", leak: "{{leak}}",
        warmUp: "{{warm_up}}", readinessPath: "{{readiness}}", minAvailable: "{{budget}}", placement: "{{placement}}",
        calls: "{{calls}}"}
entry: [web]
options: {port: 8080, path: /work, timeout: 5s, pre_stop: 4, on_term: [drain, exit], backend: ["false", "true"],
          backend_host: [back, back-headless], resolve_once: ["false", "true"], liveness: [/live, /ready], period: 10, leak: 0,
          warm_up: 0, readiness: [/ready, /live], budget: 1, placement: [spread, together], calls: ""}
