"""The files of one node, in a single folder. All storage goes through this class, so a test can stop it."""
import os


class Corrupt(Exception):
    """The stored data contradicts itself, so the node cannot go on."""


class Disk:
    def __init__(self, folder: str) -> None:
        self.folder = folder

    def names(self, prefix: str) -> list[str]:
        return sorted(name for name in os.listdir(self.folder) if name.startswith(prefix))

    def read(self, name: str) -> bytes:
        with open(self._path(name), "rb") as file:
            return file.read()

    def create(self, name: str) -> None:
        """Creates an empty file, or empties an existing one."""
        open(self._path(name), "wb").close()

    def append(self, name: str, *parts: bytes) -> None:
        """Writes each part with a system call of its own."""
        with open(self._path(name), "ab") as file:
            for part in parts:
                file.write(part)
                file.flush()

    def sync(self, name: str = ".") -> None:
        """Makes a file's content durable. Without a name, makes the folder's list of files durable."""
        descriptor = os.open(self._path(name), os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)

    def rename(self, old: str, new: str) -> None:
        os.rename(self._path(old), self._path(new))

    def unlink(self, name: str) -> None:
        os.unlink(self._path(name))

    def remove(self, name: str) -> None:
        """Removes a file durably."""
        self.unlink(name)
        self.sync()

    def replace(self, name: str, content: bytes) -> None:
        """Sets a file's content atomically and durably."""
        self.create("temporary")
        self.append("temporary", content)
        self.sync("temporary")
        self.rename("temporary", name)
        self.sync()

    def _path(self, name: str) -> str:
        return os.path.join(self.folder, name)
