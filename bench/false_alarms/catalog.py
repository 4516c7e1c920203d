"""The systems and their known bugs, how a system is built, and what its results depend on."""

import hashlib
import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Iterable
from dataclasses import dataclass, field
from pathlib import Path

from outcomes import Finding

SOURCES = Path(__file__).resolve().parent
SERVICE_RECIPES = ["postgres", "redis"]


class BuildError(Exception):
    """A system could not be built."""


@dataclass(frozen=True)
class KnownBug:
    """A row of known_bugs.toml, which describes the fields."""

    systems: list[str]
    symptom: str
    evidence: str
    checkers: list[str]
    pattern: str = ""
    needs_unsynced_reads: bool = False
    needs_uncommitted_transaction: bool = False
    needs_stranded_jobs: bool = False

    def matches(self, system: str, finding: Finding) -> bool:
        is_ours = system in self.systems and finding.checker in self.checkers
        if self.needs_unsynced_reads and not finding.is_from_unsynced_reads:
            return False
        if self.needs_uncommitted_transaction and not finding.has_uncommitted_transaction:
            return False
        if self.needs_stranded_jobs and not finding.lacks_only_stranded_jobs:
            return False
        return is_ours and bool(re.search(self.pattern, finding.reason))


@dataclass(frozen=True)
class System:
    """A row of systems.toml, which describes the fields."""

    name: str
    folder: Path  # A bundled recipe has none at this path.
    flags: list[str] = field(default_factory=list)
    build: list[str] = field(default_factory=list)
    weight: int = 1

    def source_digest(self) -> str:
        return digest(repr((self.flags, self.build)), [self.folder])


def read_known_bugs(catalog: Path) -> list[KnownBug]:
    rows = tomllib.loads((catalog / "known_bugs.toml").read_text())["bug"]
    return [KnownBug(**row) for row in rows]


def read_systems(catalog: Path) -> list[System]:
    rows = tomllib.loads((catalog / "systems.toml").read_text())["system"]
    return [System(folder=catalog / "systems" / row["name"], **row) for row in rows]


def digest(text: str, paths: Iterable[Path]) -> str:
    """A hash of the text and of the files at or below the paths, wherever these are."""
    result = hashlib.sha256(text.encode())
    for path in paths:
        for file in [path, *sorted(path.rglob("*"))]:
            if file.is_file() and "__pycache__" not in file.parts:
                result.update(bytes(file.relative_to(path)))
                result.update(hashlib.sha256(file.read_bytes()).digest())
    return result.hexdigest()[:12]


def programs_of(faultrig: Path) -> list[Path]:
    """An installed faultrig is a small launcher for the program in libexec."""
    return [faultrig, faultrig.parent.parent / "libexec/faultrig/faultrig"]


def build_times(faultrig: Path) -> list[int]:
    return [path.stat().st_mtime_ns for path in programs_of(faultrig) if path.exists()]


def fingerprint(system: System, faultrig: Path) -> str:
    """Results may be added up only if they have the same fingerprint."""
    recipes = faultrig.parent.parent / "share/faultrig/targets"
    if not recipes.is_dir():
        recipes = SOURCES.parent.parent / "targets"
    used = [recipes / name for name in [system.name, *SERVICE_RECIPES]]
    return digest(system.source_digest(), programs_of(faultrig) + used)


def build(system: System, output: Path) -> str:
    """Builds a copy of the system if there is no current one, and returns its target argument."""
    copy = output / "systems" / system.name
    stamp, log = copy / ".built", copy / "build.txt"
    # A virtual environment does not survive a move.
    wanted = f"{system.source_digest()} {copy}"
    if not stamp.exists() or stamp.read_text() != wanted:
        shutil.rmtree(copy, ignore_errors=True)
        if system.folder.is_dir():
            shutil.copytree(system.folder, copy)
        copy.mkdir(parents=True, exist_ok=True)
        print(f"preparing {system.name}", file=sys.stderr)
        environment = os.environ | {
            "GOMODCACHE": str(output / "cache/go"),
            "GOFLAGS": "-modcacherw",  # Otherwise the output folder could not be deleted.
        }
        for command in system.build:
            with log.open("a") as file:
                result = subprocess.run(
                    command, shell=True, cwd=copy, env=environment, stdin=subprocess.DEVNULL,
                    stdout=file, stderr=file,
                )
            if result.returncode != 0:
                last_line = log.read_text(errors="replace").strip().rpartition("\n")[2]
                raise BuildError(f"could not be built: {last_line:.200} ({os.path.relpath(log)})")
        stamp.write_text(wanted)
    return str(copy / "target.toml") if system.folder.is_dir() else system.name
