"""What the included clients share: their configuration, and how an error becomes an outcome."""
import contextlib
import os
import time
from typing import Any, Iterable, Iterator, Optional, Union

Op = dict[str, Any]
# A start-up command may still be creating the user.
LOGIN_PATIENCE_SECONDS = 10
REPLY_BYTES_MAX = 2000
# These have no result, so their answers repeat their arguments.
WRITES = ("write", "cas", "add", "remove", "transfer", "enqueue")


class Refused(Exception):
    """The operation certainly did not take effect, and never will."""


class Fatal(Refused):
    """The configuration is wrong, so the run cannot begin."""


class ServerError(Exception):
    """An error that the server or its driver reported. Its outcome is unknown, unless it is a listed one."""

    def __init__(self, code: object, message: str) -> None:
        super().__init__(message)
        self.code = str(code)

    def is_among(self, errors: Iterable[str]) -> bool:
        """One word must be the whole code, so that 40 does not match 40003."""
        return any(each in str(self) if " " in each.strip() else each == self.code for each in errors)


class Config:
    """The key `client` of system.yaml."""

    def __init__(self) -> None:
        self.like = self.port = self.user = self.database = self.module = ""
        self.failures: list[str] = []
        self.settings: dict[str, str] = {}

    @classmethod
    def parse(cls, arguments: list[str]) -> "Config":
        config = cls()
        for name, _, value in (argument.partition("=") for argument in arguments):
            if name == "failure":
                config.failures += [value] if value else []
            elif name.startswith("settings."):
                config.settings[name.partition(".")[2]] = value
            else:
                setattr(config, name, value)
        return config


def checked_setting(name: str, given: Optional[str], usual: Union[str, float, list[str]]) -> Any:
    if given is None:
        return usual[0] if isinstance(usual, list) else usual
    if isinstance(usual, list) and given not in usual:
        raise Fatal(f"client.settings.{name} is '{given}'; allowed: {', '.join(usual)}")
    if isinstance(usual, (str, list)):
        return given
    if not given.replace(".", "", isinstance(usual, float)).isdecimal():
        raise Fatal(f"client.settings.{name} is '{given}'. It must be a number such as {usual}")
    return type(usual)(given)


def seconds_of(op: Op) -> float:
    return op["timeout_ms"] / 1000


@contextlib.contextmanager
def connecting() -> Iterator[None]:
    """Nothing has been sent while a connection is being opened."""
    try:
        yield
    except ConnectionRefusedError as error:
        raise Refused("connection refused") from error
    except OSError as error:
        raise Refused(f"no connection: {error}") from error


class Client:
    """The method `on_WORKLOAD_F`, or else `on_F`, performs the operation F, and returns its result.

    A method that asks another node than the requested one names it in op["asked"].
    """
    PORT = 0
    USER = ""
    FAILURES: tuple[str, ...] = ()
    LOGIN_ERRORS: tuple[str, ...] = ()
    # Each has its default, or a list of choices that begins with it. A subclass adds to those of its bases.
    SETTINGS: dict[str, Any] = {}

    def __init__(self, config: Config) -> None:
        if config.port and not (config.port.isdecimal() and 0 < int(config.port) < 65536):
            raise Fatal(f"client.port is '{config.port}'; allowed: 1 to 65535")
        self.port = int(config.port or self.PORT)
        self.user = config.user or self.USER
        self.password = os.environ.get("ORDEAL_CLIENT_PASSWORD", "")
        self.database = config.database
        self.failures = (*self.FAILURES, *config.failures)
        known = {name: usual for base in reversed(type(self).__mro__)
                 for name, usual in vars(base).get("SETTINGS", {}).items()}
        for name in config.settings.keys() - known.keys():
            raise Fatal(f"client.settings has the unknown key '{name}'; allowed: {', '.join(sorted(known))}")
        self.settings = {name: checked_setting(name, config.settings.get(name), usual)
                         for name, usual in known.items()}
        self.calls: list[dict[str, str]] = []
        self.connections: dict[Any, Any] = {}
        self.login_refused_since: Optional[float] = None

    def perform(self, op: Op) -> Any:
        for name in f"on_{op.get('workload')}_{op['f']}", f"on_{op['f']}":
            if method := getattr(self, name.replace("-", "_"), None):
                return method(op)
        raise Refused("unsupported")

    def note_reply(self, reply: object) -> None:
        self.calls[-1]["reply"] = str(reply)[:REPLY_BYTES_MAX]

    def answer(self, op: Op) -> Op:
        self.calls.clear()
        answer: Op = {"type": "ok"}
        try:
            result = self.perform(op)
            answer["value"] = op.get("value") if result is None and op["f"] in WRITES else result
        except Exception as error:
            answer = self.outcome_of(error)
            if isinstance(error, Fatal):
                answer["fatal"] = True
            elif op["f"] == "setup":
                answer.update(self.advice_on_set_up(op, error))
        if op.get("asked"):
            answer["node"] = op["asked"]
        return {**answer, "calls": self.calls}

    def outcome_of(self, error: Exception) -> Op:
        is_listed = isinstance(error, ServerError) and error.is_among(self.failures)
        is_worded = isinstance(error, (Refused, ServerError, RuntimeError))
        text = " ".join((str(error) if is_worded else f"{type(error).__name__}: {error}").split())
        return {"type": "fail" if is_listed or isinstance(error, Refused) else "info", "error": text}

    def advice_on_set_up(self, op: Op, error: Exception) -> Op:
        place = f"{op['nodes'][op['node']]}:{self.port}"
        text = self.outcome_of(error)["error"].rstrip(".")
        if text.startswith("not_leader"):
            return {}  # That word sends the set-up to the next node.
        cause = error if isinstance(error, ServerError) else error.__cause__
        if not isinstance(cause, ServerError) or not cause.is_among(self.LOGIN_ERRORS):
            self.login_refused_since = None
            return {"error": f"{place} does not serve yet. If that lasts, check client.port in system.yaml. "
                             f"The error: {text}"}
        if self.login_refused_since is None:
            self.login_refused_since = time.monotonic()
        return {"fatal": time.monotonic() - self.login_refused_since >= LOGIN_PATIENCE_SECONDS,
                "error": f"{place} refuses the login. Check client.user, client.password and client.database "
                         f"in system.yaml, and the user's permissions. The error: {text}"}
