#include "campaign/grade/kept_grades.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "campaign/grade/lab_files.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// Larger files are known by their size: no work that has one is run.
constexpr std::uintmax_t largest_read = std::uintmax_t{256} << 20;

std::string text_of(const LabProgram& program, const Lab& lab) {
  const std::string text =
      fmt::format("{}\n{}\n{}\n{}\n", program.file, program.kit, program.build, program.command);
  return program.has_threads ? fmt::format("{}{} {}\n", text, lab.vm_seeds, lab.is_live) : text;
}

// What is wrong with one work is told to its student, and stops nobody else's grade.
std::uint64_t digest_of_file(const fs::path& file, std::uint64_t start) {
  std::error_code no_file;
  const std::uintmax_t size = fs::file_size(file, no_file);
  if (no_file || size > largest_read || ::access(file.c_str(), R_OK) != 0) {
    return digest_of(std::to_string(size), start);
  }
  return digest_of(read_file(file), start);
}

std::string basis_of(const Grade& grade, const Lab& lab, const LabItem& item, std::uint64_t work) {
  std::string text = fmt::format("{}\n{}\n{}\n{}\n{}\n", grade.version, work, lab.seeds, lab.leader,
                                 item.graded_by);
  for (const LabProgram& program : lab.programs) text += text_of(program, lab);
  for (const std::string& script : scripts_of(item)) {
    text += read_file(fs::path(lab.folder) / script);
  }
  text += fmt::format("{} {} {} {}\n", lab.limits.processes, lab.limits.memory_mb, lab.limits.cpu_s,
                      lab.limits.disk_mb);
  if (lab.sent_mb > 0) text += fmt::format("{}\n", lab.sent_mb);
  if (lab.tests) text += lab.tests->target + "\n" + lab.tests->file;
  return fmt::format("{:016x}", digest_of(text));
}

bool is_decided(const ItemGrade& item) {
  return (item.status == ItemStatus::earned && item.seeds >= item.planned_seeds) ||
         (item.status == ItemStatus::lost && !item.finding.empty());
}

}  // namespace

std::uint64_t digest_of(std::string_view text, std::uint64_t start) {
  std::uint64_t digest = start;
  for (const char c : text) digest = (digest ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return digest;
}

std::uint64_t submission_digest(const fs::path& work) {
  if (!fs::is_directory(work)) return digest_of_file(work, digest_of(work.filename().string()));
  std::vector<fs::path> files;
  for (auto at =
           fs::recursive_directory_iterator(work, fs::directory_options::skip_permission_denied);
       at != fs::recursive_directory_iterator(); ++at) {
    const std::string name = at->path().lexically_relative(work).string();
    if (name == "grades" || name == "runs") at.disable_recursion_pending();
    if (!at->is_symlink() && at->is_regular_file()) files.push_back(at->path());
  }
  std::ranges::sort(files);
  std::uint64_t digest = digest_of("");
  for (const fs::path& file : files) {
    digest = digest_of(file.lexically_relative(work).string() + "\n", digest);
    digest = digest_of_file(file, digest);
  }
  return digest;
}

void set_grade_cache_keys(Grade& grade, const Lab& lab, std::uint64_t work) {
  for (ItemGrade& item : grade.items) {
    const auto from = std::ranges::find(lab.items, item.id, &LabItem::id);
    if (from != lab.items.end()) item.basis = basis_of(grade, lab, *from, work);
  }
}

void reuse_cached_grades(Grade& grade, const Grade& earlier) {
  if (!earlier.refusal.empty()) return;  // to find that out again takes a moment
  for (ItemGrade& item : grade.items) {
    const auto before = std::ranges::find(earlier.items, item.id, &ItemGrade::id);
    const bool holds = before != earlier.items.end() && !item.basis.empty() &&
                       before->basis == item.basis && is_decided(*before);
    if (!holds) continue;
    ItemGrade kept = *before;
    kept.title = item.title;
    kept.visibility = item.visibility;
    kept.max_points = item.max_points;
    if (!kept.hint.empty()) kept.hint = item.hint;
    item = std::move(kept);
  }
  grade.is_complete = std::ranges::all_of(
      grade.items, [](const ItemGrade& item) { return item.status != ItemStatus::waiting; });
  if (grade.is_complete) grade.seconds = earlier.seconds;
}

}  // namespace faultrig
