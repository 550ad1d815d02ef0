"""The names of a release's files, and what its archives contain."""
import hashlib
import json
import tarfile
from pathlib import Path
from typing import Any

from releasing.programs import Refusal

SUMS = "SHA256SUMS"
SIGNATURE = "SHA256SUMS.sig"
LIBRARIES = ("client", "links")  # folders of library/, each with a package for npm
NPM_MANIFEST = "package/package.json"


class Files:
    def __init__(self, folder: Path, version: str) -> None:
        self.folder = folder
        self.archive = folder / f"holdfast-{version}-portable-linux-x86_64.tar.gz"
        self.debian = folder / f"holdfast_{version}_amd64.deb"
        self.image = folder / f"holdfast-{version}.oci.tar"
        # Helm's own name for the chart is that of the package for npm.
        self.chart = folder / f"holdfast-chart-{version}.tgz"
        self.site = folder / f"holdfast-site-{version}.tar.gz"
        self.bill = folder / f"holdfast-{version}.cdx.json"
        # In the order of their upload: the launcher needs the program.
        names = ("holdfast-linux-x64", "holdfast", *(f"holdfast-{name}" for name in LIBRARIES))
        self.npm = {name: folder / f"{name}-{version}.tgz" for name in names}

    def payload(self) -> list[Path]:
        """All files that the checksums cover."""
        return sorted([self.archive, self.debian, self.image, self.chart, self.site, self.bill,
                       *self.npm.values()])


def digest(file: Path, algorithm: str = "sha256") -> bytes:
    with file.open("rb") as content:
        return hashlib.file_digest(content, algorithm).digest()


def member(archive: tarfile.TarFile, ending: str) -> bytes:
    """The first file of the archive whose path ends so."""
    for entry in archive:
        if entry.name.endswith(ending) and (content := archive.extractfile(entry)):
            return content.read()
    raise Refusal(f"{archive.name or 'an archive'!s} lacks {ending}")


def json_in(file: Path, ending: str) -> Any:
    with tarfile.open(file) as archive:
        return json.loads(member(archive, ending))
