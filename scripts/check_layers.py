#!/usr/bin/env python3
"""Holds the house to its plan: which room may include which, and what must never be found below the
I/O line. The arrows are the DEPS that each CMakeLists.txt declares; the levels are listed here.

usage: check_layers.py [--self-test]"""
import os
import re
import sys

from check import problems_in, run, try_rules

# Arrows point to a lower level: never up, never sideways.
LEVELS = {
    "base": 0, "crypto": 1, "pairing": 1, "placement": 1, "mnemonic": 1.1, "age": 1.1,
    "consensus": 2, "env": 2, "chain": 2,
    # The host of contracts, which an interpreter will see the ledger through, is below them.
    "ledger_state": 2.1, "evm": 2.2, "ledger_contracts": 2.2,
    "private_sealing": 2.1,
    "solidity": 1.1, "solidity_folder": 5.1,  # contracts' interfaces and sources; their files
    "console_explorer": 4.6,
    "ethereum": 2.1,  # how a chain of Ethereum's is written
    "pow_headers": 2.1,  # what a chain of work is judged by, for whoever follows one
    "crash_faults": 2.1,  # what the engines share that trust their members
    "consensus_testing": 2.5,  # what the engines' tests run on; in no program
    "raft": 3, "paxos": 3, "bft": 3, "pow": 3, "private_engine": 3, "ledger": 3, "mempool": 3,
    "session": 3, "journal": 3, "health": 3,
    "private_group": 3.1,
    "ledger_simulate": 3.1, "ledger_queries": 3.1, "ledger_verify": 3.1, "archive": 3.1,
    "ethereum_chain": 3.2, "links": 3.2,
    "node_shared": 4, "node_engines": 4.1, "node_members": 4.1, "node_archive": 4.2, "node": 4.3,
    "console": 4.5, "sockets": 5, "storage": 5, "pkcs11": 5, "api": 5.02, "net": 5.02,
    "api_wire": 5, "api_trace": 5.001, "api_service": 5.002, "api_methods": 5.003,
    "api_rest": 5.004, "api_http": 5.005,
    "dev_fork": 5.05,
    "dev_stack_trace": 5.05, "dev": 5.1, "log_index": 5.1,
    "ethereum_explore": 5.1,
    # Whole clusters, a storey of their own. A model must not see the world that it judges.
    "sim_options": 5.05,
    "sim_plan": 5.1, "sim_world": 5.2, "sim_model": 5.2, "sim_check": 5.3, "sim_run": 5.4,
    "sim_explore": 5.1, "sim_payments": 5.2, "private_sim": 5.45, "sim_steps": 5.6,
    "sim_combined": 5.48, "sim_campaign": 5.5, "sim_report": 5.6,
    # The program around a node, room above room.
    "app_config": 6, "app_dev": 6.1, "app_client": 6.1, "app_links": 6.2, "private_service": 6.25,
    "app_cli": 6.2, "app_sim": 6.3, "app_gateway": 6.3,
    "app_node": 6.4, "app_backup": 6.5, "app_setup": 6.5, "app_lab": 6.55, "app_commands": 6.6,
    "app": 6.7,
}
IO_LEVEL = 5  # below it: no threads, clocks, files, sockets, global randomness

FORBIDDEN_BELOW = [
    (r"#include <(thread|mutex|shared_mutex|condition_variable|future|atomic|semaphore|latch"
     r"|barrier|stop_token)>", "a thread"),
    (r"#include <(fstream|filesystem|iostream|unistd\.h|fcntl\.h|sys/[a-z]+\.h|netinet/[a-z]+\.h"
     r"|netdb\.h|poll\.h)>", "a file or socket"),
    (r"#include <(boost/asio|boost/beast|rocksdb/|openssl/ssl|CLI/|toml\+\+)",
     "a library that does I/O"),
    (r"steady_clock|system_clock|high_resolution_clock|clock_gettime|gettimeofday"
     r"|\btime\(nullptr\)", "a clock"),
    (r"\bstd::random_device\b|\bs?rand\(\)|\bstd::mt19937|\bstd::uniform_\w+_distribution",
     "randomness that is not seeded by the caller"),
    (r"\bstd::(thread|jthread|async|mutex|this_thread)\b", "a thread"),
    (r'#include "base/mutex\.h"', "a thread"),
]
# base/check.cpp says its last words on standard error, and nothing else may.
EXEMPT = {"base/check.cpp": {"a file or socket"}, "base/mutex.h": {"a thread"}}

