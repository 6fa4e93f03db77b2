"""Checks a stored run again from its folder, and compares that with the run's own verdict."""
import json
import os
import subprocess


def essence(verdict):
    findings = {(each["checker"], each["verdict"], each.get("anomaly", "")) for each in verdict["findings"]}
    return {"verdict": verdict["verdict"], "findings": sorted(findings),
            "vacuous": sorted(verdict["vacuous_codes"]),
            "unchecked": sorted({each["code"] for each in verdict["unchecked"]}),
            "rounds": verdict.get("rounds")}


def disagreements(store):
    """Returns a sentence for each part in which `ordeal check` differs from the latest run of the store."""
    run = store / "latest"
    if not (run / "verdict.json").exists():
        return []
    stored = json.loads((run / "verdict.json").read_text())
    has_program = any(each["checker"] == "invariant" for each in stored["findings"])
    done = subprocess.run([os.path.abspath(os.environ["ORDEAL"]), "check", run, "--json",
                           *(["--system", run / "system"] if has_program else [])],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace")
    results = json.loads(done.stdout)["results"]
    if not results:
        return [f"ordeal check gave no verdict: {done.stderr}"]
    own, again = essence(stored), essence(results[0]["details"])
    return [f"ordeal check has the {part} {again[part]}, but the run had {own[part]}"
            for part in own if own[part] != again[part]]
