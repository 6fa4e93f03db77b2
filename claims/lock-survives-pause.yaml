version: 1
name: lock-survives-pause
claim:
  episodes: [S1.E12]
  topic: Clocks and locks
  question: Does a lock without fencing protect its data while its holder is paused?
  says: A distributed lock protects the data that it guards, even if its holder is paused.
  form: always
  stance: not-in-episode
  source: {heading: part 1}
  context: >-
    The episode lists pauses, delays and clock skew among the difficulties of distributed locks, and names the dispute
    about Redlock. It does not say what they do.
  theory: >-
    No lock service can stop a holder that does not know that its lock has expired. Without fencing, the late write
    destroys the other client's update, with Redlock and with Raft alike. With fencing, the storage refuses the late
    write.
  expect: refuted
  finding: >-
    A lock holder that was paused beyond its lock's expiry destroyed an update in {lost}, with Redlock and Raft. With
    fencing tokens it did in {raft} on Raft. Redlock has no tokens, but with those that Ordeal adds it did in
    {redlock}.
  piloted: true
setup: >-
  Two clients take turns: get the lock, read a value, write it back changed, release the lock. The lock expires after
  0.8 s, so that a dead client cannot keep it.

  One client is paused for 2 s just before it writes, as in a long garbage collection. Its lock expires, and the other
  client updates the value. Then the first client wakes up, still believes that it holds the lock, and sends its write.
  If that write is accepted, it erases the other client's work. This is a lost update.

  A fencing token is a number that grows each time the lock is granted. With fencing, each write carries its token, and
  the storage refuses a token that is older than the newest that it has seen. If the paused client got token 33, the
  other client has since written with 34, so the late write is refused.

  Two lock services are tested, each with and without fencing. With Redlock, a client holds the lock once a majority of
  five independent servers has granted it. With the Raft lock, three servers agree on the holder by the Raft consensus
  protocol.
plan: locks/pause
factors:
  lock:
    Redlock: {}
    Raft lock: {protocol: raft, nodes: 3}
checks:
  - {id: lost, measure: invalid, checker: lock-harm, most: 0, label: a lost update}
controls:
  - {id: redlock, measure: invalid, checker: lock-harm, most: 0, in: all, with: {lock.fencing: majority},
     label: a lost update on Redlock with fencing tokens}
  - {id: raft, measure: invalid, checker: lock-harm, most: 0, in: all, with: {protocol: raft, nodes: 3, lock.fencing: majority},
     label: a lost update on the Raft lock with fencing tokens}
  - {measure: invalid, checker: lock-harm, most: 0, with: {lock.ttl: 10s},
     label: a lost update when the lock outlasts the pause}
rival:
  with: {faults.events.0.for: 400ms}
  expect: supported
  finding: >-
    A pause of half the lock's 0.8 s destroyed an update in {lost}.
