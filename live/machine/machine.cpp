#include "live/machine/machine.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/archives.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/machine/emulator.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/memory_changes.hpp"
#include "live/machine/sha256.hpp"
#include "live/machine/work_folder.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
namespace files = emulator_files;

constexpr std::chrono::minutes boot_timeout{10};  // a busy machine takes half a minute
constexpr std::chrono::milliseconds vm_poll_interval{50};
const std::string booted_ending = ".booted", kept_ending = ".kept";
constexpr std::size_t max_booted = 5;  // each takes 300 MB
constexpr std::size_t max_kept = 24;   // within each of them

Value map_of(const std::map<std::string, std::string>& texts) {
  Value::Map fields;
  for (const auto& [name, text] : texts) fields.emplace_back(name, Value(text));
  return Value(std::move(fields));
}

Value moment_value(SnapshotTime moment) {
  return Value(fmt::format("{:0{}}", moment.count(), moment_digits));
}

Value seed_value(std::uint64_t seed) { return Value(sha256(std::to_string(seed))); }

void lay_out(const VmConfig& parts, const fs::path& folder) {
  fs::create_symlink(parts.kernel.image, folder / files::kernel);
  fs::create_symlink(fs::absolute(parts.image.file), folder / files::image);
}

// The changes of a kept machine, in their order.
std::vector<fs::path> changes_of(const fs::path& kept) {
  std::vector<fs::path> all;
  while (true) {
    fs::path file = kept / fmt::format("{}{}", changes_name, all.size() + 1);
    if (!fs::exists(file)) return all;
    all.push_back(std::move(file));
  }
}

// A machine that was kept later lies within the booted one, and has only what has changed since.
fs::path first_memory_of(const fs::path& kept) {
  return (kept.extension() == booted_ending ? kept : kept.parent_path()) / files::memory;
}

// All but the first memory.
void link_to_kept(const fs::path& kept, const fs::path& folder) {
  fs::create_symlink(fs::absolute(kept / files::state), folder / files::state);
  for (const fs::path& file : changes_of(kept)) {
    fs::create_symlink(fs::absolute(file), folder / file.filename());
  }
}

// Earlier changes are shared with `before`, and outlive it.
void reduce_to_changes(const fs::path& before, const fs::path& folder) {
  const std::vector<fs::path> earlier = changes_of(before);
  write_changes(first_memory_of(before), earlier, folder / files::memory,
                folder / fmt::format("{}{}", changes_name, earlier.size() + 1));
  fs::remove(folder / files::memory);
  for (const fs::path& file : earlier) fs::create_hard_link(file, folder / file.filename());
}

