"""The rules of the verdict that need real processes: private folders, clean stops, crashes and logs."""

import test_main
from folders_test import FolderTest


def node(script, **keys):
    return {"processes": {"db": ["sh", "-c", script]}, **keys}


def fault(name):
    return {"time_limit": "2s", "faults": {"events": [{"at": "200ms", "for": "200ms", "fault": name}]}}


class PrivateFolders(FolderTest):
    # mkdir fails if another node has been there.
    CLAIMS = 'mkdir "/tmp/${TOP##*/}.lock" && exec sleep infinity'

    def test_each_node_has_its_own_tmp_and_run(self):
        script = f'mkdir /run/toy-lock && {self.CLAIMS}'
        self.describe(nodes=2, node=node(script, environment={"TOP": str(self.top)}))
        self.finish(self.start_run(), 0)
        self.assertFalse(self.top.with_suffix(".lock").exists())

    def test_a_system_can_switch_that_off(self):
        lock = self.top.with_suffix(".lock")
        self.addCleanup(lambda: lock.exists() and lock.rmdir())
        self.describe(nodes=2, private_tmp=False, node=node(self.CLAIMS, environment={"TOP": str(self.top)}))
        self.assertIn("File exists", self.start_run().communicate(timeout=120)[0])

    def test_a_log_that_the_machine_has_in_tmp_is_searched(self):
        log = self.top.with_suffix(".log")
        log.touch()
        self.addCleanup(log.unlink)
        self.describe(node=node(f"echo broken >> {log}; exec sleep infinity", logs=[str(log)],
                                forbidden_lines=["broken"]))
        self.finish(self.start_run(), 1, "says: broken")

    def test_a_node_sees_what_its_script_names_and_a_failed_start_names_the_keys(self):
        tool = self.top.with_suffix(".tool")
        tool.touch()
        self.addCleanup(tool.unlink)
        self.write("start.sh", f"test -e {tool} && exec sleep infinity")
        self.describe(node=node(". {{folder}}/start.sh"))
        self.finish(self.start_run(), 0)
        self.write("start.sh", f"test -e {self.top}.*l && exec sleep infinity")
        output = self.start_run().communicate(timeout=120)[0]
        self.assertRegex(output, r"(?s)private_tmp:\s+false.*\{\{shared\}\}")

    def test_a_fault_sees_the_tmp_of_its_node_and_a_log_is_found_there(self):
        mark = {"inject": ["sh", "-c", "echo broken >> /tmp/toy.log"], "heal": ["rm", "/tmp/toy.ready"],
                "verify": ["sh", "-c", "grep -q broken /tmp/toy.log && test -e /tmp/toy.ready"]}
        script = "touch /tmp/toy.ready; exec sleep infinity"
        self.describe(node=node(script, logs=["/tmp/toy.log"], forbidden_lines=["broken"]),
                      faults={"mark": mark}, plan=fault("mark"))
        self.finish(self.start_run(), 1, "1 took effect", "toy.log:1 says: broken")

    def test_what_a_fault_mounts_stays_for_its_next_command(self):
        cover = {"inject": ["mount", "-t", "tmpfs", "cover", "{{data}}"], "heal": ["umount", "{{data}}"],
                 "verify": ["grep", "-q", "^cover ", "/proc/self/mounts"]}
        self.describe(faults={"cover": cover}, plan=fault("cover"))
        self.finish(self.start_run(), 0, "1 took effect")

    def test_nodes_and_the_client_program_see_the_shared_folder(self):
        code = """def change(op, answer):
    is_there = sorted(os.listdir(sys.argv[1])) == ["n1", "n2"]
    return answer if is_there else {"type": "fail", "error": "not yet"}"""
        self.describe(code, nodes=2, node=node("touch {{shared}}/{{name}}; exec sleep infinity"),
                      client=["python3", "-S", "client.py", "{{shared}}"])
        self.finish(self.start_run(), 0)
        self.finish(self.start_run("--env", "docker"), 254, "{{shared}}", "--env local")


