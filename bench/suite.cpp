// What a suite costs beside its runs: time between simulated cells, merging the results of many
// shards, and the sizes of what it leaves. Runs the built program beside this one.
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <string>
#include <vector>

#include "campaign/suite/results.hpp"
#include "campaign/suite/selection.hpp"
#include "harness/store.hpp"
#include "reports/suite/html.hpp"
#include "reports/suite/json.hpp"

namespace {

namespace fs = std::filesystem;
using namespace faultrig;

double seconds_of(const std::function<void()>& work) {
  const auto start = std::chrono::steady_clock::now();
  work();
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - start).count();
}

std::uintmax_t size_of(const fs::path& folder) {
  std::uintmax_t size = 0;
  if (!fs::exists(folder)) return size;
  for (const auto& entry : fs::recursive_directory_iterator(folder)) {
    if (entry.is_regular_file() && !entry.is_symlink()) size += entry.file_size();
  }
  return size;
}

fs::path faultrig_program() {
  return fs::read_symlink("/proc/self/exe").parent_path() / "faultrig";
}

SuiteResults run_suite(const fs::path& folder, const std::string& toml, double& wall) {
  std::ofstream(folder / "suite.toml") << toml;
  const std::string command = fmt::format("cd {} && {} suite --quiet >/dev/null 2>&1",
                                          folder.string(), faultrig_program().string());
  wall = seconds_of([&] {
    if (WEXITSTATUS(std::system(command.c_str())) > 2) std::abort();
  });
  return read_suite_json(read_file(folder / "suites/latest/suite.json"), "suite.json");
}

// What all processes that have ended and were waited for took.
struct Used {
  double seconds = 0;  // of processor time
  double page_faults = 0;
};

Used used_by_children() {
  rusage used{};
  ::getrusage(RUSAGE_CHILDREN, &used);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
  };
  return {seconds(used.ru_utime) + seconds(used.ru_stime), static_cast<double>(used.ru_minflt)};
}

Used used_by(const std::function<void()>& work) {
  const Used before = used_by_children();
  work();
  const Used after = used_by_children();
  return {after.seconds - before.seconds, after.page_faults - before.page_faults};
}

double median(std::vector<double> values) {
  const auto middle = values.begin() + static_cast<std::ptrdiff_t>(values.size() / 2);
  std::ranges::nth_element(values, middle);
  return *middle;
}

// Simulating and checking is what a run is for. `faultrig run --seeds` does nothing else, in one
// process; what a suite takes beyond that is starting processes, files and reports. Other work on
// the machine makes both slower, so they take turns, and the median of the rounds counts.
void bench_cells(const fs::path& folder, int cells, int rounds) {
  const std::string campaign =
      fmt::format("{} run raft_kv --backend sim --seeds 1..{} --quiet >/dev/null 2>&1",
                  faultrig_program().string(), cells);
  const std::string suite =
      fmt::format("[matrix]\ntargets=[\"raft_kv\"]\nbackends=\"sim\"\nseeds=\"1..{}\"\n", cells);
  const double cores = std::max(1.0, static_cast<double>(sysconf(_SC_NPROCESSORS_ONLN)));
  std::vector<double> outside, idle;
  fmt::print("{} simulated cells and the same runs in one process, processor time\n", cells);
  for (int round = 0; round < rounds; ++round) {
    const Used runs = used_by([&] {
      if (WEXITSTATUS(std::system(campaign.c_str())) > 2) std::abort();
    });
    double wall = 0, inside = 0;
    const Used all = used_by([&] {
      for (const CellResult& cell : run_suite(folder, suite, wall).cells) inside += cell.seconds;
    });
    outside.push_back(100 * (1 - runs.seconds / all.seconds));
    idle.push_back(100 * (1 - inside / cores / wall));
    fmt::print("  {:.2f} s and {:.2f} s: {:.1f} % outside the runs; {:.0f} page faults more\n",
               all.seconds, runs.seconds, outside.back(), all.page_faults - runs.page_faults);
    std::fflush(stdout);
  }
  fmt::print(
      "  median {:.1f} % outside the runs (target 5 %); {:.1f} % of {} cores' time without "
      "a simulation\n",
      median(outside), median(idle), cores);
  const fs::path latest = folder / "suites/latest/";  // its folder `cells` has those that did not
  fmt::print("  left by a cell that passed {:.2f} kB (target 2 kB)\n",
             static_cast<double>(size_of(latest) - size_of(latest / "cells")) / 1000 / cells);
}

