#include "runner/subprocess_runner.hpp"

#include <fmt/format.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <sstream>
#include <string>
#include <thread>
#include <utility>

#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"
#include "runner/memory_limit.hpp"
#include "workloads/lua/named_script.hpp"

namespace faultrig {

// Measures how busy the host's processors are, from /proc/stat.
class HostLoad {
 public:
  HostLoad() : start_(read_ticks()) {}

  // The share of all processors' time that was not idle since construction, from 0 to 1. It is 0
  // if the kernel does not say.
  double busy_share() const;

 private:
  struct Ticks {
    std::uint64_t idle = 0, all = 0;
  };
  static Ticks read_ticks();

  Ticks start_;
};

namespace {

namespace fs = std::filesystem;

// Trial::backend_state: the subfolder of one child process.
struct ChildFolder {
  explicit ChildFolder(fs::path where) : path(std::move(where)) {}
  ~ChildFolder() {
    std::error_code ignored;
    if (!is_kept) fs::remove_all(path, ignored);
  }
  ChildFolder(const ChildFolder&) = delete;
  ChildFolder& operator=(const ChildFolder&) = delete;

  fs::path path;
  bool is_kept = false;
};

ChildFolder& child_folder_of(const Trial& trial) {
  return *std::any_cast<const std::shared_ptr<ChildFolder>&>(trial.backend_state);
}

class SubprocessRunner final : public Runner {
 public:
  SubprocessRunner(Experiment experiment, OutputOptions output, bool waits_for_room)
      : Runner(std::move(experiment), std::move(output)), waits_for_room_(waits_for_room) {}

  unsigned default_threads() const override {
    constexpr unsigned clusters_per_core = 4;
    if (traits().uses_remote_hosts) return 1;
    // Runs that wait for a stuck system use no CPU, and should not keep others from starting.
    return (waits_for_room_ && traits().runs_in_namespaces ? 2 : 1) * clusters_per_core *
           usable_cores();
  }

  Trial run(const RunRequest& request, const Cancellation& cancellation) override {
    Trial trial{request};
    const auto folder =
        std::make_shared<ChildFolder>(fs::path(output_.runs_folder) / std::to_string(++started_));
    trial.backend_state = folder;
    const RunPlan plan = plan_for(request);
    ChildProcesses child;
    {
      const std::lock_guard turn(start_mutex_);
      wait_for_room(cancellation);
      trial.was_cancelled = cancellation.is_requested();
      if (trial.was_cancelled) return trial;
      start(child, plan, folder->path);
      ++running_;
    }
    constexpr std::chrono::milliseconds poll_interval{50};
    const std::chrono::nanoseconds began = machine_time();
    const std::chrono::nanoseconds due = began + plan.duration / clock_speed(plan);
    std::optional<ChildProcesses::Ended> ended;
    while (!(ended = child.wait(poll_interval))) {
      if (trial.was_cancelled) continue;
      const bool is_late = machine_time() > due;
      trial.had_known_symptom = is_late && request.is_known_symptom &&
                                request.is_known_symptom(current_symptom(folder->path));
      const bool may_continue = !cancellation.is_requested() ||
                                (request.overtime && is_late && !request.overtime->is_requested());
      if (may_continue && !trial.had_known_symptom) continue;
      trial.was_cancelled = true;
      child.terminate_all();  // it heals its faults first
    }
    --running_;
    trial.elapsed = machine_time() - began;
    read_result(trial, folder->path, ended->exit_code);
    return trial;
  }

  Trial keep(const Trial& trial) override {
    child_folder_of(trial).is_kept = true;
    return trial;
  }

  Trial present(const Trial& trial) override {
    const fs::path users_runs = fs::path(output_.runs_folder).parent_path().parent_path();
    present_folder(keep(trial), output_of(trial), users_runs / "latest");
    return trial;
  }

