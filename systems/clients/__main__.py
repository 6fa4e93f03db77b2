"""The request loop of every included client. The arguments are the keys of `client`, as NAME=VALUE."""
import importlib
import json
import pathlib
import runpy
import sys
from typing import Any, Callable

from .base import Config, Fatal, Op


def make_client(config: Config) -> Any:
    """Combines the class `Client` of LIKE.py, of each LIKE_*.py beside it, and of the system's module."""
    files = sorted(pathlib.Path(__file__).parent.glob(config.like + "_*.py"))
    names = [config.like, *(file.stem for file in files)]
    classes = [importlib.import_module("." + name, __package__).Client for name in names]
    if config.module:
        own = runpy.run_path(config.module).get("Client")
        if not isinstance(own, type) or not issubclass(own, classes[0]):
            raise Fatal(f"{config.module} needs a class Client that extends {config.like}.Client")
        classes += [own] if own not in classes else []
    return type("Client", tuple(reversed(classes)), {})(config)


def start(arguments: list[str]) -> Callable[[Op], Op]:
    """A client that cannot start says why in each answer, which ends the run."""
    try:
        return make_client(Config.parse(arguments)).answer
    except ImportError as error:
        problem = (f"{sys.executable} cannot load the client: {error}. Install what is missing, or name "
                   "another Python with client.python in system.yaml")
    except FileNotFoundError as error:
        problem = f"client.module names {error.filename}, which does not exist. Correct it in system.yaml"
    except Fatal as error:
        problem = str(error)
    return lambda _: {"type": "fail", "fatal": True, "error": problem}


if __name__ == "__main__":
    answer = start(sys.argv[1:])
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **answer(request)}), flush=True)
