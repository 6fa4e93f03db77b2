# Found by seed 153609 of the swarm, and shrunk: a follower that had led has entries of its own behind the index of the snapshot that takes their
# place; what follows the snapshot continues their numbers; then the process is killed, and what it comes back with is compared with what it had.
version: 1
name: replaced-log
protocol: raft
nodes: 4
time_limit: 7247448721ns
seed: 1516
workload:
  name: script
  operations:
    - {at: 52710847ns, client: 4, f: write, key: "r2", value: "4-1"}
    - {at: 136555389ns, client: 4, f: read, key: "r1"}
    - {at: 158624651ns, client: 8, f: cas, key: "r5", value: ["0-1", "8-1"]}
    - {at: 259141462ns, client: 4, f: read, key: "r4"}
    - {at: 305141927ns, client: 8, f: write, key: "r3", value: "8-2"}
    - {at: 353944622ns, client: 4, f: write, key: "r1", value: "4-2"}
    - {at: 505413457ns, client: 8, f: write, key: "r3", value: "8-3"}
    - {at: 526755768ns, client: 4, f: read, key: "r2"}
    - {at: 704173091ns, client: 8, f: cas, key: "r5", value: ["2-3", "8-4"]}
    - {at: 737538330ns, client: 4, f: cas, key: "r5", value: ["2-3", "4-3"]}
    - {at: 758729003ns, client: 8, f: cas, key: "r2", value: ["1-2", "8-5"]}
    - {at: 760069464ns, client: 9, f: read, key: "r5"}
    - {at: 826298803ns, client: 4, f: write, key: "r3", value: "4-4"}
    - {at: 882045178ns, client: 8, f: cas, key: "r3", value: ["8-3", "8-6"]}
    - {at: 887928906ns, client: 9, f: write, key: "r4", value: "9-1"}
    - {at: 950246661ns, client: 4, f: cas, key: "r3", value: ["4-4", "4-5"]}
    - {at: 997996010ns, client: 8, f: write, key: "r2", value: "8-7"}
    - {at: 1148640133ns, client: 4, f: cas, key: "r2", value: ["5-3", "4-6"]}
    - {at: 1175727599ns, client: 8, f: write, key: "r5", value: "8-8"}
    - {at: 1176318241ns, client: 9, f: write, key: "r4", value: "9-3"}
    - {at: 1210133576ns, client: 4, f: write, key: "r1", value: "4-7"}
    - {at: 1280309934ns, client: 9, f: write, key: "r3", value: "9-4"}
    - {at: 1366462383ns, client: 4, f: write, key: "r4", value: "4-8"}
    - {at: 1579731381ns, client: 4, f: write, key: "r4", value: "4-9"}
    - {at: 1690961388ns, client: 8, f: cas, key: "r4", value: ["4-9", "8-10"]}
    - {at: 1742059734ns, client: 4, f: write, key: "r3", value: "4-10"}
    - {at: 1762843677ns, client: 9, f: read, key: "r1"}
    - {at: 1800175978ns, client: 8, f: read, key: "r1"}
    - {at: 1920068463ns, client: 4, f: write, key: "r3", value: "4-11"}
    - {at: 1941949719ns, client: 9, f: write, key: "r3", value: "9-6"}
    - {at: 2083693413ns, client: 8, f: cas, key: "r1", value: ["3-6", "8-11"]}
    - {at: 2164241403ns, client: 4, f: write, key: "r4", value: "4-12"}
    - {at: 2191559955ns, client: 9, f: write, key: "r4", value: "9-7"}
    - {at: 2253935716ns, client: 8, f: write, key: "r2", value: "8-12"}
    - {at: 2385739914ns, client: 4, f: read, key: "r5"}
    - {at: 2426595553ns, client: 8, f: cas, key: "r2", value: ["8-12", "8-13"]}
    - {at: 2514431596ns, client: 4, f: write, key: "r3", value: "4-13"}
    - {at: 2626444715ns, client: 8, f: write, key: "r4", value: "8-14"}
    - {at: 2688109846ns, client: 4, f: cas, key: "r1", value: ["5-7", "4-14"]}
    - {at: 2782152930ns, client: 8, f: write, key: "r5", value: "8-15"}
    - {at: 2821244402ns, client: 4, f: cas, key: "r2", value: ["8-13", "4-15"]}
    - {at: 2971749538ns, client: 9, f: cas, key: "r1", value: ["1-9", "9-11"]}
    - {at: 3115096125ns, client: 8, f: write, key: "r4", value: "8-17"}
    - {at: 3137850322ns, client: 4, f: read, key: "r3"}
    - {at: 3178751008ns, client: 9, f: write, key: "r1", value: "9-12"}
    - {at: 3293934598ns, client: 12, f: cas, key: "r4", value: ["6-11", "12-1"]}
    - {at: 3310537755ns, client: 14, f: read, key: "r3"}
    - {at: 3373427054ns, client: 16, f: write, key: "r1", value: "16-1"}
    - {at: 3376058688ns, client: 17, f: write, key: "r4", value: "17-1"}
    - {at: 3406340117ns, client: 18, f: cas, key: "r4", value: ["6-11", "18-1"]}
    - {at: 3414244213ns, client: 20, f: write, key: "r1", value: "20-1"}
    - {at: 3473368546ns, client: 22, f: write, key: "r5", value: "22-1"}
    - {at: 3481022389ns, client: 24, f: read, key: "r5"}
    - {at: 3484907964ns, client: 25, f: cas, key: "r2", value: ["2-12", "25-1"]}
    - {at: 3486540956ns, client: 26, f: read, key: "r2"}
    - {at: 3873923375ns, client: 20, f: write, key: "r2", value: "20-2"}
    - {at: 3874457705ns, client: 17, f: write, key: "r3", value: "17-2"}
    - {at: 3875509530ns, client: 24, f: cas, key: "r3", value: ["3-10", "24-1"]}
    - {at: 3876102216ns, client: 25, f: read, key: "r4"}
    - {at: 3894257127ns, client: 18, f: cas, key: "r1", value: ["16-1", "18-2"]}
    - {at: 3925379428ns, client: 13, f: read, key: "r2"}
    - {at: 3927136177ns, client: 12, f: write, key: "r3", value: "12-2"}
    - {at: 3949532293ns, client: 14, f: write, key: "r1", value: "14-1"}
    - {at: 3954318771ns, client: 20, f: read, key: "r1"}
    - {at: 3955863379ns, client: 24, f: cas, key: "r3", value: ["17-2", "24-2"]}
    - {at: 3955933431ns, client: 17, f: write, key: "r2", value: "17-3"}
    - {at: 3995801045ns, client: 25, f: write, key: "r2", value: "25-2"}
    - {at: 3996569895ns, client: 13, f: write, key: "r3", value: "13-1"}
    - {at: 3997124070ns, client: 12, f: read, key: "r4"}
    - {at: 4018960359ns, client: 4, f: read, key: "r5"}
    - {at: 4019729571ns, client: 22, f: read, key: "r4"}
    - {at: 4035110409ns, client: 14, f: cas, key: "r4", value: ["8-17", "14-2"]}
    - {at: 4050076489ns, client: 17, f: cas, key: "r1", value: ["9-12", "17-4"]}
    - {at: 4115889272ns, client: 18, f: read, key: "r4"}
    - {at: 4335544972ns, client: 20, f: write, key: "r2", value: "20-3"}
    - {at: 4345933807ns, client: 9, f: write, key: "r4", value: "9-13"}
    - {at: 4391167123ns, client: 13, f: read, key: "r5"}
    - {at: 4407649329ns, client: 25, f: write, key: "r5", value: "25-3"}
    - {at: 4423651767ns, client: 8, f: read, key: "r2"}
    - {at: 4444266112ns, client: 12, f: write, key: "r4", value: "12-3"}
    - {at: 4469592253ns, client: 26, f: cas, key: "r4", value: ["6-15", "26-1"]}
    - {at: 4508133055ns, client: 22, f: write, key: "r4", value: "22-2"}
    - {at: 4511849921ns, client: 4, f: cas, key: "r4", value: ["12-3", "4-17"]}
    - {at: 4519784392ns, client: 14, f: read, key: "r2"}
    - {at: 4526987035ns, client: 24, f: cas, key: "r3", value: ["3-11", "24-3"]}
    - {at: 4533038548ns, client: 16, f: write, key: "r2", value: "16-2"}
    - {at: 4578881097ns, client: 18, f: write, key: "r2", value: "18-4"}
    - {at: 4666898897ns, client: 17, f: write, key: "r3", value: "17-5"}
    - {at: 4792665866ns, client: 20, f: read, key: "r5"}
    - {at: 4828556065ns, client: 13, f: write, key: "r4", value: "13-2"}
    - {at: 4863092685ns, client: 25, f: write, key: "r5", value: "25-4"}
    - {at: 4971692780ns, client: 12, f: write, key: "r3", value: "12-4"}
    - {at: 4995053473ns, client: 26, f: cas, key: "r3", value: ["7-16", "26-2"]}
    - {at: 5006582527ns, client: 22, f: write, key: "r5", value: "22-3"}
    - {at: 5015012396ns, client: 14, f: cas, key: "r1", value: ["29-3", "14-3"]}
    - {at: 5140627453ns, client: 16, f: read, key: "r4"}
    - {at: 5142579822ns, client: 18, f: cas, key: "r4", value: ["13-2", "18-5"]}
    - {at: 5216983383ns, client: 4, f: read, key: "r5"}
    - {at: 5220525175ns, client: 17, f: write, key: "r2", value: "17-6"}
    - {at: 5334084488ns, client: 13, f: write, key: "r5", value: "13-3"}
    - {at: 5348044095ns, client: 25, f: write, key: "r1", value: "25-5"}
    - {at: 5375923375ns, client: 12, f: read, key: "r2"}
    - {at: 5401647416ns, client: 22, f: write, key: "r1", value: "22-4"}
    - {at: 5409373424ns, client: 26, f: cas, key: "r1", value: ["0-18", "26-3"]}
    - {at: 5429033517ns, client: 14, f: cas, key: "r4", value: ["18-5", "14-4"]}
    - {at: 5478496936ns, client: 24, f: write, key: "r5", value: "24-4"}
    - {at: 5545984799ns, client: 4, f: write, key: "r2", value: "4-18"}
    - {at: 5608220651ns, client: 17, f: write, key: "r2", value: "17-7"}
    - {at: 5823231785ns, client: 13, f: cas, key: "r1", value: ["21-5", "13-4"]}
    - {at: 5839242362ns, client: 9, f: cas, key: "r2", value: ["7-17", "9-16"]}
    - {at: 5865234706ns, client: 25, f: write, key: "r2", value: "25-6"}
    - {at: 5918024461ns, client: 12, f: cas, key: "r2", value: ["7-17", "12-5"]}
    - {at: 5919010736ns, client: 20, f: cas, key: "r5", value: ["6-16", "20-5"]}
    - {at: 5943530877ns, client: 22, f: cas, key: "r2", value: ["25-6", "22-5"]}
    - {at: 5967629900ns, client: 26, f: write, key: "r5", value: "26-4"}
    - {at: 5992052771ns, client: 14, f: write, key: "r5", value: "14-5"}
    - {at: 6097931135ns, client: 18, f: write, key: "r2", value: "18-6"}
    - {at: 6135391408ns, client: 4, f: write, key: "r2", value: "4-19"}
    - {at: 6170839157ns, client: 24, f: write, key: "r4", value: "24-5"}
    - {at: 6223344664ns, client: 16, f: read, key: "r5"}
    - {at: 6223460467ns, client: 17, f: write, key: "r5", value: "17-8"}
    - {at: 6421570423ns, client: 25, f: read, key: "r3"}
    - {at: 6465204111ns, client: 12, f: write, key: "r4", value: "12-6"}
    - {at: 6479016663ns, client: 13, f: write, key: "r3", value: "13-5"}
    - {at: 6481412697ns, client: 22, f: write, key: "r5", value: "22-6"}
    - {at: 6484179043ns, client: 26, f: cas, key: "r3", value: ["3-14", "26-5"]}
    - {at: 6496334958ns, client: 8, f: read, key: "r5"}
    - {at: 6515536725ns, client: 9, f: write, key: "r3", value: "9-17"}
    - {at: 6516077594ns, client: 14, f: write, key: "r4", value: "14-6"}
    - {at: 6764396190ns, client: 9, f: write, key: "r3", value: "9-18"}
    - {at: 6765330600ns, client: 13, f: cas, key: "r5", value: ["11-4", "13-6"]}
    - {at: 6792010929ns, client: 17, f: write, key: "r4", value: "17-9"}
    - {at: 6804030063ns, client: 24, f: read, key: "r4"}
    - {at: 6817461541ns, client: 12, f: write, key: "r5", value: "12-7"}
    - {at: 6818162358ns, client: 20, f: write, key: "r1", value: "20-7"}
    - {at: 6850318185ns, client: 18, f: read, key: "r1"}
    - {at: 6922047092ns, client: 9, f: read, key: "r3"}
    - {at: 7050778582ns, client: 16, f: read, key: "r3"}
    - {at: 7097045801ns, client: 14, f: write, key: "r1", value: "14-7"}
    - {at: 7102124456ns, client: 24, f: write, key: "r3", value: "24-6"}
