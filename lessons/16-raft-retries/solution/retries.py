from node import Body
from restarts import Restarts


class Retries(Restarts):
    def start(self) -> None:
        # By client: its last request that was applied, and the result. The log rebuilds this after a restart.
        self.sessions: dict[str, Body] = {}
        super().start()

    def serve(self, request: Body) -> None:
        super().serve(request | {"client": request["src"], "request": request["msg_id"]})

    on_read = on_write = on_cas = serve

    def apply(self, op: Body) -> Body:
        if "client" not in op:
            return super().apply(op)
        session = self.sessions.get(op["client"])
        if session is None or op["request"] > session["request"]:
            session = self.sessions[op["client"]] = {"request": op["request"], "result": super().apply(op)}
        result: Body = session["result"]
        return result if op["request"] == session["request"] else {"type": "error", "code": 13}


if __name__ == "__main__":
    Retries().run()
