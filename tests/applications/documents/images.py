#!/usr/bin/python3
"""images.py FOLDER: packs the images of MongoDB, Valkey and Parse Server into FOLDER, unless they are there.

They imitate those of the makers, with the programs of conda-forge and npm. It needs root, micromamba and npm.
"""

import runpy
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
pack = runpy.run_path(str(HERE.parents[2] / "docs/examples/shop/images.py"))["pack"]
NODE = str(Path(shutil.which("node") or "node").resolve())


def from_conda(folder: Path, package: str) -> Path:
    if not (folder / "bin").exists():
        subprocess.run(["micromamba", "create", "-q", "-y", "-p", folder, "--override-channels", "-c",
                        "conda-forge", package], check=True)
    return folder / "bin"


def from_npm(folder: Path, package: str) -> Path:
    if not (folder / "node_modules").exists():
        folder.mkdir(exist_ok=True)
        (folder / "package.json").write_text("{}")
        subprocess.run(["npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", package], cwd=folder,
                       check=True)
    return folder / "node_modules"


def main(top: Path) -> None:
    if (top / "complete").exists():
        return
    top.mkdir(parents=True, exist_ok=True)
    mongo = from_conda(top / "mongo", "mongodb=8.0")
    valkey = from_conda(top / "valkey", "valkey-server")
    shell = from_npm(top / "shell", "mongosh@2")
    parse = from_npm(top / "parse", "parse-server@9.10")
    launcher = top / "mongosh"
    launcher.write_text(f'#!/bin/sh\nexec {NODE} {shell}/mongosh/bin/mongosh.js "$@"\n')
    launcher.chmod(0o755)
    pack("documents.local/mongo:8", top / "mongo.tar", [f"{mongo}/mongod", NODE, str(shell)],
         {"/usr/local/bin/mongosh": launcher, "/usr/local/bin/entrypoint.sh": HERE / "mongo.sh"},
         {"Entrypoint": ["entrypoint.sh"], "Cmd": ["mongod"], "Volumes": {"/data/db": {}},
          "Env": [f"PATH={mongo}:/usr/local/bin:/bin", "HOME=/data/db"]})
    pack("documents.local/valkey:9", top / "valkey.tar", [f"{valkey}/valkey-server", f"{valkey}/valkey-cli"],
         {}, {"Cmd": ["valkey-server"], "Env": [f"PATH={valkey}:/bin"]})
    pack("documents.local/parse-server:9", top / "parse.tar", [NODE, str(parse)], {},
         {"Entrypoint": [NODE, f"{parse}/parse-server/bin/parse-server"], "User": "1000",
          "WorkingDir": "/data"})
    (top / "complete").touch()


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
