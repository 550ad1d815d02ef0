"""Checksums of all files, and one signature of the checksums in OpenSSH's format, which users
verify offline with ssh-keygen."""
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from releasing import ROOT, sources
from releasing.files import SIGNATURE, SUMS, Files, digest
from releasing.programs import Refusal, attempt, output, require

KEY = "RELEASE_SIGNING_KEY"
SIGNERS = "packaging/holdfast.signers"
# docs/start/install.md gives both words to users.
SIGNER = "holdfast"
NAMESPACE = "holdfast-release"


def checksums(files: Files) -> str:
    return "".join(f"{digest(file).hex()}  {file.name}\n" for file in files.payload())


def require_unchanged(files: Files) -> None:
    listed = (files.folder / SUMS).read_text(encoding="utf-8")
    if listed != (found := checksums(files)):
        names = {line.split()[-1] for line in set(listed.splitlines()) ^ set(found.splitlines())
                 if line.strip()}
        raise Refusal(f"these files differ from {SUMS}, so build again: {' '.join(sorted(names))}")


@contextmanager
def temporary_file(text: str) -> Iterator[Path]:
    """Only this user can read it."""
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        file.write(text.strip() + "\n")
        file.flush()
        yield Path(file.name)


def signature_of(text: str, key: str) -> str:
    require("ssh-keygen")
    if not key:
        raise Refusal(f"{KEY} is not set: it must hold the private key that signs releases")
    with temporary_file(key) as file:
        # With an empty passphrase, an encrypted key fails here instead of waiting at a prompt.
        if attempt("ssh-keygen", "-y", "-P", "", "-f", file).returncode != 0:
            raise Refusal(f"{KEY} must hold a private key of OpenSSH without a passphrase")
        return output("ssh-keygen", "-Y", "sign", "-n", NAMESPACE, "-f", file, text=text) + "\n"


def is_trusted(text: str, signature: str) -> bool:
    """Whether users who have the repository's public key would accept the signature."""
    if not (ROOT / SIGNERS).is_file():
        raise Refusal(f"{SIGNERS} is missing: commit the public key, which users verify with")
    with temporary_file(signature) as file:
        return attempt("ssh-keygen", "-Y", "verify", "-f", SIGNERS, "-I", SIGNER, "-n", NAMESPACE,
                       "-s", file, text=text).returncode == 0


def sign(folder: Path, key: str) -> None:
    require_unchanged(Files(folder, sources.version()))
    signature = signature_of((folder / SUMS).read_text(encoding="utf-8"), key)
    (folder / SIGNATURE).write_text(signature, encoding="utf-8")
    print(f"Signed {SUMS}.")


def require_signed(files: Files) -> None:
    require_unchanged(files)
    if not (files.folder / SIGNATURE).is_file():
        raise Refusal(f"{SIGNATURE} is missing: run scripts/release sign")
    if not is_trusted((files.folder / SUMS).read_text(encoding="utf-8"),
                      (files.folder / SIGNATURE).read_text(encoding="utf-8")):
        raise Refusal(f"no key in {SIGNERS} made {SIGNATURE}: sign again with the right key")
