from node import Body
from restarts import Restarts  # yours: cp ../15/election.py ../15/replication.py ../15/restarts.py .


class Retries(Restarts):
    def serve(self, request: Body) -> None:
        """The entry must say whose request it is."""
        super().serve(request)

    on_read = on_write = on_cas = serve


if __name__ == "__main__":
    Retries().run()
