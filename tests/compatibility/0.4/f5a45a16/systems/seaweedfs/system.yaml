# SeaweedFS, with a master, a volume server and a filer on each node. Each file has two copies, and uploads ask for fsync.
# The masters hand out file ids. Each filer has its own store, and copies the others' changes in the background.
# So a kill can fail the set: see findings/seaweedfs-diverged-filers.
version: 1
name: seaweedfs
options:
  hashicorp_raft: ["false", "true"]
  sequencer: [snowflake, raft]  # SeaweedFS's own default is raft. See findings/seaweedfs-repeated-id.
lists: {masters: {each: "{{host}}:9333", between: ","}}
needs: {weed: micromamba install -c conda-forge seaweedfs, python3: apt-get install python3}
start_timeout: 120s
node:
  before_first_start: [{run: [mkdir, -p, "{{data}}/master", "{{data}}/volume", "{{data}}/filer"]}]
  # Not `weed server`: in 4.18 its calls to the same port of another node reach its own node.
  processes:
    master: [weed, -logtostderr, master, "-mdir={{data}}/master", "-ip={{host}}", "-peers={{masters}}", -telemetry=false,
             -defaultReplication=001, -electionTimeout=2s, "-raftHashicorp={{hashicorp_raft}}", -volumeSizeLimitMB=64]
    volume: [weed, -logtostderr, volume, "-dir={{data}}/volume", "-ip={{host}}", "-master={{masters}}", -preStopSeconds=0]
    filer: [weed, -logtostderr, filer, "-defaultStoreDir={{data}}/filer", "-ip={{host}}", "-master={{masters}}"]
  environment: {WEED_MASTER_SEQUENCER_TYPE: "{{sequencer}}"}
  restart: {filer: [255]}  # A new filer exits if the peer that it copies from is not listening yet.
  version: [weed, version]
client: [python3, client.py]
ready_check: true
workloads: {unique-ids: unique-ids, set: set-full}
