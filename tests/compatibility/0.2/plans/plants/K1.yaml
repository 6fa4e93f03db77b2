# Brings out K1: a transaction that is refused keeps what it did before the step that was not ok.
#
# A transfer first gives to one account and then takes from the other, which refuses when there is too little. With the bug the
# gift stays, and the accounts hold more than they ever got. No fault is needed: the seventh transfer or so is refused.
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
