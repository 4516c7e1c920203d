#include "cli/bundle_command.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <string_view>

#include "checkers/history/shown_text.hpp"
#include "harness/archives.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "live/clients/secrets.hpp"
#include "live/machine/archive.hpp"
#include "live/machine/sha256.hpp"
#include "live/machine/work_folder.hpp"
#include "live/node_commands.hpp"
#include "runner/machine/machine_replay.hpp"
#include "runner/moved_target.hpp"
#include "runner/output.hpp"
#include "runner/packages.hpp"
#include "runner/stored_run.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char *image_name = "bundle.image", *kernel_name = "bundle.kernel";
constexpr const char* ending = ".faultrig";
constexpr std::uintmax_t max_target_bytes = std::uintmax_t{1} << 30;

// Interpreters and the like, which the other computer has to provide.
bool is_installed(const fs::path& file) {
  if (live::find_program(file.filename()) == file) return true;
  const std::string real = fs::canonical(file);
  constexpr std::string_view folders[] = {"/bin/",     "/sbin/", "/usr/bin/",      "/usr/sbin/",
                                          "/usr/lib/", "/etc/",  "/usr/local/bin/"};
  return std::ranges::any_of(folders, [&](std::string_view at) { return real.starts_with(at); });
}

// The files of a user's own target, by the paths that they had when the run was made. A manifest or
// a script brings its folder, since it may use what lies beside it.
std::map<fs::path, fs::path> target_files(const StoredRun& stored, const fs::path& run) {
  std::map<fs::path, fs::path> files;
  std::error_code none;
  for (const fs::path& old : paths_in_target(stored.stored_target)) {
    const fs::path now = locate_file(old, run);
    if (!fs::is_regular_file(now, none) || is_installed(now)) continue;
    const auto add = [&](const fs::path& file, const fs::path& source) {
      files[(old.parent_path() / file.lexically_relative(now.parent_path())).lexically_normal()] =
          source;
    };
    if (!read_file(now).starts_with("\177ELF")) {
      for (const fs::path& file : live::files_for_image(now.parent_path())) {
        if (file.extension() != ending) add(file, file);
      }
    }
    add(now, fs::canonical(now));
    // Such as {manifest}/../build/server.
    constexpr std::string_view beside = "{manifest}/";
    for (const std::string& word : stored.manifest.command) {
      if (!word.starts_with(beside)) continue;
      const fs::path file = now.parent_path() / word.substr(beside.size());
      if (fs::is_regular_file(file, none) && !is_installed(file)) add(file, fs::canonical(file));
    }
  }
  std::uintmax_t bytes = 0;
  for (const auto& [old, source] : files) {
    if (fs::is_regular_file(fs::symlink_status(source))) bytes += fs::file_size(source);
  }
  if (bytes <= max_target_bytes) return files;
  throw EnvironmentError("cannot bundle", "the target's folder, which is larger than 1 GB", 0,
                         "move the target into a folder of its own");
}

// A bundle has the target's files, and a VM's image cannot be changed without changing the run.
void refuse_secrets(const StoredRun& stored) {
  const std::string option = live::option_with_stored_secret(stored.plan, stored.manifest);
  if (option.empty()) return;
  throw UsageError(fmt::format("the bundle would contain the secret of `{}`", option),
                   "reproduce the run without a login, and bundle that run");
}

