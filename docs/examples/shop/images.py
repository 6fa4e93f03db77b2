#!/usr/bin/python3
"""Packs the shop's three images from the programs of Debian 12, without a registry. Run it as root:

    apt-get install busybox-static gosu postgresql-15 python3-psycopg2 python3-redis redis-server
    ./images.py FOLDER

It writes shop.tar, postgres.tar and redis.tar into FOLDER, for `docker load --input`.
"""

import hashlib
import json
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

APP = Path(__file__).resolve().parent / "app"
UNNEEDED = shutil.ignore_patterns("bitcode", "llvmjit*", "test", "config-3*", "sitecustomize*", "pgxs", "man")
LIBRARIES = ("libdl.so.2", "libpthread.so.0", "librt.so.1", "libgcc_s.so.1")
BASE = ["/usr/bin/busybox", *(f"/lib/x86_64-linux-gnu/{name}" for name in LIBRARIES)]
PATH = "PATH=/usr/lib/postgresql/15/bin:/usr/local/bin:/bin:/usr/bin:/usr/sbin"
PYTHON_MODULES = ("redis", "psycopg2", "deprecated", "wrapt", "packaging", "async_timeout")


def copy(source: str | Path, root: Path, target: str) -> None:
    path = root / target.lstrip("/")
    path.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy(source, path)


def fill(root: Path, paths: list[str]) -> None:
    """Copies these files and folders, and the libraries that they need."""
    programs = []
    for path in paths:
        if not Path(path).is_dir():
            copy(path, root, path)
            programs.append(path)
            continue
        inside = root / path.lstrip("/")
        shutil.copytree(path, inside, ignore=UNNEEDED, ignore_dangling_symlinks=True, dirs_exist_ok=True)
        programs += [f"/{file.relative_to(root)}" for file in inside.rglob("*")
                     if file.suffix == ".so" or file.parent.name == "bin"]
    needs = subprocess.run(["ldd", *programs], capture_output=True, text=True).stdout
    # The loader finds a library outside its default folders only through its cache.
    copy("/etc/ld.so.cache", root, "/etc/ld.so.cache")
    for library in set(re.findall(r"(/[^ :\n]+) \(", needs)):
        copy(library, root, library)


def pack(name: str, archive: Path, paths: list[str], own_files: dict[str, str],
         config: dict[str, Any]) -> None:
    with tempfile.TemporaryDirectory() as folder:
        work = Path(folder)
        root = work / "root"
        for made in ("bin", "sbin", "etc", "proc", "sys", "dev", "tmp", "run", "data", "var/run", "usr/sbin"):
            (root / made).mkdir(parents=True)
        for made, mode in ((".", 0o755), ("tmp", 0o1777), ("data", 0o777)):
            (root / made).chmod(mode)
        fill(root, BASE + paths)
        for target, source in own_files.items():
            copy(APP / source, root, target)
        subprocess.run(["chroot", root, "/usr/bin/busybox", "--install", "-s", "/bin"], check=True)
        (root / "etc/passwd").write_text("root:x:0:0::/:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\n")
        (root / "etc/group").write_text("root:x:0:\npostgres:x:999:\n")
        (root / "etc/nsswitch.conf").write_text("hosts: files dns\n")
        layer = work / "layer.tar"
        subprocess.run(["tar", "-C", root, "--owner=0", "--group=0", "-cf", layer, "."], check=True)
        digest = "sha256:" + hashlib.sha256(layer.read_bytes()).hexdigest()
        (work / "config.json").write_text(json.dumps({
            "architecture": "amd64", "os": "linux", "config": {"Env": [PATH]} | config,
            "rootfs": {"type": "layers", "diff_ids": [digest]}}))
        (work / "manifest.json").write_text(
            json.dumps([{"Config": "config.json", "RepoTags": [name], "Layers": ["layer.tar"]}]))
        subprocess.run(["tar", "-C", work, "-cf", archive, "manifest.json", "config.json", "layer.tar"],
                       check=True)


def main(folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    modules = [f"/usr/lib/python3/dist-packages/{name}" for name in PYTHON_MODULES]
    pack("shop.local/shop:1", folder / "shop.tar", ["/usr/bin/python3", "/usr/lib/python3.11", *modules],
         {"/app/web.py": "web.py", "/app/worker.py": "worker.py"}, {"User": "1000"})
    data = "/var/lib/postgresql/data"
    pack("shop.local/postgres:15", folder / "postgres.tar",
         ["/usr/lib/postgresql/15", "/usr/share/postgresql/15", "/usr/share/zoneinfo/UTC", "/usr/sbin/gosu"],
         {"/usr/local/bin/entrypoint.sh": "pg-entrypoint.sh"},
         {"Entrypoint": ["entrypoint.sh"], "Cmd": ["postgres"], "Env": [PATH, f"PGDATA={data}"],
          "Volumes": {data: {}}, "StopSignal": "SIGINT"})
    pack("shop.local/redis:7", folder / "redis.tar", ["/usr/bin/redis-server", "/usr/bin/redis-cli"], {},
         {"Cmd": ["redis-server"]})


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
