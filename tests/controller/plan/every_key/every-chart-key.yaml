version: 1
system: ../../../stored/0.4/ba5029ff/release
time_limit: 30s
faults:
  events:
    - {at: 5s, for: 1s, fault: upgrade, chart: next, values: [next.yaml], set: {image.tag: "2.0"}}
expect: {lossless: false}
