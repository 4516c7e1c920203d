#include "runner/machine/graded_work.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <array>
#include <cerrno>
#include <random>
#include <utility>

#include "harness/errors.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/machine/work_folder.hpp"
#include "live/spawn/cpu_usage.hpp"
#include "live/spawn/process_stat.hpp"
#include "runner/bundled.hpp"
#include "runner/packages.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_kept_works = 300;  // more than graders judge at once

void give_same_time(const fs::path& path) {
  constexpr timespec long_ago{1'000'000'000, 0};
  constexpr std::array times = {long_ago, long_ago};
  if (::utimensat(AT_FDCWD, path.c_str(), times.data(), 0) == 0) return;
  throw EnvironmentError("cannot set the time of", path.string(), errno);
}

}  // namespace

ProgramTime cpu_time_of_programs() {
  const live::ProcessorTime time = live::descendant_cpu_time();
  return {time.worked, time.waited};
}

void kill_child_programs() { live::kill_all_children(); }

std::string new_secret() {
  std::random_device entropy;
  return fmt::format("{:08x}{:08x}", entropy(), entropy());
}

fs::path cache_submission_for_vm(const fs::path& folder, const std::string& name) {
  const fs::path place = cache_folder() / "graded" / (name + ".work");
  if (!fs::exists(place)) {
    const live::WorkFolder beside(place.parent_path());
    const fs::path copy = beside.path() / "copy";
    fs::create_directory(copy);
    std::error_code error;
    fs::copy(folder, copy / "node", fs::copy_options::recursive | fs::copy_options::skip_symlinks,
             error);
    if (error) throw EnvironmentError("cannot copy the work to", copy.string(), error.value());
    for (const auto& entry : fs::recursive_directory_iterator(copy)) give_same_time(entry.path());
    fs::rename(copy, place, error);  // unless another grader of the same work was first
    if (!fs::exists(place))
      throw EnvironmentError("could not create", place.string(), error.value());
  }
  live::evict_least_recently_used(place, ".work", max_kept_works);
  return place / "node";
}

std::string why_vms_cannot_start() {
  for (const live::Probe& probe : live::probe_machine_backend(programs_folder())) {
    if (!probe.ok) return probe.why + ": " + probe.remedy;
  }
  return "";
}

}  // namespace faultrig
