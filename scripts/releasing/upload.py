"""Publishes a signed folder. The release on GitHub is a draft until all else is uploaded. Its first
file is the checksums, so a repeated upload can prove that it continues with the same files."""
import json
import os
import tempfile
from pathlib import Path

from releasing import bill, checks, npm, settings, signing, sources
from releasing.files import SIGNATURE, SUMS, Files
from releasing.programs import Refusal, attempt, output, require, run

SITE_BRANCH = "gh-pages"


def release(action: str, *words: str | Path) -> list[str | Path]:
    return ["gh", "release", action, sources.tag(), "--repo", os.environ["GITHUB_REPOSITORY"],
            *words]


def earlier_attempt(files: Files, work: Path) -> tuple[str, bool]:
    """The release's state (missing, draft or published), and whether it has our checksums."""
    found = attempt(*release("view", "--json", "isDraft,assets"))
    if found.returncode != 0:
        if "release not found" in found.stderr:
            return "missing", False
        raise Refusal(f"GitHub does not show the release:\n{found.stderr.strip()}")
    fields = json.loads(found.stdout)
    has_sums = any(one["name"] == SUMS and one["state"] == "uploaded" for one in fields["assets"])
    if has_sums:
        output(*release("download", "--pattern", SUMS, "--dir", work))
        if (work / SUMS).read_bytes() != (files.folder / SUMS).read_bytes():
            raise Refusal(f"the release {sources.tag()} has files of another build. Upload the "
                          "files of that build: in the workflow, repeat only the job 'publish'.")
    elif not fields["isDraft"]:
        raise Refusal(f"the release {sources.tag()} was published by hand: delete it, but keep "
                      "its tag, and upload again")
    return "draft" if fields["isDraft"] else "published", has_sums


def log_in(work: Path) -> None:
    """The two programs keep the token in files of the temporary folder."""
    os.environ["REGISTRY_AUTH_FILE"] = str(work / "skopeo.json")
    os.environ["HELM_REGISTRY_CONFIG"] = str(work / "helm.json")
    for login in (["skopeo", "login"], ["helm", "registry", "login"]):
        output(*login, "--username", os.environ["GITHUB_ACTOR"], "--password-stdin",
               os.environ["RELEASE_REGISTRY"].split("/")[0], text=os.environ["GH_TOKEN"])


def push_site(files: Files, work: Path) -> None:
    """The branch has one commit, with the site of the newest release."""
    site = work / "site"
    site.mkdir()
    output("tar", "-xzf", files.site, "-C", site, "--strip-components=1")
    (site / ".nojekyll").touch()  # the pages are finished: GitHub must not render them again
    git: list[str | Path] = ["git", "-C", site]
    output(*git, "init", "--quiet")
    output(*git, "add", "--force", ".")
    output(*git, "-c", f"user.name={os.environ['GITHUB_ACTOR']}", "-c", "user.email=",
           "commit", "--quiet", "--message", f"The manual of {sources.tag()}")
    run(*git, "-c", "credential.helper=", "-c", "credential.helper=!gh auth git-credential",
        "push", "--force", f"{settings.repository_address()}.git", f"HEAD:refs/heads/{SITE_BRANCH}")
    # A push with a workflow's token need not start a build of the pages.
    output("gh", "api", "--method", "POST", f"repos/{os.environ['GITHUB_REPOSITORY']}/pages/builds")


def require_ready(files: Files) -> None:
    require("gh", "git", "helm", "npm", "skopeo", "ssh-keygen", "tar")
    checks.require_ready(*(npm.problems_of_login() if settings.uses_npm() else ()))
    signing.require_signed(files)
    if (built := bill.commit_of(files)) != sources.commit():
        raise Refusal(f"the files were built from {built}, not from {sources.tag()}: build again")


def publish(folder: Path) -> None:
    files, tag = Files(folder, sources.version()), sources.tag()
    require_ready(files)
    with tempfile.TemporaryDirectory() as name:
        work = Path(name)
        state, has_sums = earlier_attempt(files, work)
        if state == "published":
            print(f"{tag} is already published with these files.")
            return
        packages = npm.unpublished(files) if settings.uses_npm() else []
        log_in(work)

        if state == "missing":
            notes = work / "notes.md"
            notes.write_text(sources.notes(str(settings.repository_address())), encoding="utf-8")
            run(*release("create", "--draft", "--verify-tag", "--notes-file", notes,
                         "--title", f"Holdfast {sources.version()}"))
        if not has_sums:
            run(*release("upload", "--clobber", folder / SUMS))
        run(*release("upload", "--clobber", folder / SIGNATURE, *files.payload()))
        run("skopeo", "copy", "--preserve-digests", f"oci-archive:{files.image}",
            f"docker://{settings.image_name()}:{sources.version()}")
        run("helm", "push", files.chart, f"oci://{settings.image_name()}/charts")
        push_site(files, work)
        # Late, because only this step cannot be undone.
        for package in packages:
            npm.publish(package)
        run(*release("edit", "--draft=false"))
    print(f"{tag} is published.")
