"""The example shop from its compose file. Run it in `with docker`. The variable ORDEAL names the program."""

import inspect
import json
import os
import re
import shutil
import subprocess

import test_main
from shop import FAULTS_ON_DB, NO_FAULTS, ORDEAL, ROOT, LongShop, Shop, shell, wait_for

RUN_LABEL = "--filter=label=ordeal.run"
RELEASED = ROOT / "tests/stored/0.4/f5a45a16"
SERVE = "echo ok > /tmp/live; httpd -f -p 8080 -h /tmp"
LIMITS = ("cpu.max memory.max memory.swap.max pids.max cpu/cpu.cfs_*_us pids/pids.max "
          "memory/memory.limit_in_bytes memory/memory.memsw.limit_in_bytes")  # of cgroup v2 and v1


class Compose(Shop):
    source = "compose.yaml"

    def leftovers(self):
        lists = [("ps", "--all"), ("network", "ls"), ("volume", "ls"), ("images",)]
        return [name for command in lists for name in shell("docker", *command, "--quiet", RUN_LABEL).split()]

    def set_mode(self, mode):
        (self.folder / ".env").write_text(f"MODE={mode}\n")

    def add_service(self, text):
        self.edit(self.folder / "compose.yaml", "services:\n", f"services:\n  {text}\n")


class Short(Compose):
    def test_lost_order_is_found(self):
        self.check_lost_order_is_found()

    def test_refusal_names_the_line(self):
        self.add_service("tool:\n    image: shop.local/shop:1\n    privileged: true")
        said = self.ordeal(254, "run", "--system", "shop", "--dry-run")
        self.assertIn("compose.yaml:5: tool is privileged", said)
        shutil.rmtree(self.system.parent)
        self.assertIn("leaves out tool", self.ordeal(0, "init", "shop", "--from", "."))
        self.assertIn("web: 2 replicas", self.ordeal(0, "run", "--system", "shop", "--dry-run"))

    def test_the_store_has_no_credential_of_the_project(self):
        (self.folder / ".env").write_text("MAIL_PASSWORD=dotenv-0815-quince\n")
        (self.folder / "talk.env").write_text("API_TOKEN=envfile-0815-quince\n")
        (self.folder / "licence").write_text("secret-0815-quince\n")
        (self.folder / "talk.ini").write_text("password = mounted-0815-quince\n")
        talk = "echo got $$A_PASSWORD $$B_PASSWORD $$API_TOKEN $$(cat /run/secrets/l) $$(cut -c12- /talk.ini)"
        self.add_service(json.dumps("talk") + ": " + json.dumps({
            "image": "shop.local/shop:1", "command": ["sh", "-c", talk + "; exec sleep 999"],
            "environment": {"A_PASSWORD": "${MAIL_PASSWORD}", "B_PASSWORD": "inline-0815-quince"},
            "env_file": "talk.env", "secrets": ["l"], "volumes": ["./talk.ini:/talk.ini:ro"]}))
        with open(self.folder / "compose.yaml", "a") as file:
            file.write("secrets: {l: {file: ./licence}}\n")
        self.assertNotIn("quince", self.run_shop(0, NO_FAULTS))
        self.assertIn("got *** *** *** *** ***", self.stored("nodes/node-talk-1.log"))
        files = [file for file in (self.folder / "store").rglob("*") if file.is_file()]
        self.assertEqual([file for file in files if b"quince" in file.read_bytes()], [])

    def test_released_folder_is_read(self):
        said = self.ordeal(0, "run", "--system", RELEASED / "kiosk", "--dry-run")
        self.assertIn("web: 1 replica of shop.local/shop:1, entry", said)


class LongSearch(Compose):
    def test_it_finds_the_lost_order_without_a_plan(self):
        self.use_orders_client()
        said = self.ordeal(1, "search", "--system", "shop", "--for", "8m")
        self.assertRegex(said, r"(?m)^\d\. .* leads to a lost write")
        self.assertEqual(self.leftovers(), [])