void bench_failing(const fs::path& folder) {
  double wall = 0;
  const SuiteResults results = run_suite(
      folder,
      "[matrix]\ntargets=[\"raft_kv\"]\nbackends=\"sim\"\nfaults=\"partition\"\nseeds=\"1..20\"\n"
      "options=[{bugs=\"raft-stale-read-from-old-leader\"}]\n",
      wall);
  const std::size_t kept = failing_cells(results).size();
  std::vector<double> whole, brief;
  for (const CellResult& cell : results.cells) {
    (cell.page.empty() ? brief : whole).push_back(cell.seconds);
  }
  if (!whole.empty() && !brief.empty()) {
    fmt::print("  a cell with a run folder takes {:.3f} s, one without {:.3f} s\n", median(whole),
               median(brief));
  }
  fmt::print("  by one that did not pass   {:.2f} MB (target 10 MB)\n",
             static_cast<double>(size_of(folder / "suites/latest/")) / 1e6 /
                 static_cast<double>(std::max<std::size_t>(1, std::min<std::size_t>(kept, 5))));
}

SuiteResults made_up(int cells) {
  SuiteResults results;
  results.suite = "bench";
  results.digest = "d";
  results.cells_in_suite = static_cast<std::uint64_t>(cells);
  for (int i = 0; i < cells; ++i) {
    CellResult cell;
    cell.target = "raft_kv";
    cell.workload = "register";
    cell.faults = i % 2 == 0 ? "partition" : "kill";
    cell.backend = "sim";
    cell.seed = fmt::format("{}", i);
    cell.id = fmt::format("raft_kv/register/{}/sim/seed={}", cell.faults, i);
    cell.status = i % 100 == 0 ? CellStatus::anomaly : CellStatus::passed;
    cell.operations = 1234;
    cell.repeat_with =
        fmt::format("faultrig run raft_kv --faults {} --workload register --backend sim --seed {}",
                    cell.faults, i);
    if (i % 100 == 0) {
      cell.story = std::string(1500, 'x');
      cell.fingerprint = fmt::format("raft_kv register: kind {}", i % 700);
    }
    results.cells.push_back(std::move(cell));
  }
  results.exit_code = exit_code_of(results);
  return results;
}

void bench_merge(const fs::path& folder, int cells, std::uint64_t shards) {
  const SuiteResults whole = made_up(cells);
  SuiteResults head = whole;
  head.cells.clear();
  fs::create_directories(folder / "parts");
  for (std::uint64_t shard = 1; shard <= shards; ++shard) {
    SuiteResults part = head;
    for (std::size_t i = shard - 1; i < whole.cells.size(); i += shards) {
      part.cells.push_back(whole.cells[i]);
    }
    part.shards = {to_string(Shard{Shard::Way::slice, shard, shards})};
    write_file(folder / "parts" / fmt::format("{}.json", shard), suite_json(part));
  }
  const std::string command = fmt::format("cd {} && {} merge --quiet parts/*.json >/dev/null",
                                          folder.string(), faultrig_program().string());
  double wall = 0;
  const Used used = used_by([&] {
    wall = seconds_of([&] {
      if (WEXITSTATUS(std::system(command.c_str())) != 1) std::abort();
    });
  });
  fmt::print("merging {} shards of {} cells: {:.2f} s (target 2 s), {:.2f} s of processor time\n",
             shards, cells, wall, used.seconds);
}

void bench_page(int cells) {
  const SuiteResults results = made_up(cells);
  std::string page;
  const double making = seconds_of([&] { page = suite_html(results, nullptr); });
  fmt::print("page of {} cells: made in {:.3f} s, {:.2f} MB\n", cells, making,
             static_cast<double>(page.size()) / 1e6);
}

}  // namespace

// bench_suite [CELLS [ROUNDS]]
int main(int count, char** words) {
  std::string name = (fs::temp_directory_path() / "faultrig-bench-XXXXXX").string();
  if (mkdtemp(name.data()) == nullptr) return 1;
  const auto number = [&](int place, int usual) {
    return count > place ? std::max(1, std::atoi(words[place])) : usual;
  };
  bench_cells(name, number(1, 1000), number(2, 5));
  bench_failing(name);
  bench_merge(name, 100'000, 1000);
  bench_page(10'000);
  fs::remove_all(name);
  return 0;
}