 private:
  // The load is measured after the last start, so it includes the cluster that started then.
  void wait_for_room(const Cancellation& cancellation) const {
    constexpr double max_busy_share = 0.8;
    constexpr std::size_t min_free_memory = std::size_t{1} << 30;
    constexpr std::chrono::milliseconds poll_interval{20};
    // Containers take longer to show their load than processes do.
    const int polls_per_sample = traits().runs_in_namespaces ? 10 : 75;
    if (!waits_for_room_) return;
    while (true) {
      const HostLoad load;
      for (int poll = 0; poll < polls_per_sample; ++poll) {
        if (running_ == 0 || cancellation.is_requested()) return;
        std::this_thread::sleep_for(poll_interval);
      }
      // If other work keeps the host busy, we still take a share of it.
      const bool has_cpu = load.busy_share() < max_busy_share || running_ < usable_cores();
      if (has_cpu && available_memory() > min_free_memory) return;
    }
  }

  static void start(ChildProcesses& child, const RunPlan& plan, const fs::path& folder) {
    make_folders(folder);
    const fs::path file = folder / "plan.toml";
    RunPlan single = keep_scripts(plan, folder);
    single.expected_attempts = 1;
    write_file(file, to_toml(single));
    std::vector<std::string> command = command_for_plan(file);
    command.emplace_back("--no-controls");
    start_run(child, 0, std::move(command), *plan.seed, folder);
  }

  static std::string current_symptom(const fs::path& folder) {
    const fs::path run = latest_run(folder);
    std::uint64_t read = 0;
    return run.empty() ? "" : read_from(run / symptom_file, read);
  }

  static void read_result(Trial& trial, const fs::path& folder, int exit_code) {
    trial.folder = latest_run(folder);
    if (!trial.folder.empty()) {
      StoredResult stored = read_run_result(trial.folder);
      if (stored.state == StoredResult::State::judged) {
        trial.result = std::move(stored.result);
        trial.run.record = record_of_run(trial.folder);
        return;
      }
    }
    const std::vector<std::string> last = last_lines(folder / child_output_name, 1);
    trial.result = unfinished_result(
        UnknownCause::refused,
        last.empty() ? fmt::format("the run ended with exit code {}", exit_code) : last.front());
    const bool is_bad_input = exit_code == static_cast<int>(ExitCode::usage);
    trial.result.exit_code = is_bad_input ? ExitCode::usage : ExitCode::environment;
  }

  bool waits_for_room_;
  std::mutex start_mutex_;  // one run at a time waits for room and starts
  std::atomic<std::uint64_t> started_ = 0;
  std::atomic<unsigned> running_ = 0;
};

}  // namespace

HostLoad::Ticks HostLoad::read_ticks() {
  // The first line is: cpu user nice system idle iowait irq softirq steal guest guest_nice.
  constexpr int idle_column = 3, iowait_column = 4, columns = 8;
  std::istringstream line;
  try {
    line.str(read_file("/proc/stat"));
  } catch (const EnvironmentError&) {
    return {};
  }
  std::string title;
  line >> title;
  Ticks ticks;
  std::uint64_t count = 0;
  for (int column = 0; column < columns && line >> count; ++column) {
    ticks.all += count;
    if (column == idle_column || column == iowait_column) ticks.idle += count;
  }
  return ticks;
}

double HostLoad::busy_share() const {
  const Ticks now = read_ticks();
  if (now.all <= start_.all) return 0;
  const double idle = static_cast<double>(now.idle) - static_cast<double>(start_.idle);
  return 1 - idle / static_cast<double>(now.all - start_.all);
}

std::vector<std::string> command_for_plan(const fs::path& file) {
  return {(programs_folder() / "faultrig").string(), "run", "--plan", file.string()};
}

void start_run(ChildProcesses& children, std::size_t number, std::vector<std::string> command,
               std::uint64_t seed, const fs::path& runs, const fs::path& output) {
  command.insert(command.end(), {"--seed", std::to_string(seed), "--runs", runs.string()});
  children.start(number, command, output.empty() ? runs / child_output_name : output);
}

fs::path latest_run(const fs::path& runs) {
  std::error_code missing;
  const fs::path name = fs::read_symlink(runs / "latest", missing);
  return missing ? fs::path() : runs / name;
}

std::unique_ptr<Runner> make_subprocess_runner(Experiment experiment, OutputOptions output,
                                               bool waits_for_room) {
  return std::make_unique<SubprocessRunner>(std::move(experiment), std::move(output),
                                            waits_for_room);
}

std::string output_of(const Trial& trial) {
  return read_file(child_folder_of(trial).path / child_output_name);
}

}  // namespace faultrig