# clang cannot check what a standard mutex guards.
BARE_MUTEX = re.compile(r"\bstd::(\w+_)?mutex\b")

# A decision must never follow the order of a hash table. A loop over one whose order does not
# matter says so: "// Any order: ..." on the line or the one above.
UNORDERED_NAME = re.compile(
    r"unordered_(?:map|set|multimap|multiset)<[^;=(]*>\s+(\w+)\s*(?:;|\{|=)")
RANGE_FOR = re.compile(r"for \([^;]*:\s*\*?(?:\w+(?:\.|->))*(\w+)\)")
ANY_ORDER = "// Any order:"


def modules_of(root):
    """Module name -> (folder under src, declared modules), from the CMakeLists.txt files."""
    found = {}
    for folder, _, files in os.walk(os.path.join(root, "src")):
        if "CMakeLists.txt" not in files:
            continue
        with open(os.path.join(folder, "CMakeLists.txt"), encoding="utf-8") as file:
            text = re.sub(r"#.*", "", file.read())
        for name, body in re.findall(r"holdfast_module\(\s*(\w+)([^)]*)\)", text):
            words = body.split()
            deps, into = [], None
            for word in words:
                if word in ("DEPS", "TEST_DEPS", "LIBRARIES", "APART", "EXCEPTIONS", "COLD"):
                    into = word
                elif into == "DEPS":
                    deps.append(word)
            test_deps = words[words.index("TEST_DEPS") + 1:] if "TEST_DEPS" in words else []
            test_deps = [word for word in test_deps if word in LEVELS]
            found[name] = (os.path.relpath(folder, os.path.join(root, "src")), deps, test_deps)
    return found


def owner(path, modules):
    """The module whose folder holds the file: the deepest one."""
    best = None
    for name, (folder, _, _) in modules.items():
        if path.startswith(folder + os.sep):
            if best is None or len(folder) > len(modules[best][0]):
                best = name
    return best


def check_arrows(modules):
    problems = []
    for name, (folder, deps, _) in sorted(modules.items()):
        if name not in LEVELS:
            problems.append(f"src/{folder}: module '{name}' has no level in check_layers.py")
            continue
        for dep in deps:
            if dep not in modules:
                problems.append(f"src/{folder}: DEPS names '{dep}', which is no module")
            elif LEVELS[dep] >= LEVELS[name]:
                problems.append(f"src/{folder}: '{name}' (level {LEVELS[name]}) may not need "
                                f"'{dep}' (level {LEVELS[dep]}): arrows point down")
    return problems


def is_for_tests(path):
    """Test files, and what they share, which is in a folder `testing` of its room."""
    return path.endswith(("_test.cpp", "_test.h")) or "/testing/" in path


def check_file(path, text, modules, unordered):
    problems = []
    name = owner(path, modules)
    if name is None:
        return [f"src/{path}: belongs to no module"]
    is_test = is_for_tests(path)
    allowed = set(modules[name][1]) | {name}
    if is_test:
        allowed |= set(modules[name][2])
    previous = ""
    for number, line in enumerate(text.splitlines(), 1):
        where = f"src/{path}:{number}"
        include = re.match(r'#include "([^"]+)"', line)
        if include:
            target = owner(include.group(1), modules)
            if "/testing/" in include.group(1) and not is_test:
                problems.append(f"{where}: includes {include.group(1)}, which is for tests")
            if target not in allowed:
                problems.append(f"{where}: {name} includes {include.group(1)} without declaring "
                                f"'{target}' in DEPS")
        if not is_test and path != "base/mutex.h" and BARE_MUTEX.search(line.split("//")[0]):
            problems.append(f"{where}: a mutex that clang cannot check; use base/mutex.h")
        if LEVELS.get(name, 9) < IO_LEVEL and not is_test:
            code = line if line.startswith("#include") else line.split("//")[0]
            for pattern, what in FORBIDDEN_BELOW:
                if re.search(pattern, code) and what not in EXEMPT.get(path, set()):
                    problems.append(f"{where}: {what} below the I/O line: {line.strip()}")
            loop = RANGE_FOR.search(code)
            if loop and loop.group(1) in unordered.get(name, set()):
                if ANY_ORDER not in line and ANY_ORDER not in previous:
                    problems.append(f"{where}: walks the hash table '{loop.group(1)}'; say "
                                    f"'{ANY_ORDER} ...' and why it does not matter, or sort")
        previous = line
    return problems


