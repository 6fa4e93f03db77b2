# Reproduces K1: a refused transaction keeps the effects of its earlier steps.
#
# A transfer first credits one account and then debits the other, which fails if the balance is too low. With the bug
# the credit stays, so the total grows. No fault is needed, because about the seventh transfer is refused.
version: 1
name: K1
time_limit: 30s
workload:
  name: bank
  accounts: 8
  transfer_max: 50
load: {concurrency: 20, rate: 400}
plants: [K1]
expect: {operations: 500}