class Evidence(FolderTest):
    def test_a_rotated_log_is_searched_and_a_missing_one_is_vacuous(self):
        script = "echo broken > db.out.1; exec sleep infinity"
        self.describe(node=node(script, logs=["{{data}}/*.out"], forbidden_lines=["broken"]))
        self.finish(self.start_run(), 1, "db.out.1:1 says: broken")
        self.describe(node=node(script, logs=["{{data}}/other"], forbidden_lines=["broken"]))
        self.finish(self.start_run(), 2, "found on no node")
        self.describe(node=node(script, logs=["{{data}}/other"], files={"{{data}}/other": ""},
                                forbidden_lines=["broken"]))
        self.finish(self.start_run(), 0)

    def test_a_full_disk_excuses_the_lines_that_it_causes(self):
        script = "while sleep 0.02; do echo x >> data || echo broken >> /tmp/toy.log; done"
        full = {"at": "200ms", "for": "500ms", "fault": "disk", "shape": "full"}
        self.describe(node=node(script, logs=["/tmp/toy.log"], forbidden_lines=["broken"]),
                      plan={"time_limit": "2s", "faults": {"events": [full]}})
        self.finish(self.start_run(), 0, "that a disk fault or Ordeal's own restart excuses")

    def test_a_client_program_that_dies_is_vacuous(self):
        code = """def change(op, answer):
    if op.get("final") and not os.path.exists("died"):
        os.mkdir("died")
        raise ValueError("rubbish")
    return answer"""
        self.describe(code)
        self.finish(self.start_run(), 2, "the client program died")

    def test_a_crash_counts_in_a_process_that_its_launcher_left_behind(self):
        code = """def change(op, answer):
    if op["f"] == "write" and op["id"] > 10:
        open(sys.argv[1] + "/load", "w").close()
    return answer"""
        daemon = "until test -e {{shared}}/load; do sleep 0.05; done; kill -ABRT $$"
        self.describe(code, node=node(f"(sh -c '{daemon}' &); exec sleep infinity"),
                      plan={"time_limit": "3s"}, client=["python3", "-S", "client.py", "{{shared}}"])
        self.finish(self.start_run(), 1, "n1 crashed")

    def test_a_node_that_crashes_in_the_final_reads_is_not_accused_of_an_outage_too(self):
        code = """def change(op, answer):
    if op.get("final") and op["node"] == "n2":
        open(sys.argv[1] + "/n2", "w").close()
    is_down = os.path.exists(sys.argv[1] + "/" + op.get("node", "none"))
    return {"type": "fail", "error": "refused"} if is_down else answer"""
        plan = {"time_limit": "2s", "expect": {"operations": 1, "recovery": "2s"},
                "faults": {"events": [{"at": "1s", "for": "200ms", "fault": "pause"}]}}
        self.describe(code, plan, nodes=2, client=["python3", "-S", "client.py", "{{shared}}"],
                      node=node("until test -e {{shared}}/{{name}}; do sleep 0.05; done; kill -ABRT $$"))
        self.assertNotIn("could not be examined", self.finish(self.start_run(), 1, "n2 crashed"))
        self.assertNotIn('"type":"fail","f":"recovery-probe"', (self.stored / "history.jsonl").read_text())


class CleanStops(FolderTest):
    def test_a_node_that_ignores_the_signal_is_killed_after_its_grace_period(self):
        deaf = node("trap '' TERM; exec sleep infinity", stop_timeout="1s")
        self.describe(node=deaf, plan=fault("shutdown"))
        self.finish(self.start_run(), 0, "did not stop within its grace period")
        self.assertIn('"grace-ns":1000000000', (self.stored / "history.jsonl").read_text())


