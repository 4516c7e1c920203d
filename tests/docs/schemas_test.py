"""Checks the JSON Schemas with a public validator: schemas_test.py FAULTRIG [FOLDER...]

Every input file in the repository and in the folders must pass the schema of its format, and so
must what `faultrig init` writes. Typical mistakes must fail, in the schema and in faultrig.
"""
import json
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

try:
    import jsonschema
except ImportError:
    print("SKIPPED: this needs python3-jsonschema")
    sys.exit(77)

ROOT = Path(__file__).resolve().parents[2]
FAULTRIG = str(Path(sys.argv[1]).resolve())
FOLDERS = [ROOT / name for name in ("targets", "labs", "kits", "integrations", "bench")]
FOLDERS += [Path(name) for name in sys.argv[2:]]

MANIFEST = 'name = "x"\nworkloads = ["register"]\n'
NODE = '[node]\ncommand = ["true"]\n'
PLAN = '[run]\ntarget = "raft_kv"\nbackend = "sim"\n'
SUITE = '[matrix]\ntargets = ["raft_kv"]\n'
LAB = ('[lab]\nname = "x"\n[[program]]\nfile = "a"\ncommand = ["a"]\n[run]\nworkload = "set"\n'
       '[[item]]\nid = "a"\nguarantee = "safe"\n')
# A format, a valid beginning, and a last line that spoils it.
MISTAKES = [
    ("manifest", MANIFEST + NODE, "prot = 8080"),
    ("manifest", MANIFEST + NODE, "port = 70000"),
    ("manifest", MANIFEST + NODE, 'port = "8080"'),
    ("manifest", MANIFEST + NODE, "environment = { PORT = 8080 }"),
    ("manifest", MANIFEST + NODE + "[setup]\n", 'command = "make install"'),
    ("manifest", MANIFEST + NODE + "[ready]\n", "within = 30"),
    ("manifest", MANIFEST + NODE + "[ready]\n", 'within = "30 seconds"'),
    ("manifest", MANIFEST + NODE, "[recover]"),
    ("manifest", MANIFEST + NODE + "[client]\n", 'protocol = "postgresql"'),
    ("manifest", MANIFEST + NODE + "[client]\n", 'consistency = ["linearizable"]'),
    ("manifest", MANIFEST + '[services.api]\ncommand = ["true"]\nport = 80\n', 'depends = ["db"]'),
    ("plan", PLAN, "nodes = 0"),
    ("plan", PLAN, 'duration = "30s"'),
    ("plan", PLAN, 'workload = "registers"'),
    ("plan", PLAN + "[nemesis]\n", 'faults = ["partiton"]'),
    ("plan", PLAN + '[nemesis]\nfaults = ["packet"]\n[nemesis.packet]\n', "loss_percent = 150"),
    ("plan", PLAN + "[workload]\n", "key = 3"),
    ("suite", SUITE, "seed = 3"),
    ("suite", SUITE + "[gate]\n", 'unknown = "ignore"'),
    ("lab", LAB, 'points = "10"'),
    ("lab", LAB, 'visibility = "secret"'),
]
COMMANDS = {"manifest": ["run", "./manifest.toml"], "plan": ["run", "--plan", "./plan.toml"],
            "suite": ["suite", "./suite.toml"], "lab": ["lab", "check", "."]}


def errors(schema_file, text):
    schema = json.loads(schema_file.read_text())
    # A validator for TOML sees a date as a string.
    document = json.loads(json.dumps(tomllib.loads(text), default=str))
    return [f"{list(error.path)}: {error.message[:200]}"
            for error in jsonschema.Draft7Validator(schema).iter_errors(document)]


def schema_of(name):
    return ROOT / "integrations/schemas" / f"{name}.json"


def format_of(table):
    for key, name in (("workloads", "manifest"), ("lab", "lab"), ("matrix", "suite"),
                      ("solution", "solutions"), ("include", "solutions"), ("hosts", "hosts"),
                      ("run", "plan"), ("nemesis", "plan")):
        if key in table:
            return name
    return None


class Schemas(unittest.TestCase):
    def test_are_valid_schemas(self):
        for file in (ROOT / "integrations/schemas").iterdir():
            jsonschema.Draft7Validator.check_schema(json.loads(file.read_text()))

    def test_accept_every_input_file(self):
        counts = {}
        for file in (file for folder in FOLDERS for file in sorted(folder.rglob("*.toml"))):
            text = file.read_text(encoding="utf-8-sig")
            table = tomllib.loads(text)
            if set(table) == {"schedule"}:  # a lab includes it
                text, name = LAB + text, "lab"
            elif set(table) == {"seeds"}:  # hidden.toml has this key of [lab]
                text, name = LAB.replace("[lab]\n", "[lab]\n" + text + "\n"), "lab"
            else:
                name = format_of(table)
            if name is None:  # the benchmarks' own tables, and the seeds that a suite keeps
                self.assertTrue(ROOT / "bench" in file.parents or file.name == "seeds.toml", file)
                continue
            counts[name] = counts.get(name, 0) + 1
            with self.subTest(file=str(file)):
                self.assertEqual(errors(schema_of(name), text), [])
        print(counts)
        self.assertLessEqual({"manifest", "plan", "suite", "lab", "solutions"}, set(counts))

    def test_refuse_what_faultrig_refuses(self):
        for name, beginning, mistake in MISTAKES:
            with self.subTest(mistake=mistake), tempfile.TemporaryDirectory() as folder:
                self.assertEqual(errors(schema_of(name), beginning), [])
                self.assertNotEqual(errors(schema_of(name), beginning + mistake), [])
                Path(folder, f"{name}.toml").write_text(beginning + mistake)
                result = subprocess.run([FAULTRIG, *COMMANDS[name]], cwd=folder, text=True,
                                        capture_output=True, check=False)
                self.assertEqual(result.returncode, 254, result.stderr)
                self.assertIn(f"{name}.toml:{len(beginning.splitlines()) + 1}:", result.stderr)

    def test_are_where_init_points(self):
        for arguments in ([], ["http"], ["shop"], ["python"]):
            with self.subTest(arguments=arguments), tempfile.TemporaryDirectory() as folder:
                subprocess.run([FAULTRIG, "init", *arguments], cwd=folder, capture_output=True,
                               check=True)
                files = list(Path(folder).glob("*.toml"))
                self.assertTrue(files)
                for file in files:
                    text = file.read_text()
                    word, path = text.splitlines()[0].split()
                    self.assertEqual(word, "#:schema")
                    self.assertEqual(errors(Path(folder, path), text), [])


unittest.main(argv=sys.argv[:1])
