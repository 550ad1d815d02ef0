#!/usr/bin/env python3
"""Holds the house to its plan: which room may include which, and what must never be found below the
I/O line. The arrows are the DEPS that each CMakeLists.txt declares; the levels are listed here.

usage: check_layers.py [--self-test]"""
import os
import re
import sys

from check import problems_in, run, try_rules

# The folders of each level. A subfolder that is not listed has the level of its folder. Within a
# level, DEPS gives the order.
LEVELS = {
    0: "base",
    1: "crypto pairing placement mnemonic age solidity",
    2: "consensus consensus/pow/headers env chain ethereum private/sealing",
    3: "consensus/raft consensus/paxos consensus/bft consensus/pow private ledger evm mempool "
       "session journal health links archive imported",
    4: "node diagnosis console",
    5: "api rpc_client net sockets storage pkcs11 sim dev log_index imported/explore "
       "solidity/folder oidc stages",
    6: "app gateway",
}
IO_LEVEL = 5  # below it: no threads, clocks, files, sockets, global randomness

# No module of the first pattern may depend on one of the second, even through other modules.
ENGINES = "raft|paxos|bft|pow|private_engine"
LEDGER = "ledger|ledger_.*|evm|mempool"
SEPARATIONS = [
    (ENGINES, ENGINES, "an engine sees no other engine"),
    (ENGINES, LEDGER, "an engine orders bytes, and sees no ledger"),
    (ENGINES, "journal|session|health", "an engine returns effects, and the node executes them"),
    (LEDGER + "|journal|session|health", ENGINES, "it must work with every engine"),
    ("sim_model", "sim_world", "the model must be independent of the world that it checks"),
    ("sim_world", "sim_model", "the world must be independent of the model that checks it"),
    ("app", "sim_(?!options).*", "the simulator is a separate program"),
    (".*", "api|consensus_testing", "that module is only for TEST_DEPS"),
]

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
            deps, test_deps, into = [], [], None
            for word in words:
                if word in ("DEPS", "TEST_DEPS", "LIBRARIES", "EXCEPTIONS", "COLD"):
                    into = word
                elif into == "DEPS":
                    deps.append(word)
                elif into == "TEST_DEPS":
                    test_deps.append(word)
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


def level_of(folder):
    """None if neither the folder nor one around it is listed."""
    for level, folders in LEVELS.items():
        if folder in folders.split():
            return level
    return level_of(os.path.dirname(folder)) if folder else None


def paths_from(name, modules):
    """Each module that `name` depends on, directly or not, with a shortest path to it."""
    paths, queue = {}, [[name]]
    for path in queue:
        for dep in modules[path[-1]][1]:
            if dep in modules and dep not in paths:
                paths[dep] = path + [dep]
                queue.append(paths[dep])
    return paths


def check_arrows(modules):
    problems = []
    levels = {name: level_of(folder) for name, (folder, _, _) in modules.items()}
    for name, (folder, deps, _) in sorted(modules.items()):
        if levels[name] is None:
            problems.append(f"src/{folder}: module '{name}' has no level in check_layers.py")
            continue
        for dep in deps:
            if dep not in modules:
                problems.append(f"src/{folder}: DEPS names '{dep}', which is no module")
            elif levels[dep] is not None and levels[dep] > levels[name]:
                problems.append(f"src/{folder}: '{name}' (level {levels[name]}) may not need "
                                f"'{dep}' (level {levels[dep]}): arrows never point up")
        for dep, path in paths_from(name, modules).items():
            reasons = ["dependencies form a circle"] if dep == name else [
                reason for users, used, reason in SEPARATIONS
                if re.fullmatch(users, name) and re.fullmatch(used, dep)]
            problems += [f"src/{folder}: {' -> '.join(path)}: {reason}" for reason in reasons]
    return problems


