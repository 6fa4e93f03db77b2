"""Copies the licence of the conda package that a file belongs to, and notes the package's version.

usage: conda_licence.py ENVIRONMENT FILE FOLDER
"""
import json
import shutil
import sys
from pathlib import Path


def copy_licence(environment: Path, file: Path, folder: Path) -> None:
    name = str(file.resolve().relative_to(environment.resolve()))
    packages = (json.loads(record.read_bytes()) for record in environment.glob("conda-meta/*.json"))
    package = next((each for each in packages if name in each["files"]), None)
    if package is None:
        sys.exit(f"{file} belongs to no package of {environment}")
    if not (unpacked := Path(package["extracted_package_dir"])).is_dir():
        sys.exit(f"The licence of {package['name']} was in {unpacked}. Delete {environment}, and try again.")
    # Not every package has the text. The list then still names its licence.
    if (texts := unpacked / "info/licenses").is_dir():
        shutil.copytree(texts, folder / package["name"], dirs_exist_ok=True)
    line = f"{package['name']} {package['version']} ({package['license']}), from conda-forge\n"
    with open(folder / "VERSIONS", "a+", encoding="utf-8") as versions:
        versions.seek(0)
        if line not in versions.readlines():
            versions.write(line)


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    copy_licence(*map(Path, sys.argv[1:]))
