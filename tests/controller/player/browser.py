"""Drives headless Chromium through the DevTools protocol on a pipe. Chromium exits when the pipe closes."""
import json
import os
import shutil
import subprocess

PROGRAM = shutil.which("chromium-headless-shell") or shutil.which("chromium")
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--remote-debugging-pipe"]
# The browser itself acts on these keys only if it gets their codes.
NATIVE_KEYS = {"Enter": {"windowsVirtualKeyCode": 13, "text": "\r"}, "Escape": {"windowsVirtualKeyCode": 27},
               " ": {"windowsVirtualKeyCode": 32, "text": " "}}


class Browser:
    def __init__(self, profile, width=1440, height=900):
        flags = FLAGS + [f"--user-data-dir={profile}"] + ["--no-sandbox"] * (os.geteuid() == 0)
        self.process = subprocess.Popen(["sh", "-c", 'exec "$@" 3<&0 4>&1 <&2 >&2', "sh", PROGRAM, *flags],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL)
        self.unread, self.events, self.session, self.calls = b"", set(), {}, 0
        target = self.call("Target.createTarget", url="about:blank")
        self.session = self.call("Target.attachToTarget", flatten=True, **target)
        for domain in "Page", "Runtime", "Log":
            self.call(domain + ".enable")
        self.resize(width, height)

    def resize(self, width, height):
        self.call("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1,
                  mobile=False)

    def close(self):
        self.process.communicate()

    def receive(self):
        """Fails if a script throws, or breaks the page's security policy."""
        while b"\0" not in self.unread:
            more = self.process.stdout.read1()
            assert more, "Chromium has exited"
            self.unread += more
        text, self.unread = self.unread.split(b"\0", 1)
        message = json.loads(text)
        self.events.add(message.get("method"))
        assert "error" not in message and message.get("method") != "Runtime.exceptionThrown", message
        entry = message.get("params", {}).get("entry", {})
        assert (entry.get("source"), entry.get("level")) != ("security", "error"), message
        return message

    def call(self, method, **params):
        self.calls += 1
        request = {"id": self.calls, "method": method, "params": params, **self.session}
        self.process.stdin.write(json.dumps(request).encode() + b"\0")
        self.process.stdin.flush()
        while (message := self.receive()).get("id") != self.calls:
            pass
        return message["result"]

    def evaluate(self, script):
        answer = self.call("Runtime.evaluate", expression=script, returnByValue=True, awaitPromise=True)
        assert "exceptionDetails" not in answer, answer
        return answer["result"].get("value")

    def wait(self, condition):
        frame = "new Promise(requestAnimationFrame)"
        self.evaluate(f"(async () => {{ while (!({condition})) await {frame} }})()")

    def open(self, url):
        for address in "about:blank", url:
            self.load_by(lambda: self.call("Page.navigate", url=address))

    def press(self, *keys):
        for key in keys:
            for kind in "keyDown", "keyUp":
                self.call("Input.dispatchKeyEvent", type=kind, key=key, modifiers=8 * key.isupper(),
                          **NATIVE_KEYS.get(key, {}))

    def click(self, selector, share=0.5):
        """With the mouse, at this share of the element's width."""
        self.evaluate(f"document.querySelector({selector!r}).scrollIntoView({{block: 'nearest'}})")
        box = self.evaluate(f"document.querySelector({selector!r}).getBoundingClientRect().toJSON()")
        for kind in "mousePressed", "mouseReleased":
            self.call("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1,
                      x=box["x"] + share * box["width"], y=box["y"] + box["height"] / 2)

    def load_by(self, action, *arguments):
        """Calls a method that makes the browser load a page, and waits for that page."""
        self.events.clear()
        action(*arguments)
        while "Page.loadEventFired" not in self.events:
            self.receive()

    def type(self, selector, text):
        self.click(selector)
        self.call("Input.insertText", text=text)

    def choose(self, selector, value):
        """An option of a menu."""
        self.evaluate(f"""{{ const menu = document.querySelector({selector!r});
            menu.value = {value!r}; menu.dispatchEvent(new Event('change')); }}""")

    def texts(self, selector):
        return self.evaluate(f"Array.from(document.querySelectorAll({selector!r}), (it) => it.textContent)")

    def text(self, selector):
        return self.evaluate(f"document.querySelector({selector!r}).textContent")
