// The reading under which a request's extra rows record attempts or steps, and not effects.
//
// APIs mark such rows in too many ways to list. So the rows of the requests that are listed once
// serve as a control: a duplicate is certain only if two rows of one request look like them.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "runner/misreadings/responses.hpp"
#include "runner/row_fields.hpp"

namespace faultrig {
namespace {

constexpr std::size_t min_control_rows = 10;

// A second effect may well differ in who made it, on which attempt, and in what came before it.
bool describes_origin(const std::string& path, const Value& value) {
  constexpr std::string_view origins[] = {"node",      "redelivered", "recovered", "resumed",
                                          "reclaimed", "is_retry",    "isretry"};
  constexpr std::string_view triggers[] = {"trigger", "triggered_by", "origin", "source", "via"};
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  if (strings::is_among(name, triggers) && value.is_string()) {
    return strings::contains_any(strings::lower_case(value.as_string()),
                                 {"retry", "retried", "redeliver", "recover", "requeue"});
  }
  return strings::is_among(name, origins) || name.starts_with("previous") ||
         name.starts_with("prev_") || (value.is_number() && name.ends_with("before")) ||
         (value.is_integer() &&
          (strings::contains_any(name, {"attempt", "retr", "_tries"}) || name == "tries")) ||
         (strings::contains_any(name, {"worker", "host", "instance", "replica", "consumer"}) &&
          !strings::contains_any(name, {"stat", "error"}));
}

// Whether all rows of a request include the same job. Its fields then say nothing about any row.
bool share_job(const RowsByElement& rows, const std::string& prefix) {
  return std::ranges::all_of(rows, [id = prefix + "id"](const auto& request) {
    const RowFields& first = request.second.front();
    return std::ranges::all_of(request.second, [&](const RowFields& row) {
      return row.contains(id) && first.contains(id) && row.at(id) == first.at(id);
    });
  });
}

// A field that describes the origin of one row is dropped from all.
void drop_origins(RowsByElement& rows) {
  std::vector<std::string> jobs = {"job.", "task."};
  std::erase_if(jobs, [&](const std::string& prefix) { return !share_job(rows, prefix); });
  std::set<std::string> paths;
  for (const auto& [element, of_element] : rows) {
    for (const RowFields& row : of_element) {
      for (const auto& field : row) {
        const auto is_in = [&](const std::string& job) { return field.first.starts_with(job); };
        if (describes_origin(field.first, field.second) || std::ranges::any_of(jobs, is_in))
          paths.insert(field.first);
      }
    }
  }
  for (auto& [element, of_element] : rows) {
    for (RowFields& row : of_element)
      std::erase_if(row, [&](const auto& field) { return paths.contains(field.first); });
  }
}

// A charge has taken effect, whatever became of its receipt.
bool describes_notification(const std::string& path) {
  return strings::contains_any(strings::lower_case(path), {"mail", "receipt", "notif", "sms"});
}

bool names_code(const std::string& path) {
  return strings::contains_any(
      strings::replace_all(strings::lower_case(path), "transaction", ""),
      {"stat", "code", "result", "outcome", "type", "kind", "event", "action", "step"});
}

// Times and IDs have digits.
std::string words_without_digits(std::string_view text) {
  std::vector<std::string_view> words = strings::words(text);
  std::erase_if(
      words, [](std::string_view word) { return word.find_first_of("0123456789") != word.npos; });
  return fmt::format("{}", fmt::join(words, " "));
}

bool states_success(const RowFields& row) {
  constexpr std::string_view words[] = {"succeeded", "paid",    "charged", "captured", "sent",
                                        "delivered", "shipped", "issued",  "booked"};
  return std::ranges::any_of(row, [&](const auto& field) {
    return strings::lower_case(field.first) == "status" && field.second.is_string() &&
           strings::is_among(strings::lower_case(field.second.as_string()), words);
  });
}

// A row that has succeeded is an effect, unless it is of another kind, did nothing or was undone.
bool may_qualify_success(const std::string& path, const Value& value) {
  const std::string name = strings::lower_case(path);
  const bool names_refund =
      value.is_string() && strings::contains_any(strings::lower_case(value.as_string()),
                                                 {"refund", "revers", "chargeback"});
  if (names_refund || value.kind() == Value::Kind::boolean || name == "object" ||
      name == "error_code" || name == "errorcode") {
    return true;
  }
  if (strings::contains_any(name, {"error", "prev", "last", "before", "job."})) return false;
  return names_code(path) ||
         strings::contains_any(
             name, {"descr", "message", "reason", "amount", "cents", "total", "sent", "count",
                    "refund", "delet", "void", "cancel", "revers", "dup", "replay", "skip"});
}

void drop_irrelevant_fields(RowFields& row) {
  const bool is_charge = std::ranges::any_of(row, [](const auto& field) {
    const std::string name = strings::lower_case(field.first);
    return name.starts_with("amount") || name.starts_with("charge") || name == "paid";
  });
  std::erase_if(row, [&, has_succeeded = states_success(row)](const auto& field) {
    return (is_charge && describes_notification(field.first)) ||
           (has_succeeded && !may_qualify_success(field.first, field.second));
  });
}

// What a row says in one field. Rows are compared both by exact values and by kinds of value, since
// a failed attempt may have another status, or lack an ID that differs from row to row.
struct RowTrait {
  std::string path;
  bool is_exact = false;

