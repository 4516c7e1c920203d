// `faultrig merge`: combines the results of shards into those of the whole suite.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "campaign/suite/results.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/parallel.hpp"
#include "cli/suite_command.hpp"
#include "cli/suite_reports.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t told_shards = 10;

// Links to runs are those of a page in another folder from now on.
void move_links(SuiteResults& results, const fs::path& from, const fs::path& to) {
  std::error_code none;
  const fs::path way = fs::relative(fs::weakly_canonical(from, none), fs::absolute(to), none);
  for (CellResult& cell : results.cells) {
    if (!cell.page.empty()) cell.page = (way / cell.page).lexically_normal().string();
  }
}

std::string words_of_missing(std::vector<std::string> missing) {
  const std::size_t count = missing.size();
  if (count > told_shards) missing.resize(told_shards);
  return fmt::format("{}{}", fmt::join(missing, ", "),
                     count > told_shards ? fmt::format(" and {} more", count - told_shards) : "");
}

}  // namespace

ExitCode merge_command(const MergeFlags& flags) {
  std::vector<SuiteResults> parts(flags.files.size());
  std::vector<std::string> names;
  for (const std::string& name : flags.files) names.push_back(results_file(name).string());
  constexpr unsigned readers = 4;
  parallel_for(parts.size(), readers, [&](std::size_t i) { parts[i] = results_in_file(names[i]); });
  require_mergeable(parts, names);  // before a folder is made
  const auto baseline = read_baseline(flags.outputs);
  const SuiteResults& first = parts.front();
  const std::string name =
      first.profile.empty() ? first.suite : fmt::format("{}-{}", first.suite, first.profile);
  const fs::path folder = RunFolder::create(flags.results_folder, name).path();
  for (std::size_t i = 0; i < parts.size(); ++i) {
    move_links(parts[i], fs::path(names[i]).parent_path(), folder);
  }
  SuiteResults whole = merged(std::move(parts));
  const std::vector<std::string> missing = missing_shards(whole);
  if (!missing.empty() || missing_cells(whole) > 0) {
    whole.exit_code =
        static_cast<int>(worse(static_cast<ExitCode>(whole.exit_code), ExitCode::environment));
  }
  const ExitCode written = write_suite_reports(whole, folder, flags.outputs, baseline);
  print_suite(whole, folder, flags.quiet);
  // The programs of one release for two architectures differ too, so this is not an error.
  if (whole.builds.size() > 1) {
    fmt::print(stderr, "warning: these results come from different builds of faultrig {}: {}\n",
               visible_line(whole.version),
               visible_line(fmt::format("{}", fmt::join(whole.builds, ", "))));
  }
  if (!missing.empty()) {
    fmt::print(stderr, "missing: the results of {}\n", words_of_missing(missing));
  } else if (missing_cells(whole) > 0) {
    fmt::print(stderr, "missing: {} that no shard ran; give all shards the same --times file\n",
               counted(missing_cells(whole), "cell"));
  }
  return worse(static_cast<ExitCode>(whole.exit_code), written);
}

}  // namespace faultrig
