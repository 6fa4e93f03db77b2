version: 1
name: every-race-key
system: {folder: ../shop}
workload: {name: races}
races: {only: ["sign-up *", "close *"], skip: ["* lose-reply *"]}