class ColdReads(FolderTest):
    def test_a_script_is_read_again_after_a_restart(self):
        write = {"at": "50ms", "client": 0, "f": "write", "key": "k", "value": "1"}
        self.describe(plan={**fault("kill"), "workload": {"name": "script", "operations": [write]}},
                      workloads=["script"])
        self.assertNotIn("hides a loss", self.finish(self.start_run(), 0))
        self.assertIn('"restart":"read-cold"', (self.stored / "history.jsonl").read_text())

    def test_a_run_says_that_its_own_workload_is_not_read_again(self):
        self.write("generate.py", """import json, os
for i in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps({"f": "read" if i % 2 else "write", "key": "k", "value": i}))
print(json.dumps({"f": "read", "key": "k", "final": True}))""")
        workload = {"generate": ["python3", "-S", "generate.py"], "model": "register"}
        self.describe(plan={**fault("kill"), "workload": {"name": "own"}}, workloads={"own": workload})
        self.finish(self.start_run(), 0, "whether the memory of n1 hides a loss")


class Workers(FolderTest):
    def test_idle_clients_do_not_keep_the_examiner_from_a_server_with_few_workers(self):
        # A lock stands for a worker, which a client program keeps until it ends.
        code = """workers = [open(f"{sys.argv[1]}/worker-{n}", "w") for n in range(3)]
def has_worker():
    for worker in list(workers):
        try:
            fcntl.flock(worker, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except OSError:
            continue
        workers[:] = [worker]
        return True
serve = perform
def perform(op):
    # The examiner's processes come after those of the load. It needs a worker only for its final reads.
    if (op.get("final") or op.get("process", 8) < 8) and not has_worker():
        return {"type": "fail", "error": "busy"}
    return serve(op)"""
        plan = {"load": {"concurrency": 8, "rate": 100}, "expect": {"operations": 1, "recovery": "5s"},
                "workload": {"name": "register", "mix": {"read": 1, "write": 1}}}
        self.describe(code, plan, client=["python3", "-S", "client.py", "{{shared}}"])
        self.finish(self.start_run(), 0, "they were disconnected after the load")
        reads = [{"at": "100ms", "client": n, "f": "read", "key": "k"} for n in range(8)]
        self.describe(code, {**plan, "workload": {"name": "script", "operations": reads}},
                      workloads=["script"], client=["python3", "-S", "client.py", "{{shared}}"])
        self.finish(self.start_run(), 0, "they were disconnected after the load")


class LostSupervisor(FolderTest):
    def test_it_ends_the_rounds_and_accuses_nobody(self):
        # The parent of the node's program is the replica, and that one's parent is the supervisor.
        script = ("test -e started && kill -KILL $(cut -d ' ' -f 4 /proc/$PPID/stat); "
                  "touch started; exec sleep infinity")
        faults = {"random": {"kinds": ["kill"], "rounds": True, "duration": ["200ms", "300ms"],
                             "gap": ["200ms", "300ms"]}}
        self.describe(plan={"time_limit": "10m", "faults": faults}, node=node(script))
        output = self.finish(self.start_run(), 2, "the run ends, because n1 cannot be started again")
        self.assertLessEqual(output.count("not verified") + output.count("could not verify"), 4, output)


class Defaults(FolderTest):
    def test_only_a_passive_role_keeps_the_load_away(self):
        for keys, role, is_kept_away in ({"passive_nodes": ["n2"]}, {}, False), ({}, {"passive": True}, True):
            self.describe(nodes=2, roles={"primary": {"nodes": ["n1"]}, "standby": role}, **keys)
            self.finish(self.start_run(), 0)
            self.assertEqual('"node":"n2"' not in (self.stored / "history.jsonl").read_text(), is_kept_away)

    def test_one_node_gets_no_partitions(self):
        self.describe()
        self.finish(self.start("run", "--system", "toy", "--time-limit", "2", "--rate", "50"), 0)
        self.assertIn("kinds: [kill, pause]", (self.stored / "plan.executed.yaml").read_text())

    def test_without_registers_the_first_workload_runs(self):
        self.describe(workloads=["set", "counter"])
        self.finish(self.start("run", "--system", "toy"), 254, "set closed loop")


if __name__ == "__main__":
    test_main.main()
