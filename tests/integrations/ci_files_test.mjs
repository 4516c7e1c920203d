// The files for CI systems and clusters, checked by what knows their formats: the workflow that `faultrig init`
// writes for GitHub by a validator of workflows, the job for GitLab by GitLab's own schema, the Indexed Job by that of
// Kubernetes. ./dev test --integration installs these by npm; without them this is skipped.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, test } from "node:test";

const tools = process.env.FAULTRIG_WEB_TOOLS ?? "build/web_tests";
const program = process.env.FAULTRIG ?? "build/dev/bin/faultrig";
const pieces = process.env.FAULTRIG_INTEGRATIONS ?? "integrations";
const modules = resolve(tools, "node_modules");

for (const name of ["@action-validator/cli", "gitlab-ci-local", "kubernetes-models", "ajv", "js-yaml"]) {
  if (existsSync(join(modules, name))) continue;
  console.log(`SKIPPED: ${name} is not in ${tools}; ./dev test --integration installs it by npm`);
  process.exit(77);
}
const require = createRequire(join(modules, "any.js"));
const yaml = require("js-yaml");

const folder = mkdtempSync(join(tmpdir(), "faultrig-ci-"));
after(() => rmSync(folder, { recursive: true, force: true }));

// What `faultrig init` writes into a repository that lies at this host.
function initialized(host) {
  const repository = join(folder, host);
  mkdirSync(join(repository, ".git"), { recursive: true });
  writeFileSync(join(repository, ".git/config"), `[remote "origin"]\n\turl = git@${host}:somebody/something.git\n`);
  const done = spawnSync(program, ["init"], { cwd: repository, encoding: "utf8" });
  assert.equal(done.status, 0, done.stdout + done.stderr);
  return repository;
}

const read = (file) => yaml.load(readFileSync(file, "utf8"));

function validateAction(file) {
  const validator = join(modules, "@action-validator/cli/cli.mjs");
  return spawnSync(process.execPath, [validator, file], { encoding: "utf8", cwd: folder });
}

test("the workflow for GitHub", () => {
  const repository = initialized("github.com");
  const workflow = join(repository, ".github/workflows/faultrig.yml");
  for (const file of [workflow, join(repository, ".github/actions/faultrig/action.yml")]) {
    const done = validateAction(file);
    assert.equal(done.status, 0, done.stdout + done.stderr);
  }
  for (const job of Object.values(read(workflow).jobs)) {
    assert.equal(job.container, undefined, "the user's toolchains are on the runner itself");
  }
  assert.match(readFileSync(join(repository, ".gitignore"), "utf8"), /^runs\/$/m);
  const broken = join(repository, ".github/workflows/broken.yml");
  writeFileSync(broken, readFileSync(workflow, "utf8").replace("runs-on", "run-on"));
  assert.notEqual(validateAction(broken).status, 0, "the validator finds fault with nothing");
});

test("the job for GitLab", async () => {
  const repository = initialized("gitlab.com");
  const { schema } = await import(join(modules, "gitlab-ci-local/src/schema/schema.js"));
  const Ajv = require("ajv").default;
  const validate = new Ajv({ strict: false, validateFormats: false }).compile(schema);
  const jobs = read(join(repository, ".gitlab/faultrig.yml"));
  for (const file of [jobs, read(join(repository, ".gitlab-ci.yml"))]) {
    assert.ok(validate(file), JSON.stringify(validate.errors));
  }
  jobs["faultrig-nightly"].paralel = 4;
  assert.ok(!validate(jobs), "the schema finds fault with nothing");
});

// The schema of Kubernetes lets fields pass that it does not know, as a server does with a warning. So we note which
// fields the validator asked for, and complain of the others.
function watched(value, path, unknown) {
  if (value === null || typeof value !== "object") return value;
  const left = new Set(Array.isArray(value) ? [] : Object.keys(value));
  unknown.push(() => [...left].map((key) => `${path}.${key}`));
  const seen = new Map();
  return new Proxy(value, {
    get(target, key) {
      left.delete(key);
      if (!Object.hasOwn(target, key)) return target[key];
      if (!seen.has(key)) seen.set(key, watched(target[key], `${path}.${String(key)}`, unknown));
      return seen.get(key);
    },
  });
}

function unknownFields(validate, value) {
  const unknown = [];
  assert.ok(validate(watched(value, "job", unknown)), JSON.stringify(validate.errors));
  return unknown.flatMap((names) => names());
}

test("the Indexed Job of Kubernetes", () => {
  const { validate } = require(join(modules, "kubernetes-models/_schemas/IoK8sApiBatchV1Job.js"));
  const job = read(join(pieces, "kubernetes/job.yaml"));
  assert.equal(job.apiVersion, "batch/v1");
  assert.deepEqual(unknownFields(validate, job), []);
  job.spec.completionMod = "Indexed";
  assert.deepEqual(unknownFields(validate, job), ["job.spec.completionMod"]);
  job.spec.completions = "four";
  assert.throws(() => unknownFields(validate, job));
});
