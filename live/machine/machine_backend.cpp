#include "live/machine/machine_backend.hpp"

#include <fmt/format.h>
#include <sys/statvfs.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string_view>
#include <thread>

#include "harness/errors.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "live/backend_keys.hpp"
#include "live/local/local_cluster.hpp"
#include "live/machine/emulator.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// The emulator itself, with the code that it has translated.
constexpr std::int64_t emulator_mb = 400;
#ifdef __x86_64__
constexpr const char* remedy = "sudo apt-get install --no-install-recommends qemu-system-x86";
#else
constexpr const char* remedy = "use --backend sim or --backend local";
#endif

// Below 7 the options for counting mean something else.
constexpr int oldest_version = 7;
// The gate depends on QEMU's internals, and is tested with the releases of Debian 12 and 13.
constexpr int newest_version = 10;
constexpr std::string_view tested_versions[] = {"7.2.", "10.0."};

std::int64_t free_memory_mb() {
  std::ifstream file("/proc/meminfo");
  for (std::string name; file >> name;) {
    std::int64_t kilobytes = 0;
    if (name == "MemAvailable:" && file >> kilobytes) return kilobytes / 1024;
  }
  return INT64_MAX / 2;
}

// A container sees the memory of its host. What it uses of its limit is mostly cache, which yields.
std::int64_t available_memory_mb() {
  std::int64_t available = free_memory_mb();
  for (const char* limit :
       {"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"}) {
    std::ifstream file(limit);
    if (std::int64_t bytes = 0; file >> bytes) available = std::min(available, bytes >> 20);
  }
  return available;
}

std::string way_to_memory(int memory_mb, int machines, std::int64_t available) {
  const std::int64_t fit = available / (memory_mb + emulator_mb);
  if (machines > 1 && fit > 0) return fmt::format("run fewer VMs at a time with --threads {}", fit);
  const std::int64_t smaller = (available - emulator_mb) / 256 * 256;
  if (smaller < declared::vm_backend().at("memory_mb").min)
    return "stop other programs, or give the container more memory";
  return fmt::format("stop other programs, or give the VM less memory with --set vm.memory_mb={}",
                     std::min<std::int64_t>(smaller, default_vm_memory_mb));
}

// What it says of itself from its number on: "7.2.22 (Debian ...)".
std::string version_of_emulator() {
  constexpr std::string_view before = "version ";
  const std::string said = emulator_version();
  const std::size_t at = said.find(before);
  return at == std::string::npos ? "" : said.substr(at + before.size());
}

// Why there is no emulator that can do it; empty when there is.
std::string emulator_missing() {
#ifndef __x86_64__
  return "--backend vm works only on x86-64 hosts";
#endif
  if (find_program(emulator_program).empty()) {
    return fmt::format("there is no program {} in PATH", emulator_program);
  }
  const int version = std::atoi(version_of_emulator().c_str());
  if (version > newest_version && std::getenv("FAULTRIG_TRY_QEMU") == nullptr) {
    return fmt::format(
        "{} is version {}, but faultrig supports only versions {} to {}; set FAULTRIG_TRY_QEMU=1 "
        "to try it anyway",
        emulator_program, version, oldest_version, newest_version);
  }
  if (version >= oldest_version) return "";
  return fmt::format("{} is version {}, but {} or later is required", emulator_program, version,
                     oldest_version);
}

}  // namespace

VmOptions machine_options(const RunPlan& plan) {
  const DeclaredOptions given(backend_options(plan, "machine"), declared::vm_backend());
  VmOptions options;
  if (given.has("memory_mb")) options.memory_mb = given.small_integer("memory_mb");
  options.budget = std::chrono::seconds(given.integer("budget_s"));
  options.preempts = given.boolean("preempt");
  options.branch_seed = static_cast<std::uint64_t>(given.integer("branch_seed"));
  const std::string start = given.text("start");
  options.starts_healthy = start == "healthy";
  if (start != "new" && start != "healthy") {
    throw given.error("start", fmt::format("`{}` is not a valid value for vm.start", start),
                      "write new or healthy");
  }
  return options;
}

// The machine's kernel has whatever this one may lack.
std::string machine_cannot(Capability capability) {
  return repeated_from_outside() ? local_cannot(capability) : "";
}

std::vector<Probe> probe_machine_backend(const fs::path& programs) {
  Probe probe;
  probe.name = "deterministic VMs";
  probe.lost = "--backend vm";
  probe.is_required = false;
  probe.why = emulator_missing();
  probe.remedy = remedy;
  if (probe.why.empty() && !fs::exists(gate_library(programs))) {
    probe.why = gate_library(programs).string() + " is missing";
    probe.remedy = "build all of faultrig, or install it again";
  }
  if (probe.why.empty() &&
      (find_program("apt-get").empty() || find_program("dpkg-query").empty())) {
    probe.why = "the VM's kernel and programs come from Debian packages";
    probe.remedy = "use Debian 12 or 13, in a container for instance";
  }
  probe.ok = probe.why.empty();
  return {probe};
}

std::string untested_emulator_warning() {
  const std::string version = version_of_emulator();
  for (const std::string_view tested : tested_versions) {
    if (version.starts_with(tested)) return "";
  }
  return fmt::format(
      "QEMU is version {}, but runs are known to be deterministic only with 7.2 and 10.0; "
      "`faultrig replay RUN --compare` shows whether they are here",
      version.substr(0, version.find(' ')));
}

void require_vm_resources(int memory_mb, int machines, const fs::path& cache) {
  const std::string missing = emulator_missing();
  if (!missing.empty()) throw EnvironmentError("cannot start a VM:", missing, 0, remedy);
  const std::int64_t needed = machines * (memory_mb + emulator_mb);
  const std::int64_t available = available_memory_mb();
  if (available < needed) {
    throw EnvironmentError(
        "not enough memory:",
        fmt::format("{} MB are free, and {} {} MB", available,
                    machines == 1 ? "a VM needs" : fmt::format("{} VMs need", machines), needed),
        0, way_to_memory(memory_mb, machines, available));
  }
  std::error_code error;
  fs::create_directories(cache, error);
  struct statvfs space {};
  if (::statvfs(cache.c_str(), &space) != 0) return;  // writing there will say why
  const std::int64_t free_mb = static_cast<std::int64_t>(space.f_bavail * space.f_frsize >> 20);
  const std::int64_t needed_mb = std::int64_t{2} * memory_mb;
  if (free_mb >= needed_mb) return;
  throw EnvironmentError(
      "not enough disk space:",
      fmt::format("{} MB are free in {}, and a VM needs {} MB there", free_mb, cache.string(),
                  needed_mb),
      0,
      "remove that folder, which is recreated when needed, or choose another with XDG_CACHE_HOME");
}

unsigned max_parallel_vms(int memory_mb) {
  const std::int64_t cores = std::max(1u, std::thread::hardware_concurrency());
  const std::int64_t fit = available_memory_mb() / (memory_mb + emulator_mb);
  return static_cast<unsigned>(std::clamp<std::int64_t>(fit, 1, cores));
}

std::optional<std::string> repeated_from_outside() {
  const char* command = std::getenv(inside_variable);
  return command == nullptr ? std::nullopt : std::optional<std::string>(command);
}

fs::path gate_library(const fs::path& programs) { return programs / "gate.so"; }

}  // namespace faultrig::live