def check(root):
    modules = modules_of(root)
    problems = check_arrows(modules)
    sources, unordered = {}, {}
    for folder, _, files in os.walk(os.path.join(root, "src")):
        for file in sorted(files):
            if file.endswith((".h", ".cpp")):
                full = os.path.join(folder, file)
                with open(full, encoding="utf-8") as opened:
                    path = os.path.relpath(full, os.path.join(root, "src"))
                    sources[path] = opened.read()
                    names = unordered.setdefault(owner(path, modules), set())
                    names.update(UNORDERED_NAME.findall(sources[path]))
    for path, text in sorted(sources.items()):
        problems += check_file(path, text, modules, unordered)
    return problems, len(sources)


def self_test():
    good = {
        "base/CMakeLists.txt": "holdfast_module(base)",
        "base/a.h": "// A.\n#pragma once\n#include <vector>\n",
        "consensus/CMakeLists.txt": "holdfast_module(consensus DEPS base)",
        "consensus/engine.h": '// E.\n#include "base/a.h"\n',
        "consensus/raft/CMakeLists.txt": "holdfast_module(raft DEPS base consensus)",
        "consensus/raft/raft.cpp": '// R.\n#include "consensus/engine.h"\n#include "base/a.h"\n',
        "net/CMakeLists.txt": "holdfast_module(net DEPS base EXCEPTIONS)",
        "net/net.cpp": "// N.\n#include <thread>\n",
        "net/net_test.cpp": "// T.\nstd::mutex mutex;\n",
        "base/mutex.h": "// M.\n#include <mutex>\nstd::mutex mutex;\n",
    }
    bad = {
        "upward": {"base/CMakeLists.txt": "holdfast_module(base DEPS consensus)"},
        "sideways": {"env/CMakeLists.txt": "holdfast_module(env DEPS consensus)"},
        "unknown module": {"cellar/CMakeLists.txt": "holdfast_module(cellar)"},
        "undeclared": {"consensus/engine.h": '// E.\n#include "net/net.h"\n'},
        "fixture": {"net/net.cpp": '// N.\n#include "net/testing/proxy.h"\n'},
        "homeless": {"attic/x.h": "// X.\n"},
        "thread": {"base/a.h": "// A.\n#include <mutex>\n"},
        "lock": {"base/a.h": '// A.\n#include "base/mutex.h"\n'},
        "bare mutex": {"net/net.cpp": "// N.\nstd::mutex mutex;\n"},
        "bare shared mutex": {"net/net.cpp": "// N.\nstd::shared_mutex mutex;\n"},
        "clock": {"base/a.h": "// A.\nauto t = std::chrono::steady_clock::now();\n"},
        "file": {"base/a.h": "// A.\n#include <fstream>\n"},
        "random": {"base/a.h": "// A.\nstd::random_device d;\n"},
        "hash order": {"base/a.h": "// A.\nstd::unordered_map<int, int> by_id_;\n"
                                   "void f() { for (auto& x : by_id_) use(x); }\n"},
    }

    def in_src(files):
        return {f"src/{path}": text for path, text in files.items()}

    waived = {"base/a.h": "// A.\nstd::unordered_map<int, int> by_id_;\n// Any order: a sum.\n"
                          "void f() { for (auto& x : by_id_) use(x); }\n"}
    failures = try_rules(check, in_src(good), {name: in_src(one) for name, one in bad.items()})
    return failures + [f"a waived loop is refused: {p}"
                       for p in problems_in(check, in_src(good | waived))]


if __name__ == "__main__":
    sys.exit(run("check_layers", check, self_test))
