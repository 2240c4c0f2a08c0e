"""Prints the names that a blueprint's program uses, but this Python lacks. Importing it needs a node."""

import ast
import importlib
import os
from pathlib import Path

files = list(Path(os.environ["PYTHONPATH"].split(":")[0]).glob("*.py"))
skipped = {file.stem for file in files} | {"psycopg2", "redis"}
# Ubuntu's Python has these. conda-forge builds for a C library that is too old for them.
only_in_distributions = {("os", "memfd_create")}
for file in files:
    nodes = list(ast.walk(ast.parse(file.read_bytes())))
    modules = {one.name for node in nodes if isinstance(node, ast.Import) for one in node.names}
    used = {
        (node.module, one.name) for node in nodes if isinstance(node, ast.ImportFrom) for one in node.names
    }
    dotted = (node for node in nodes if isinstance(node, ast.Attribute))
    used |= {(module, node.attr) for node in dotted if (module := ast.unparse(node.value)) in modules}
    for module, name in sorted(used - only_in_distributions):
        if module.partition(".")[0] not in skipped:
            found = importlib.__import__(module, fromlist=[name])
            if not hasattr(found, name):
                print(f"{file.name}: {module}.{name}")
