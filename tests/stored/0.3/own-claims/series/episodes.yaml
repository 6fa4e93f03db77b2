about: Claims of our own.
episodes:
  S1.E01: {topic: Replication}
