"""Prints the rustc arguments, one per line, that link a program with the library and its direct dependencies.

Usage: cargo metadata --format-version 1 | python3 externs.py ARTIFACTS

ARTIFACTS holds the output of a build with `--message-format json`.
"""

import json
import sys
from pathlib import Path


def main() -> None:
    graph = json.load(sys.stdin)["resolve"]
    root = next(node for node in graph["nodes"] if node["id"] == graph["root"])
    names = {dependency["pkg"]: dependency["name"] for dependency in root["deps"]}
    names[root["id"]] = "swarmlab"
    libraries: dict[str, Path] = {}
    for message in map(json.loads, Path(sys.argv[1]).read_text(encoding="utf-8").splitlines()):
        for file in message.get("filenames", []):
            if message["package_id"] in names and file.endswith(".rlib"):
                libraries[names[message["package_id"]]] = Path(file)
    for name, library in libraries.items():
        print(f"--extern={name}={library}")
    print(f"-Ldependency={libraries['serde_json'].parent}")


if __name__ == "__main__":
    main()