def check_top_folders(modules: dict[str, tuple[str, list[str], list[str]]]) -> list[str]:
    """Two top folders can need each other, although none of their modules are in a circle."""
    top = {name: folder.split(os.sep)[0] for name, (folder, _, _) in modules.items()}
    folders: dict[str, tuple[str, list[str], list[str]]] = {
        folder: (folder, [], []) for folder in top.values()}
    for name, (_, deps, _) in sorted(modules.items()):
        folders[top[name]][1].extend(top[dep] for dep in deps
                                     if dep in top and top[dep] != top[name])
    return [f"src/{folder}: {' -> '.join(path)}: top folders form a circle"
            for folder in sorted(folders) if (path := paths_from(folder, folders).get(folder))]


def is_for_tests(path):
    """Test files, and what they share, which is in a folder `testing` of its room."""
    return path.endswith("_test.cpp") or "/testing/" in path


def check_file(path, text, modules, unordered):
    problems = []
    name = owner(path, modules)
    if name is None:
        return [f"src/{path}: belongs to no module"]
    is_test = is_for_tests(path)
    if path.endswith("_test.h") and not is_test:
        return [f"src/{path}: move this fixture into the folder `testing` of its module"]
    is_below_io = level_of(modules[name][0]) in range(IO_LEVEL)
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
        if is_below_io and not is_test:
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
    problems = check_arrows(modules) + check_top_folders(modules)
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


def try_arrows():
    """Each case is a path of dependencies, and a part of its problem. None: it is allowed."""
    folders = {"raft": "consensus/raft", "bft": "consensus/bft", "rpc_client": "rpc_client"}
    cases = {
        "gateway rpc_client api_wire chain env": None, "app sim_options": None,
        "app_sim sim_world raft consensus": None,
        "chain raft": "point up", "rpc_client gateway": "point up", "node api_wire": "point up",
        "net cellar": "no level", "net sockets storage net": "circle",
        "raft bft": "no other engine", "raft archive ledger_state": "no ledger",
        "raft journal": "effects", "ledger bft": "every engine",
        "sim_model sim_plan sim_world": "the model must", "sim_world sim_model": "the world must",
        "app app_cli sim_plan": "separate program", "dev api": "TEST_DEPS",
    }
    failures = []
    for path, expected in cases.items():
        names = path.split()
        modules = {name: (folders.get(name, name.replace("_", "/")), [], []) for name in names}
        for name, dep in zip(names, names[1:]):
            modules[name][1].append(dep)
        problems = check_arrows(modules)
        if not (any(expected in one for one in problems) if expected else not problems):
            failures.append(f"{path}: expected {expected}, found {problems}")
    # A renamed module must not leave its rule without effect.
    real = modules_of(os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
    return failures + [f"SEPARATIONS: no module matches '{pattern}'"
                       for users, used, _ in SEPARATIONS for pattern in f"{users}|{used}".split("|")
                       if not any(re.fullmatch(pattern, name) for name in real)]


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
        "upward": {"env/CMakeLists.txt": "holdfast_module(env DEPS net)"},
        "circle": {"net/CMakeLists.txt": "holdfast_module(net DEPS base net)"},
        "circle of top folders": {"env/CMakeLists.txt": "holdfast_module(env DEPS consensus)",
                                  "consensus/raft/CMakeLists.txt":
                                      "holdfast_module(raft DEPS base consensus env)"},
        "unknown module": {"cellar/CMakeLists.txt": "holdfast_module(cellar)"},
        "undeclared": {"consensus/engine.h": '// E.\n#include "net/net.h"\n'},
        "fixture": {"net/net.cpp": '// N.\n#include "net/testing/proxy.h"\n'},
        "misplaced fixture": {"net/proxy_test.h": "// P.\n"},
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
    failures += try_arrows()
    return failures + [f"a waived loop is refused: {p}"
                       for p in problems_in(check, in_src(good | waived))]


if __name__ == "__main__":
    sys.exit(run("check_layers", check, self_test))