  // Returns "" for a missing or empty field.
  std::string of(const RowFields& row) const {
    const auto found = row.find(path);
    if (found == row.end() || found->second == Value("")) return "";
    const Value& value = found->second;
    if (value.is_number()) {
      if (is_exact && names_code(path)) return value.to_string();
      return value > Value(0) ? "positive" : value < Value(0) ? "negative" : "zero";
    }
    if (!value.is_string()) return value.to_string();
    const std::string& text = value.as_string();
    if (text.starts_with("0001-01-01")) return "";  // Go's zero time
    return is_exact ? "text: " + words_without_digits(text) : "text";
  }
};

using TraitCounts = std::map<std::string, std::size_t>;

// The traits that sort some rows into a few common groups, with the sizes of the groups.
class RowProfile {
 public:
  RowProfile(const std::set<std::string>& paths, const std::vector<const RowFields*>& rows)
      : rows_(rows.size()) {
    for (const std::string& path : paths) {
      for (const bool is_exact : {false, true}) {
        const RowTrait trait{path, is_exact};
        TraitCounts counts;
        for (const RowFields* row : rows) ++counts[trait.of(*row)];
        std::size_t in_rare_groups = 0;
        for (const auto& [group, count] : counts) in_rare_groups += is_rare(count) ? count : 0;
        if (in_rare_groups * 5 <= rows_) traits_.emplace_back(trait, std::move(counts));
      }
    }
    // The status decides which other fields count, so it is the one to report.
    std::ranges::stable_partition(
        traits_, [](const auto& one) { return strings::lower_case(one.first.path) == "status"; });
  }

  // If one request has rows of two groups, they may be attempts or steps, however common both are.
  // Only the largest group then counts as usual. Other words, such as a carrier's name, may be
  // chosen anew for each effect.
  void note_request(const std::vector<RowFields>& rows) {
    for (auto& [trait, counts] : traits_) {
      if (trait.is_exact && !names_code(trait.path)) continue;
      const auto differs = [&, &trait = trait](const RowFields& row) {
        return trait.of(row) != trait.of(rows.front());
      };
      if (std::ranges::any_of(rows, differs))
        counts = {*std::ranges::max_element(counts, {}, &TraitCounts::value_type::second)};
    }
  }

  // Returns a field in which the row is unlike most of the profile's rows, if there is one.
  std::optional<std::string> unusual_field(const RowFields& row) const {
    for (const auto& [trait, counts] : traits_) {
      if (strings::lower_case(trait.path) == "status" && states_success(row)) continue;
      const auto group = counts.find(trait.of(row));
      if (group == counts.end() || is_rare(group->second)) return trait.path;
    }
    return std::nullopt;
  }

  std::optional<std::string> differing_field(const RowFields& one, const RowFields& other) const {
    for (const auto& [trait, counts] : traits_) {
      if (trait.of(one) != trait.of(other)) return trait.path;
    }
    return std::nullopt;
  }

  // Counts the rows of each kind, that is, with the same group in every trait.
  std::map<std::vector<std::string>, int> kinds_of(const std::vector<RowFields>& rows) const {
    std::map<std::vector<std::string>, int> kinds;
    for (const RowFields& row : rows) {
      std::vector<std::string> groups;
      groups.reserve(traits_.size());
      for (const auto& [trait, counts] : traits_) groups.push_back(trait.of(row));
      ++kinds[groups];
    }
    return kinds;
  }

 private:
  bool is_rare(std::size_t count) const { return count < 2 || count * 10 < rows_; }