// Threads and processes that want the same machine wait for the one that makes it.
Descriptor turn_to_make(const fs::path& beside, const std::function<std::string()>& should_stop) {
  Descriptor lock(::open(beside.c_str(), O_RDONLY | O_CLOEXEC));
  if (!lock.is_open()) throw EnvironmentError("cannot open", beside.string(), errno);
  while (::flock(lock.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    const std::string why = should_stop ? should_stop() : "";
    if (!why.empty()) throw EnvironmentError("cannot snapshot the VM:", why, 0);
    std::this_thread::sleep_for(vm_poll_interval);
  }
  return lock;
}

// Asked for with every run, and the same while this process lives.
std::string digest_of_kernel(const fs::path& file) {
  static std::mutex mutex;
  static std::map<fs::path, std::string> known;
  const std::lock_guard lock(mutex);
  std::string& digest = known[file];
  if (digest.empty()) digest = sha256_of_file(file);
  return digest;
}

// What has been printed since the last look goes on to whoever wants it.
class Words {
 public:
  Words(fs::path file, const std::function<void(std::string_view)>& to)
      : file_(std::move(file)), to_(to) {}
  void look() {
    while (true) {
      const std::string more = read_from(file_, read_);
      if (more.empty()) return;
      if (to_) to_(more);
    }
  }

 private:
  fs::path file_;
  const std::function<void(std::string_view)>& to_;
  std::uint64_t read_ = 0;
};

std::string console_of(const fs::path& folder) {
  const fs::path file = folder / files::console;
  return fs::exists(file) ? read_file(file) : "";
}

// Until it stops itself. What keeps it from that is told.
void await_stop(Emulator& emulator, const fs::path& folder, const RequestLog& course,
                const std::function<std::string()>& should_stop) {
  const auto deadline = std::chrono::steady_clock::now() + boot_timeout;
  while (!emulator.wait_until_paused(vm_poll_interval)) {
    const std::string why = should_stop ? should_stop() : "";
    if (!why.empty()) throw EnvironmentError("cannot snapshot the VM:", why, 0);
    const bool has_ended = emulator.wait_until_exited(std::chrono::milliseconds(0));
    if (!has_ended && std::chrono::steady_clock::now() < deadline) continue;
    if (course.empty()) {
      throw EnvironmentError("the VM does not boot; its console shows", console_of(folder), 0);
    }
    throw EnvironmentError(
        "cannot snapshot the VM:",
        "no client received a response, or the run ended before the snapshot was due", 0,
        "use --set vm.start=new to see how the cluster starts");
  }
}

// From the kept machine `before`, by the last of `course`; it boots where that is empty.
void make_machine(const VmConfig& parts, const RequestLog& course, const fs::path& before,
                  const fs::path& place, const std::function<std::string()>& should_stop) {
  WorkFolder work(place.parent_path());
  lay_out(parts, work.path());
  if (!course.empty()) {
    copy_with_holes(first_memory_of(before), work.path() / files::memory);
    link_to_kept(before, work.path());
  }
  write_file(work.path() / files::request, course.empty() ? "{}" : course.back());
  {
    Emulator emulator(course.empty() ? EmulatorStart::power_on : EmulatorStart::from_state_to_keep,
                      parts.memory_mb, work.path(), parts.gate);
    await_stop(emulator, work.path(), course, should_stop);
    emulator.save();
  }
  if (!course.empty()) reduce_to_changes(before, work.path());
  seal_snapshot(work.path());
  work.keep_as(place);
}

constexpr const char* seal_name = "seal";

// Later snapshots are subfolders, and have seals of their own.
std::string snapshot_listing(const fs::path& folder) {
  std::set<std::string> lines;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder, ignored)) {
    const std::string name = entry.path().filename();
    if (name == seal_name || !fs::is_regular_file(entry.symlink_status(ignored))) continue;
    lines.insert(fmt::format("{} {} {}\n", name, entry.file_size(ignored),
                             entry.last_write_time(ignored).time_since_epoch().count()));
  }
  return fmt::format("{}", fmt::join(lines, ""));
}

}  // namespace

std::map<std::string, std::string> vm_input_digests(const VmConfig& parts) {
  return {{"emulator", emulator_version()},
          {"emulator_command",
           fmt::format(
               "{}", fmt::join(emulator_command(EmulatorStart::from_state, parts.memory_mb), " "))},
          {"image", parts.image.digest},
          {"kernel", parts.kernel.package},
          {"kernel_digest", digest_of_kernel(parts.kernel.image)}};
}

std::string text_of(const VmRequest& request) {
  const Value::List command(request.command.begin(), request.command.end());
  return to_json(
      Value(Value::Map{{"command", Value(command)},
                       {"environment", map_of(request.environment)},
                       {"files", map_of(request.files)},
                       {"limit_s", Value(static_cast<std::int64_t>(request.limit.count()))},
                       {"moment", moment_value(request.moment)},
                       {"preempt", Value(request.preempts ? "yes" : "no")},
                       {"results", Value(request.results)},
                       {"seed", seed_value(request.seed)}}));
}

