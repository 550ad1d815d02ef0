"""The bill of materials of a release, in CycloneDX: each file, and below it what the file contains.
It is read from the finished files, so it cannot describe another build."""
import io
import json
import re
import subprocess
import tarfile
from pathlib import Path
from typing import Any
from urllib.parse import quote

from releasing import sources
from releasing.files import NPM_MANIFEST, Files, digest, json_in, member
from releasing.programs import output

Component = dict[str, Any]
PROGRAM_BILL = "holdfast.cdx.json"  # packaging/parts.cmake writes it
COMMIT = "holdfast:commit"


def in_archive(file: Path) -> list[Component]:
    return list(json_in(file, PROGRAM_BILL)["components"])


def in_debian_package(file: Path) -> list[Component]:
    content = subprocess.run(["dpkg-deb", "--fsys-tarfile", file], stdout=subprocess.PIPE,
                             check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(content)) as archive:
        return list(json.loads(member(archive, PROGRAM_BILL))["components"])


def debian_component(paragraph: str) -> Component:
    fields = dict(line.split(": ", 1) for line in paragraph.splitlines()
                  if ": " in line and not line.startswith(" "))
    name, version = fields["Package"], fields["Version"]
    return {"type": "library", "name": name, "version": version,
            "purl": f"pkg:deb/debian/{quote(name)}@{quote(version, safe=':')}"
                    f"?arch={fields['Architecture']}"}


def in_image(file: Path) -> list[Component]:
    """Debian's packages that are installed there, and what the program was built with."""
    def blob(reference: dict[str, str]) -> str:
        return reference["digest"].replace(":", "/")
    [manifest] = json_in(file, "index.json")["manifests"]
    [layer] = json_in(file, blob(manifest))["layers"]
    with tarfile.open(file) as image:
        packed = member(image, blob(layer))
    with tarfile.open(fileobj=io.BytesIO(packed)) as root:
        status = member(root, "var/lib/dpkg/status").decode()
        built_with = json.loads(member(root, PROGRAM_BILL))["components"]
    installed = [debian_component(paragraph) for paragraph in status.strip().split("\n\n")]
    return [*(one for one in installed if one["name"] != "holdfast"), *built_with]


def in_site(file: Path) -> list[Component]:
    """The site has a notice for each Debian package that gave it a style sheet or an icon."""
    with tarfile.open(file) as archive:
        names = re.findall(r"/copyright-(\S+)\.txt$", "\n".join(archive.getnames()), re.M)
    return [debian_component(output("dpkg-query", "--status", name)) for name in names]


def needed_from_npm(file: Path) -> list[Component]:
    return [{"type": "library", "name": name, "version": version,
             "purl": f"pkg:npm/{quote(name)}@{version}"}
            for name, version in json_in(file, NPM_MANIFEST).get("dependencies", {}).items()]


def write(files: Files) -> None:
    program, launcher, *libraries = files.npm.values()
    site = in_site(files.site)
    contents = [
        (files.archive, "application", in_archive(files.archive) + site),
        (files.debian, "application", in_debian_package(files.debian) + site),
        (files.image, "container", in_image(files.image) + site),
        (program, "application", in_archive(program)),
        (launcher, "application", needed_from_npm(launcher)),
        *((file, "library", needed_from_npm(file)) for file in libraries),
        (files.chart, "file", []),
        (files.site, "file", site)]
    version = sources.version()
    bill = {
        "bomFormat": "CycloneDX", "specVersion": "1.6", "version": 1,
        "metadata": {"component": {"type": "application", "name": "holdfast", "version": version},
                     "properties": [{"name": COMMIT, "value": sources.commit()}]},
        "components": [{"type": kind, "name": file.name, "version": version,
                        "hashes": [{"alg": "SHA-256", "content": digest(file).hex()}],
                        "components": parts} for file, kind, parts in contents]}
    files.bill.write_text(json.dumps(bill, indent=2) + "\n", encoding="utf-8")


def commit_of(files: Files) -> str:
    properties = json.loads(files.bill.read_bytes())["metadata"]["properties"]
    return str({one["name"]: one["value"] for one in properties}[COMMIT])