  std::size_t rows_;
  std::vector<std::pair<RowTrait, TraitCounts>> traits_;
};

std::string shown_field(const RowFields& row, const std::string& path) {
  const auto found = row.find(path);
  return found == row.end() ? "missing" : shown(found->second.to_string());
}

// Returns how the extra rows of an element differ from the control's, or "" if two rows do not.
std::string compare_with_control(const std::vector<RowFields>& rows, const RowProfile& control) {
  std::string difference;
  std::size_t ordinary = 0;
  for (const RowFields& row : rows) {
    const std::optional<std::string> path = control.unusual_field(row);
    if (!path && ++ordinary > 1) return "";
    if (path) {
      difference = fmt::format("in one `{}` is {}, unlike in most rows of other requests",
                               shown(*path), shown_field(row, *path));
    }
  }
  return difference;
}

// Without a control, returns how the rows of an element differ, or "" if it has every kind of row
// twice. `min_kinds` is how many kinds a request has once it is complete.
std::string compare_with_each_other(const std::vector<RowFields>& rows, const RowProfile& all,
                                    std::size_t min_kinds) {
  const auto kinds = all.kinds_of(rows);
  const auto is_repeated = [](const auto& kind) { return kind.second > 1; };
  if (kinds.size() >= min_kinds && std::ranges::all_of(kinds, is_repeated)) return "";
  for (const RowFields& row : rows) {
    if (const std::optional<std::string> path = all.differing_field(rows[0], row)) {
      return fmt::format("`{}` is {} in one and {} in another", shown(*path),
                         shown_field(rows[0], *path), shown_field(row, *path));
    }
  }
  return "it lacks a kind of row that most requests have";
}

std::size_t median_kinds(const RowsByElement& rows, const RowProfile& all) {
  std::vector<std::size_t> sizes;
  for (const auto& [element, of_element] : rows) sizes.push_back(all.kinds_of(of_element).size());
  std::ranges::sort(sizes);
  return sizes.empty() ? 0 : sizes[sizes.size() / 2];
}

}  // namespace

std::map<Value, std::string> find_unusual_rows(const std::vector<std::string>& pages,
                                               std::string_view answer) {
  RowsByElement rows = rows_by_element(pages, answer);
  drop_origins(rows);
  std::set<std::string> paths;
  std::vector<const RowFields*> all, single;
  for (auto& [element, of_element] : rows) {
    for (RowFields& row : of_element) {
      drop_irrelevant_fields(row);
      for (const auto& [path, value] : row) paths.insert(path);
      all.push_back(&row);
    }
    if (of_element.size() == 1) single.push_back(&of_element.front());
  }
  constexpr std::size_t max_paths = 1000;  // more come from objects whose keys are data
  if (paths.size() > max_paths) return {};
  const bool has_control = single.size() >= min_control_rows;
  RowProfile profile(paths, has_control ? single : all);
  for (const auto& [element, of_element] : rows) profile.note_request(of_element);
  const std::size_t min_kinds = has_control ? 1 : median_kinds(rows, profile);
  std::map<Value, std::string> differences;
  for (const auto& [element, of_element] : rows) {
    if (of_element.size() == 1) continue;
    std::string difference = has_control ? compare_with_control(of_element, profile)
                                         : compare_with_each_other(of_element, profile, min_kinds);
    if (!difference.empty()) differences.emplace(element, std::move(difference));
  }
  return differences;
}

std::optional<UnusualRows> without_unusual_rows(const InvalidRun& run) {
  const std::string& workload = run.record().plan.workload;
  if (workload != "exactly_once" && workload != "set") return std::nullopt;
  const Options& client = run.client();
  const std::map<Value, std::string> differences =
      find_unusual_rows(run.last_list(), client.text("read_answer", client.text("answer", "")));
  std::optional<Value> example;
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& read : operations) {
    if (!read.output.is_list()) continue;
    std::set<Value> seen;
    Value::List elements = read.output.as_list();
    std::erase_if(elements, [&](const Value& element) {
      const bool is_extra = differences.contains(element) && !seen.insert(element).second;
      if (is_extra && !example) example = element;
      return is_extra;
    });
    read.output = Value(std::move(elements));
  }
  if (!example) return std::nullopt;
  return UnusualRows{
      std::move(operations),
      fmt::format("request {} has several rows, but {}, so they may be attempts or steps and not "
                  "duplicates; have `client.read` list only effects, or leave out that field",
                  shown(example->to_string()), differences.at(*example))};
}

}  // namespace faultrig