load:
  mode: closed
  concurrency: 50
  rate: 62
client:
  operation_timeout: 1567ms
  attempt_timeout: 313400us
  retry: true
  sticky: true
faults:
  events:
    - {at: 1084ms, when: leader-stepped-down, count: 2, after: 77ms, for: 260ms, fault: power, target: "that-node"}
    - {at: 1756ms, when: log-cut, count: 1, after: 0s, for: 716ms, fault: kill, target: "that-node"}
    - {at: 2112ms, when: log-cut, count: 2, after: 38ms, for: 624ms, fault: kill, target: "that-node"}
    - {at: 3110ms, for: 555ms, fault: power, target: "majority"}
    - {at: 3461ms, when: leader-stepped-down, count: 2, after: 0s, for: 796ms, fault: packets, shape: loss, target: "one"}
    - {at: 3804ms, when: log-cut, count: 1, after: 147ms, for: 592ms, fault: power, target: "that-node"}
    - {at: 4294ms, when: leader-stepped-down, count: 1, after: 44ms, for: 444ms, fault: clock, shape: jump-back, target: "that-node"}
    - {at: 4671ms, when: leader-stepped-down, count: 1, after: 0s, for: 205ms, fault: kill, target: "that-node"}
    - {at: 5221ms, when: leader-stepped-down, count: 1, after: 0s, for: 220ms, fault: kill, target: "that-node"}
    - {at: 6133ms, for: 377ms, fault: pause, target: "leader"}
    - {at: 6844ms, when: leader-stepped-down, count: 1, after: 0s, for: 403448721ns, fault: power, target: "that-node"}
node:
  election-timeout: "150ms"
  heartbeat: "30ms"
  read-mode: "log"
  request-timeout: "2000ms"
  snapshot-every: "6"
  snapshot-keep: "2"
sim: {delay: [100us, 300us], delays: uniform, slow: 183, slow_max: 144ms, loss: 0, duplicates: 21, overtaking: true, bandwidth: 0, kept_by_cuts: 813, sync: [6250us, 50ms], client_delay: [1250us, 5ms], client_loss: 0}
plants: []
expect: {operations: 0, faults: 0}
