version: 1
name: sign-up
workload: {name: races}
races: {only: ["sign-up *"]}
expect: {recovery: 3s}