ExitCode pack(const BundleFlags& flags) {
  const StoredRun stored = read_stored_run(flags.what);
  if (!was_in_machine(stored)) expect_simulated(stored);
  refuse_secrets(stored);
  const fs::path run = fs::canonical(stored.folder);
  std::map<fs::path, fs::path> files;
  if (!fs::exists(run / bundled_target_folder)) files = target_files(stored, run);
  std::vector<fs::path> of_run;
  for (const auto& entry : fs::recursive_directory_iterator(run)) of_run.push_back(entry);
  std::ranges::sort(of_run);

  // The bundle gets its name only when it is complete.
  const fs::path file = flags.file.empty() ? run.filename().string() + ending : flags.file;
  const live::WorkFolder work(fs::absolute(file).parent_path());
  const fs::path partial = work.path() / file.filename();
  live::ArchiveWriter archive(live::file_sink(partial));
  for (const fs::path& path : of_run) archive.add_as(path.lexically_relative(run), path);
  for (const auto& [old, source] : files) {
    archive.add_as(bundled_target_folder / old.relative_path(), source);
  }
  if (was_in_machine(stored)) {
    const live::VmConfig parts = stored_vm_config(stored);
    if (parts.image.digest != read_optional_json(run / "machine.json").string_or("image", "")) {
      throw EnvironmentError(
          "cannot bundle", "the run's VM image, which is no longer in the cache", 0,
          "its programs have changed since the run; run it again and bundle the new run");
    }
    archive.add_file({image_name, S_IFREG | 0644, 0}, parts.image.file);
    archive.add_file({kernel_name, S_IFREG | 0644, 0}, parts.kernel.image);
  }
  archive.finish();
  std::error_code error;
  fs::rename(partial, file, error);
  if (error) throw EnvironmentError("cannot write", file.string(), error.value());

  const std::string shown_file = visible_line(file.string());
  fmt::print("{}: {} MB; unpack it on another computer with: faultrig bundle {}\n", shown_file,
             (fs::file_size(file) + (1 << 20) - 1) >> 20, shell_word(shown_file));
  if (!files.empty()) {
    fmt::print("it includes the target and its folder: {}\n", visible_line(stored.manifest.file));
  }
  return ExitCode::valid;
}

// Only a complete file with the right digest gets its name in the cache.
void move_to_cache(const fs::path& part, const std::string& digest, const fs::path& place) {
  if (!fs::is_regular_file(part) || live::sha256_of_file(part) != digest) {
    throw UsageError("the bundle is damaged: a file of its VM does not match what the run recorded",
                     "copy the bundle again");
  }
  if (!live::is_intact(place, digest)) {
    const live::WorkFolder beside(place.parent_path());
    live::copy_with_holes(part, beside.path() / "part");
    fs::rename(beside.path() / "part", place);
  }
  fs::remove(part);
}

ExitCode open_bundle(const BundleFlags& flags) {
  const std::string name = visible_line(flags.what);
  live::WorkFolder work(flags.runs_folder);
  const bool is_whole = unpack_archive(flags.what, work.path());
  // Later commands rewrite the reports of a run, and must not be led out of its folder.
  for (const auto& entry : fs::directory_iterator(work.path())) {
    if (entry.is_symlink()) fs::remove(entry);
  }
  if (!is_whole || !fs::is_regular_file(work.path() / "plan.toml")) {
    throw UsageError(
        fmt::format("`{}` is neither a run folder nor a complete bundle", name),
        "create a bundle from a simulated run or a run in a VM with `faultrig bundle RUN`");
  }
  const RunPlan plan = read_plan_file((work.path() / "plan.toml").string());
  if (const Value machine = read_optional_json(work.path() / "machine.json"); machine.is_map()) {
    const fs::path cache = cache_folder() / "machine";
    const std::string image = machine.string_or("image", "");
    const std::string kernel = machine.string_or("kernel_digest", "");
    move_to_cache(work.path() / image_name, image, live::image_file(cache, image));
    move_to_cache(work.path() / kernel_name, kernel, live::kernel_file(cache, kernel));
  }
  const RunFolder folder = RunFolder::create(flags.runs_folder, plan.name);
  work.keep_as(folder.path());
  fmt::print("{}: faultrig replay {}\n", name, shell_word(folder.path().string()));
  if (fs::exists(folder.path() / bundled_target_folder)) {
    fmt::print("note that replay executes the programs in this bundle\n");
  }
  return ExitCode::valid;
}

}  // namespace

ExitCode bundle_command(const BundleFlags& flags) {
  std::error_code none;
  if (flags.what.ends_with(".faultrig") && !fs::exists(flags.what, none)) {
    throw UsageError(fmt::format("the bundle `{}` does not exist", visible_line(flags.what)));
  }
  return fs::is_regular_file(flags.what, none) ? open_bundle(flags) : pack(flags);
}

}  // namespace faultrig
