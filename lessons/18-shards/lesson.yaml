version: 1
title: "Lab: shards that move"
optional: true
steps:
  - title: Give a shard away
    points: 2
    script:
      - name: A node without shards
        nodes: [n2]
        peers: [n1, n3]
        do:
          - send: {src: c1, dest: n2, type: read, key: 5}
            reply: {type: error, code: 11}
            else: A node must refuse the keys of a shard that it does not own.
          - {expect: {type: want, dest: n1, shard: 1}, else: A node that refuses a key must ask all other nodes for its shard.}
          - {expect: {type: want, dest: n3, shard: 1}, else: A node that refuses a key must ask all other nodes for its shard.}
      - name: The reply does not come
        peers: [n2, n3]
        do:
          - &write
            send: &even {src: c1, dest: n1, type: write, key: 4, value: $seed}
            reply: {type: write_ok}
            else: An owner must serve its shard.
          - &want {send: {src: n2, dest: n1, type: want, shard: 0}}
          - &gives
            expect: &first {type: install, dest: n2, shard: 0, epoch: 1, values: {"4": $seed}}
            else: An owner must answer a want with an install that has the next epoch and the shard's values.
          - &refuses
            send: {<<: *even, value: 1}
            reply: {type: error, code: 11}
            else: A node must stop serving a shard as soon as it sends it. The new owner would lack this write.
          - {<<: *write, send: {<<: *even, key: 5}, else: The other shard stays with its owner.}
          - never: {type: install, dest: n3}
            else: A shard that is on its way to one node must not go to another.
          - send: {src: n3, dest: n1, type: want, shard: 0}
          - &repeats
            expect: *first
            count: 6
            else: A node must repeat an install until it gets a reply.
          - {<<: *refuses, else: A node must not take a shard back. Perhaps only the reply was lost.}
    hints:
      - The install has arrived, and its reply has not. Who owns the shard?
      - Keep the values, the epoch and the new owner until the reply comes, and send them on a timer.

  - title: Take a shard in
    points: 2
    script:
      - name: An install comes twice
        peers: [n2, n3]
        do:
          - [*write, *want, *gives]
          - &returns
            send: &back {src: n2, dest: n1, type: install, shard: 0, epoch: 2, values: {"2": 9}}
            reply: {type: install_ok}
            else: A node must reply to every install.
          - &read
            send: &get {src: c1, dest: n1, type: read, key: 2}
            reply: {type: read_ok, value: 9}
            else: A new owner must serve the values of the install.
          - [{<<: *write, send: {<<: *even, key: 2}}, *returns]
          - {<<: *read, reply: {value: $seed}, else: A repeated install must not undo a later write.}
          - &onward {send: {src: n3, dest: n1, type: want, shard: 0}}
          - {<<: *gives, expect: &third {type: install, dest: n3, shard: 0, epoch: 3}}
          - answer: {type: install}
            with: {type: install_ok}
          - [{wait: 1s}, *returns]
          - {<<: *refuses, else: An old install must not bring back a shard that has moved on.}
      - name: A reply comes late
        peers: [n2, n3]
        do:
          - [*write, *want, {<<: *gives, expect: {<<: *first, msg_id: $old}}, *returns, *onward, {<<: *gives, expect: *third}]
          - send: {src: n2, dest: n1, type: install_ok, in_reply_to: $old}
          - {<<: *repeats, expect: *third, count: 3, else: The reply to an earlier install says nothing about this one.}
    hints:
      - How can a node tell an old install from a new one, once it has given the shard away again?
      - Keep each shard's latest epoch for ever. When a reply comes, compare it with the epoch of that request.

  - title: Crash during a move
    points: 2
    script:
      - name: The old owner restarts
        peers: [n2, n3]
        do:
          - [*write, &restart {restart: [n1]}, *want]
          - {<<: *gives, else: "After a restart, an owner must still have its shard and each acknowledged write."}
          - *restart
          - {<<: *repeats, count: 2, else: "After a restart, a node must go on repeating its install."}
          - {<<: *refuses, else: A node must remember that it has given a shard away.}
      - name: The new owner restarts
        peers: [n2, n3]
        do:
          - [*write, *want, *gives, *returns, *restart]
          - {<<: *read, else: "A shard must be on disk before the reply to its install, since the sender then forgets it."}
    hints:
      - Which messages promise something? What must be on disk before each of them leaves?
      - Store a shard's epoch, owner and values in one write. Sync before the install, its reply, and a reply to a client.

  - title: Stay linearizable while shards move
    points: 4
    needs_previous: true
    search: {plan: search.yaml, varied_steps: 30000, real_time: faults.yaml}
    hints:
      - A crash can come between any two writes. Is the shard then in exactly one place?
