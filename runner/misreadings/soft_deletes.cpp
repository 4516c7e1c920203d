// Readings of the marks by which a deleted row that is still returned differs from a live one.
#include <fmt/format.h>

#include <map>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {

std::string explain_by_soft_deletes(const InvalidRun& run) {
  if (run.record().plan.workload != "delete" || !run.responses().contains("read")) return "";
  std::map<std::pair<std::string, Value>, std::vector<const SuccessResponse*>> reads_by_mark;
  std::size_t reads = 0;
  for (const SuccessResponse& read : run.responses().at("read")) {
    if (run.operation_of(read).output.is_nil()) continue;
    ++reads;
    for (const auto& [path, value] : read.fields) {
      if (!strings::contains_any(
              strings::lower_case(path),
              {"activ",    "abled",   "archiv",  "delet", "remov", "stat",   "visib",    "hidden",
               "trash",    "discard", "live",    "valid", "revok", "cancel", "closed",   "expired",
               "purg",     "retired", "suspend", "void",  "tomb",  "gone",   "obsolete", "withdraw",
               "terminat", "destroy", "del_",    "_del",  "delfl", "isdel"})) {
        continue;
      }
      const bool is_time = value.to_string().find_first_of("23456789") != std::string::npos;
      reads_by_mark[{path, is_time ? Value("a time") : value}].push_back(&read);
    }
  }
  std::size_t tried = 0;
  for (const auto& [mark, marked] : reads_by_mark) {
    if (marked.size() == reads || tried++ >= max_readings) continue;
    std::vector<Operation> operations = run.copy_of_operations();
    for (const SuccessResponse* read : marked) operations[read->index].output = Value();
    if (run.recheck(operations) != Validity::valid) continue;
    return fmt::format(
        "there is no anomaly if `{}` marks a deleted row, as in `{}`; have `client.read` leave out "
        "such rows",
        shown(mark.first), shown(marked.front()->text));
  }
  return "";
}

// A live row may have a placeholder date in `deleted_at`.
std::string explain_by_deletion_marks(const InvalidRun& run) {
  if (run.record().plan.workload != "delete" || !run.responses().contains("read") ||
      !run.shows_no_update()) {
    return "";
  }
  const std::string answer = run.client().text("read_answer", run.client().text("answer", ""));
  for (const SuccessResponse& read : run.responses().at("read")) {
    const auto value = read.fields.find(answer);
    if (value == read.fields.end() || !value->second.is_integer()) continue;
    return fmt::format(
        "every row that was read seemed to be marked as deleted, as in `{}`; have `client.read` "
        "leave out deleted rows and that mark",
        shown(read.text));
  }
  return "";
}

}  // namespace faultrig
