"""Where a release goes. Every name comes from the environment: from the variables that GitHub gives
to a workflow, or from the settings that docs/internals/releasing.md lists."""
import os

MAINTAINER = "RELEASE_MAINTAINER"
NPM_OWNER = "RELEASE_NPM_OWNER"
WITHOUT_NPM = "-"  # no account can have this name
REQUIRED = ("GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_REF_NAME", "GITHUB_ACTOR", "GH_TOKEN",
            "RELEASE_REGISTRY", MAINTAINER, NPM_OWNER)


def repository_address() -> str | None:
    server, name = os.environ.get("GITHUB_SERVER_URL"), os.environ.get("GITHUB_REPOSITORY")
    return f"{server}/{name}" if server and name else None


def image_name() -> str:
    """Registries refuse capitals, which the name of a repository can have."""
    return f"{os.environ['RELEASE_REGISTRY']}/{os.environ['GITHUB_REPOSITORY']}".lower()


def uses_npm() -> bool:
    return os.environ.get(NPM_OWNER) != WITHOUT_NPM
