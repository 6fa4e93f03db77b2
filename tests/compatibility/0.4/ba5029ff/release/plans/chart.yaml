version: 1
system: ..
time_limit: 30s
faults:
  events:
    - {at: 5s, for: 1s, fault: upgrade, chart: next, values: [next.yaml], set: {image.tag: "2.0"}}
expect: {lossless: false}