std::string text_of(const VmBranchRequest& future) {
  return to_json(Value(Value::Map{{"moment", moment_value(future.moment)},
                                  {"plan", Value(future.plan)},
                                  {"repeat_with", Value(future.repeat_with)},
                                  {"seed", seed_value(future.seed)}}));
}

RequestLog request_log_until(RequestLog course, SnapshotTime moment) {
  // Its digits are changed in place, so that nothing else of a text is, whoever wrote it.
  constexpr std::string_view before = "\"moment\":\"";
  const std::string digits = moment_value(moment).as_string();
  for (std::size_t i = 0; i < course.size(); ++i) {
    std::string& text = course[i];
    const std::size_t at = text.find(before);
    if (at == std::string::npos) continue;
    if (text.compare(at + before.size(), digits.size(), digits) < 0) continue;
    text.replace(at + before.size(), digits.size(), digits);
    course.resize(i + 1);
  }
  return course;
}

fs::path ensure_snapshot(const VmConfig& parts, const RequestLog& course,
                         const std::function<std::string()>& should_stop) {
  const bool boots = course.empty();
  std::string key;
  for (const auto& [name, text] : vm_input_digests(parts)) {
    key += fmt::format("{}={}\n", name, text);
  }
  for (const std::string& text : course) key += sha256(text) + "\n";
  const fs::path home = boots ? parts.cache : ensure_snapshot(parts, {}, should_stop);
  remove_abandoned_work(home);
  const std::string& ending = boots ? booted_ending : kept_ending;
  fs::path place = home / (sha256(key).substr(0, 16) + ending);
  if (!is_sealed_snapshot(place)) {
    const fs::path before =
        boots ? "" : ensure_snapshot(parts, {course.begin(), course.end() - 1}, should_stop);
    const Descriptor turn = turn_to_make(boots ? parts.image.file : before, should_stop);
    if (!is_sealed_snapshot(place)) make_machine(parts, course, before, place, should_stop);
  }
  evict_least_recently_used(place, ending, boots ? max_booted : max_kept);
  return place;
}

VmExit run_vm(const VmConfig& parts, const RequestLog& course, const fs::path& folder,
              const VmCallbacks& watch) {
  VmExit end;
  fs::path before;
  try {
    before = ensure_snapshot(parts, {course.begin(), course.end() - 1}, watch.should_stop);
  } catch (const EnvironmentError&) {
    end.why = watch.should_stop ? watch.should_stop() : "";
    if (end.why.empty()) throw;
    return end;
  }
  const WorkFolder work(folder);
  lay_out(parts, work.path());
  fs::create_symlink(fs::absolute(first_memory_of(before)), work.path() / files::memory);
  link_to_kept(before, work.path());
  write_file(work.path() / files::request, course.back());
  {
    Emulator emulator(EmulatorStart::from_state, parts.memory_mb, work.path(), parts.gate);
    Words output(work.path() / files::output, watch.output);
    Words errors(work.path() / files::errors, watch.errors);
    bool has_ended = false;
    while (!has_ended && end.why.empty()) {
      has_ended = emulator.wait_until_exited(vm_poll_interval);
      errors.look();
      output.look();
      if (!has_ended && watch.should_stop) end.why = watch.should_stop();
    }
  }
  end.console = console_of(work.path());
  const bool is_whole = unpack_archive(work.path() / files::results, folder);
  const fs::path code = folder / exit_file;
  if (is_whole && fs::exists(code)) {
    end.exit_code = std::stoi(read_file(code));
    fs::remove(code);
  } else if (end.why.empty()) {
    end.why = "the VM stopped before it had delivered its results";
  }
  return end;
}

void seal_snapshot(const fs::path& folder) {
  write_file(folder / seal_name, snapshot_listing(folder));
}

bool is_sealed_snapshot(const fs::path& folder) {
  std::error_code none;
  return fs::is_regular_file(folder / seal_name, none) &&
         read_file(folder / seal_name) == snapshot_listing(folder);
}

}  // namespace faultrig::live
