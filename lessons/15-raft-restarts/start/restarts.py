from replication import Replication  # yours: cp ../14/election.py ../14/replication.py .


class Restarts(Replication):
    def start(self) -> None:
        """Rule 3. `self.disk` has what earlier lives have stored."""
        super().start()

    def save(self) -> None:
        """Rules 1 and 2. Use `write` and `sync`. Nothing calls this yet."""


if __name__ == "__main__":
    Restarts().run()
