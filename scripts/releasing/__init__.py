"""The steps of scripts/release."""
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
