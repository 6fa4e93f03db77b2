version: 1
name: top-up
workload: {name: races}
races: {only: ["top-up *"]}
expect: {recovery: 3s}
