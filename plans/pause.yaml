# Only pauses, including of a majority. A paused leader does not know that it was replaced. When it resumes, it answers
# the requests that are still in its sockets.
version: 1
name: pause
time_limit: 60s
load: {concurrency: 20, rate: 500}
client: {operation_timeout: 1s, attempt_timeout: 400ms}
faults:
  random:
    kinds: [pause]
    targets: [leader, leader, follower, minority, majority, one]
    gap: [500ms, 1500ms]
    duration: [1s, 4s]
expect: {operations: 2000}