class Long(LongShop, Compose):
    def outside_address(self):
        return json.loads(shell("ip", "-json", "-4", "addr", "show", "docker0"))[0]["addr_info"][0]["local"]

    def load_image(self, archive):
        shell("docker", "load", "--input", archive)

    def add_caller(self, script, image="shop.local/shop:1"):
        self.add_service(f"caller: {{image: '{image}', restart: always,\n"
                         f"    command: [sh, -c, '{script}']}}")

    def compose(self, *arguments):
        return shell("docker-compose", *arguments, cwd=self.folder)

    def replace_services(self, services, **top):
        """Each service has a shell script as its command. The default one serves the entry's path."""
        for service in services.values():
            script = service.get("command", SERVE).replace("$", "$$")
            service["command"] = ["sh", "-c", script]
            if "build" not in service:
                service["image"] = "shop.local/shop:1"
        (self.folder / "compose.yaml").write_text(json.dumps({"services": services, **top}))

    def start_own_copy(self):
        self.addCleanup(self.compose, "down", "--volumes", "--timeout=1")
        self.compose("up", "--detach", "--wait")
        orders = ("exec", "db", "psql", "-U", "postgres", "-c", "table orders")
        wait_for(lambda: subprocess.run(["docker-compose", *orders], cwd=self.folder,
                                        capture_output=True).returncode == 0, "the table")
        return ["--attach", "compose:shop"]

    def test_attached_health_check_must_pass_again(self):
        once = "if test -e /tmp/ran; then rm /tmp/well; else touch /tmp/ran /tmp/well; fi; exec sleep 999"
        check = {"test": "test -e /tmp/well", "interval": "1s"}
        self.replace_services({"web": {}, "side": {"command": once, "healthcheck": check}}, name="shop")
        self.addCleanup(self.compose, "down", "--volumes", "--timeout=1")
        self.compose("up", "--detach", "--wait")
        plan = NO_FAULTS + "faults: {events: [{at: 1s, for: 1s, fault: kill, target: side}]}\n"
        said = self.ordeal(1, *self.run_arguments(plan), "--attach", "compose:shop")
        self.assertIn("side-1 did not recover", said)

    def own_copy_state(self):
        containers = self.compose("ps", "--quiet").split()
        return (shell("docker", "inspect", "--format={{.State.StartedAt}} {{.State.Status}}", *containers),
                shell("docker", "volume", "ls", "--quiet"),
                self.compose("exec", "db", "psql", "-U", "postgres", "-c", "table orders"),
                self.compose("exec", "queue", "sh", "-c", "cat /data/*/*.aof | wc -c"))

    def test_a_start_that_fails_names_the_program_that_keeps_exiting(self):
        (self.folder / "compose.yaml").write_text(
            "services: {web: {image: 'shop.local/shop:1', restart: always, entrypoint: [sh, -c, exit 127]}}")
        self.system.write_text("version: 1\nname: shop\ncompose: ../compose.yaml\nentry: [web]\n"
                               "start_timeout: 8s\noptions: {port: 8080}\n")
        self.assertRegex(self.run_shop(255, NO_FAULTS), r"(?s)web-1 has exited and was.*exit code 127")

    def test_build_job_and_bind_mount(self):
        (self.folder / "notes").mkdir(mode=0o777)
        (self.folder / "notes/given").write_text("given")
        (self.folder / "app/Dockerfile").write_text("FROM shop.local/shop:1\nUSER 0\nCOPY web.py /built\n")
        self.add_service("migrate:\n    build: app\n    volumes: [./notes:/notes]\n"
                         "    command: [sh, -c, 'cat /notes/given /built && touch /notes/written']")
        self.edit(self.folder / "compose.yaml", "depends_on: {db",
                  "depends_on: {migrate: {condition: service_completed_successfully}, db")
        self.run_shop(0, NO_FAULTS)
        self.assertEqual([path.name for path in (self.folder / "notes").iterdir()], ["given"])
        self.assertEqual(self.leftovers(), [])

    def test_files_and_secrets_are_mounted_as_compose_does(self):
        (self.folder / ".env").write_text("TOKEN=quince-0815\n")
        (self.folder / "one.conf").write_text("one")
        script = "grep -q quince /run/secrets/token && grep -q one /tmp/conf && ! touch /data/x && sleep 999"
        self.add_service("hard: {image: 'shop.local/shop:1', read_only: true, tmpfs: [/run, /tmp],\n"
                         "    secrets: [token], volumes: ['./one.conf:/tmp/conf'],\n"
                         f"    command: [sh, -c, '{script}']}}")
        self.edit(self.folder / "compose.yaml", "\nvolumes:",
                  "\nsecrets: {token: {environment: TOKEN}}\nvolumes:")
        self.run_shop(0, NO_FAULTS)
        for file in (self.folder / "store").rglob("*"):
            self.assertFalse(file.is_file() and b"quince-0815" in file.read_bytes(), file)

    def test_server_may_signal_its_process_group_when_it_stops(self):
        self.replace_services({"web": {"command": f"trap 'kill 0' WINCH; {SERVE} & wait",
                                       "stop_signal": "SIGWINCH"}})
        self.run_shop(0, NO_FAULTS + "faults: {events: [{at: 1s, for: 1s, fault: shutdown, target: web}]}\n")

    def test_first_run_names_a_host_and_refuses_error_pages(self):
        self.replace_services({"web": {"command": """exec python3 -c 'import http.server, socketserver
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(302 if self.headers["Host"].startswith("localhost") else 400)
        self.end_headers()
socketserver.TCPServer(("", 8080), Handler).serve_forever()'"""}})
        run = [*self.run_arguments(NO_FAULTS), "--verbose", "--set", "status=200-499"]
        self.assertIn("HTTP status 302. Redirects are not followed", self.ordeal(0, *run))
        self.edit(self.system, "hostname: localhost", "wait: 15s")
        self.assertIn("HTTP status 400 before any fault", self.ordeal(254, *run))

    def test_awaited_health_check_keeps_its_interval(self):
        self.replace_services({
            "db": {"command": f"sleep 3; {SERVE}", "healthcheck": {"test": "true", "interval": "10s"}},
            "web": {"command": f"wget -q -O- db:8080/live || exit 1; {SERVE}",
                    "depends_on": {"db": {"condition": "service_healthy"}}}})
        self.run_shop(0, NO_FAULTS)

    def check_same_as_compose(self, script, web, others=None, **top):
        """The script must print the same in the copy as under Compose. Returns the output of the run."""
        command = f"set -e; seen=$({script}); echo seen $seen; {SERVE}"
        self.replace_services({"web": {**web, "command": command}, **(others or {})}, **top)
        said = self.ordeal(0, *self.run_arguments(NO_FAULTS), "--verbose")
        self.addCleanup(self.compose, "down", "--volumes", "--timeout=0")
        self.compose("up", "--detach")
        wait_for(lambda: "seen" in self.compose("logs", "web"), "the script")
        self.assertIn(self.compose("logs", "--no-log-prefix", "web"), self.stored("nodes/node-web-1.log"))
        return said

    def test_nested_mounts_and_secret_files_are_as_with_compose(self):
        (self.folder / "site/public").mkdir(parents=True)
        (self.folder / "site/file").write_text("old")
        (self.folder / "link").symlink_to("site/public")
        (self.folder / "key").touch(mode=0o400)
        shutil.chown(self.folder / "key", 1000, 77)
        self.check_same_as_compose(
            "cat /public/page /file && stat -c %a:%u:%g /run/secrets/key /absent",
            {"volumes": ["./link:/public", "./site/file:/file", "./site/not/there:/absent"],
             "secrets": ["key"], "depends_on": {"builder": {"condition": "service_completed_successfully"}}},
            {"builder": {"user": "0", "volumes": ["./site:/site"],
                         "command": "echo built | tee /site/public/page /site/file"}},
            secrets={"key": {"file": "key"}})

    def test_bind_mount_can_start_empty(self):
        (self.folder / "app/live").mkdir()
        (self.folder / "app/live/rows").touch()
        shutil.chown(self.folder / "app/live", 1000)
        self.replace_services({"web": {
            "volumes": ["./app:/code:ro", "./app/live:/data"],
            "command": "set -e; mkdir /data/rows; ls /code/live/rows /code/web.py; "
                       "python3 -c 'import os, time\nlog = open(\"/data/log\", \"w\")\n"
                       f"while True: os.fsync(log); time.sleep(0.1)' & {SERVE}"}})
        dry_run = "run", "--system", "shop", "--dry-run", "--verbose"
        self.assertIn(f"starts from a copy of {self.folder}/app/live.", self.ordeal(0, *dry_run))
        self.edit(self.system, "entry:", "leave_out: [../app/live]\nentry:")
        self.assertNotIn("starts from", self.ordeal(0, *dry_run))
        self.run_shop(0, NO_FAULTS
                      + "faults: {events: [{at: 1s, for: 1s, fault: disk, shape: slow, target: web}]}\n")
        self.assertTrue((self.folder / "app/live/rows").is_file())
        self.edit(self.system, "../app/live", "../chart")
        self.assertIn("not a folder in a bind mount", self.ordeal(254, *dry_run))

    def test_honoured_keys_are_as_with_compose(self):
        said = self.check_same_as_compose(
            "id; pwd; hostname; echo $WORD; ulimit -n; ls /app; stat -c %a /scratch; df /scratch /dev/shm; "
            "grep -E 'CapBnd|NoNewPrivs|Cpus_allowed_list' /proc/self/status; grep other /etc/hosts; "
            "cat /proc/sys/net/core/somaxconn; touch /data/x 2>&1 || true; "
            f"cd /sys/fs/cgroup; cat {LIMITS} 2>&1 || true",
            {"user": "4321:77", "group_add": ["88"], "working_dir": "/usr", "hostname": "front",
             "environment": {"WORD": "quince"}, "ulimits": {"nofile": 777}, "shm_size": "9m",
             "cap_drop": ["ALL"], "cap_add": ["CHOWN"], "security_opt": ["no-new-privileges"],
             "extra_hosts": ["other:127.0.0.9"], "sysctls": {"net.core.somaxconn": 99},
             "cpuset": str(min(os.sched_getaffinity(0))), "cpu_quota": 40000, "cpu_period": 50000,
             "mem_limit": "100m", "memswap_limit": "150m", "pids_limit": 90, "read_only": True,
             "tmpfs": ["/tmp"], "dns": ["127.0.0.1"], "runtime": "runc",
             "volumes": ["blank:/app:nocopy",
                         {"type": "tmpfs", "target": "/scratch", "tmpfs": {"mode": 0o715, "size": "2m"}}]},
            volumes={"blank": {}})
        self.assertIn("web runs without `dns`, `runtime`\n", said)

    def test_settings_of_a_program_are_as_with_compose(self):
        (self.folder / "words.env").write_text("FILE=pear\n")
        (self.folder / "base.yaml").write_text("services: {base: {environment: {BASE: plum}}}")
        self.check_same_as_compose(
            "echo $ENTRY $FILE $BASE; cat /note /proc/sys/kernel/domainname; touch /fixed/x 2>&1 || true; "
            "stat -c %F /made; timeout 1 cat || echo open; "
            "orphan=$(sh -c 'true & echo $!; exec true'); sleep 1; "
            f"test -e /proc/$orphan || echo reaped; cd /sys/fs/cgroup; cat {LIMITS} 2>&1 || true",
            {"entrypoint": ["env", "ENTRY=fig"], "env_file": ["words.env"], "init": True, "stdin_open": True,
             "extends": {"file": "base.yaml", "service": "base"}, "domainname": "shop.test",
             "platform": "linux", "pull_policy": "never", "configs": [{"source": "note", "target": "/note"}],
             "deploy": {"resources": {"limits": {"cpus": "0.7", "memory": "90m", "pids": 80}}},
             "volumes": [{"type": "volume", "source": "fixed", "target": "/fixed", "read_only": True},
                         {"type": "bind", "source": "./made", "target": "/made",
                          "bind": {"create_host_path": True}}]},
            volumes={"fixed": {}}, configs={"note": {"file": "words.env"}})

    def test_names_replicas_and_restarts_are_as_with_compose(self):
        count = "import socket, sys; print(len(socket.gethostbyname_ex(sys.argv[1])[2]))"
        second_try = f"mkdir /tmp/tried && exit 3; {SERVE}"
        check = {"test": "test -e /tmp/live", "interval": "1s", "timeout": "5s", "start_period": "60s"}
        others = {"two": {"scale": 2, "expose": [8080]},
                  "three": {"deploy": {"mode": "replicated", "replicas": 3}},
                  "named": {"container_name": "given", "networks": {"default": {"aliases": ["other"]}},
                            "healthcheck": {"disable": True}},
                  "policy": {"command": second_try,
                             "deploy": {"restart_policy": {"condition": "on-failure"}}},
                  "again": {"command": second_try, "restart": "on-failure"},
                  "slow": {"command": f"sleep 4; {SERVE}", "healthcheck": check}}
        awaited = {name: {"condition": "service_started", "required": True} for name in others}
        self.check_same_as_compose(
            "for name in slow policy again; do wget -qO- $name:8080/live; done; "
            f"for name in two three given other linked; do python3 -c '{count}' $name; done; "
            "wget -T 2 -qO- off:8080/live 2> /dev/null || echo off",
            {"links": ["named:linked"], "depends_on": {**awaited, "slow": {"condition": "service_healthy"}}},
            {**others, "off": {"profiles": ["debug"]}})

    def test_builds_are_as_with_compose(self):
        stages = ("FROM shop.local/shop:1 AS one\nUSER 0\nARG WORD\nCOPY web.py /built\n"
                  "RUN echo $WORD $(ls /sys/class/net) >> /built\nFROM one\nRUN rm /built\n")
        (self.folder / "app/Other").write_text(stages)
        self.check_same_as_compose(
            "tail -n 2 /built",
            {"build": {"context": "app", "dockerfile": "Other", "target": "one", "network": "none",
                       "args": {"WORD": "quince"}}})

    def test_stops_are_as_with_compose(self):
        script = "trap 'echo asked; sleep 5; echo late; exit' USR1; while sleep 0.1; do :; done"
        self.replace_services({"web": {}, "db": {"command": script, "stop_signal": "SIGUSR1",
                                                 "stop_grace_period": "2s"}})
        self.run_shop(0, NO_FAULTS.replace("4s", "8s")
                      + "faults: {events: [{at: 1s, for: 1s, fault: shutdown, target: db}]}\n")
        self.addCleanup(self.compose, "down", "--timeout=0")
        self.compose("up", "--detach", "--wait")
        self.compose("stop", "db")
        for log in self.compose("logs", "db"), self.stored("nodes/node-db-1.log"):
            self.assertEqual(re.findall("asked|late", log), ["asked"])

    def test_each_honoured_key_is_compared(self):
        table = (ROOT / "controller/systems/application/compose_keys.cc").read_text()
        honoured = {word.split("=")[0] for row in re.findall(r'\{"[^"]*", "([^"]*)"\}', table)
                    for word in row.split()}
        tests = "".join(inspect.getsource(test) for name, test in vars(Long).items()
                        if name.endswith("as_with_compose") or name == "replace_services")
        # For these, Compose needs buildx or Docker 25, which Debian 12 lacks.
        self.assertEqual({key for key in honoured if not re.search(f'[":]{key}"', tests)},
                         {"additional_contexts", "dockerfile_inline", "start_interval"})

    def test_run_says_which_components_the_entry_reached(self):
        self.replace_services({"db": {}, "idle": {}, "web": {
            "command": f"while sleep 0.2; do sleep 1 | nc db 8080; done & {SERVE}"}})
        said = self.ordeal(0, *self.run_arguments(NO_FAULTS), "--verbose")
        self.assertIn("from the entry to db. None was seen to idle", said)

    def test_released_plans_keep_their_verdicts(self):
        for name, anomalies in ("healthy", []), ("unhealthy", ["unhealthy"]), ("looping", ["unhealthy"]):
            with self.subTest(name):
                plan = RELEASED / "store" / name / "latest/plan.executed.yaml"
                self.ordeal(1 if anomalies else 0, "run", "--plan", plan)
                self.assertEqual(self.anomalies(), anomalies)

    def test_broken_assertion_of_a_read_only_service_names_its_round(self):
        line = json.dumps({"antithesis_assert": {
            "assert_type": "always", "hit": True, "must_hit": True, "condition": False,
            "message": "starts once"}})
        self.replace_services({"web": {}, "db": {
            "user": "4321", "read_only": True,
            "command": f"mkdir /dev/shm/seen || echo '{line}' > $ANTITHESIS_SDK_LOCAL_OUTPUT; sleep 999"}})
        said = self.run_shop(1, NO_FAULTS
                             + "faults: {events: [{at: 1s, for: 1s, fault: kill, target: db}]}\n")
        self.assertIn('db-1 broke "starts once" in round 1', " ".join(said.split()))

    def test_restart_that_may_cure_an_outage_makes_the_run_vacuous(self):
        script = f"echo >> /tmp/starts; test $(wc -l < /tmp/starts) = 2 && exec sleep 999; {SERVE}"
        self.replace_services({"web": {"command": script}})
        kills = ", ".join(f"{{at: {at}s, for: 500ms, fault: kill, target: web}}" for at in (1, 6))
        self.run_shop(2, NO_FAULTS.replace("4s", "9s") + f"faults: {{events: [{kills}]}}\n")
        self.assertIn("recovery-unseen", self.stored("verdict.json"))

    def test_a_kill_empties_a_tmpfs(self):
        self.add_service("locker: {image: 'shop.local/shop:1', tmpfs: [/tmp], restart: always,\n"
                         "    command: [sh, -c, 'mkdir /tmp/lock && exec sleep 999']}")
        self.run_shop(0, NO_FAULTS + "faults: {events: [{at: 1s, for: 1s, fault: kill, target: locker}]}\n")

    def test_own_fault_runs_in_the_container(self):
        self.system.write_text(self.system.read_text() + "faults:\n  mark: {inject: [touch, /data/mark], "
                               "verify: [test, -e, /data/mark], heal: [rm, -f, /data/mark]}\n")
        self.run_shop(0, "version: 1\ntime_limit: 10s\n"
                         "faults: {events: [{at: 1s, for: 1s, fault: mark, target: queue}]}\n")

    def in_container(self, plan):
        """The command for a controller that has only the engine's socket and the project's folder."""
        work = self.folder.parent
        shell(ORDEAL, "image", "--tag=controller:base", "--output=base.tar", cwd=work)
        shell("docker", "load", "--input=base.tar", cwd=work)
        shutil.copy(shutil.which("docker-compose"), work)
        (work / "Dockerfile").write_text("FROM controller:base\nCOPY --from=shop.local/shop:1 / /\n"
                                         "COPY docker-compose /usr/local/bin/\nUSER 0\n")
        shell("docker", "build", "--tag=controller:1", ".", cwd=work)
        return ["docker", "run", "--rm", "--name=controller", "--entrypoint=ordeal", "--workdir=/project",
                "--volume=/run/engine/docker.sock:/var/run/docker.sock", f"--volume={self.folder}:/project",
                "controller:1", *self.run_arguments(plan)]

    def test_controller_in_a_container(self):
        self.use_orders_client()
        done = subprocess.run(self.in_container(FAULTS_ON_DB), text=True, capture_output=True)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertEqual(self.anomalies(), ["lost"])
        self.assert_faults_on_db_were_verified()
        self.assertEqual(self.leftovers(), [])

    def test_nothing_remains_after_a_kill_of_the_controller_container(self):
        before = shell("docker", "ps", "--all", "--quiet")
        with subprocess.Popen(self.in_container(None), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL):
            try:
                self.wait_for_a_fault()
            finally:
                shell("docker", "kill", "controller")
        wait_for(lambda: not self.leftovers() and shell("docker", "ps", "--all", "--quiet") == before,
                 "the removal of the copy")


if __name__ == "__main__":
    test_main.main()
