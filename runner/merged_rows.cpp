#include "runner/merged_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <ranges>
#include <set>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "runner/row_fields.hpp"

namespace faultrig {
namespace {

// A correct application may well count the attempts of a request.
bool names_quantity(const std::string& path) {
  const std::string name = strings::lower_case(path.substr(path.rfind('.') + 1));
  if (strings::contains_any(strings::lower_case(path), {"attempt", "retr", "request", "repla",
                                                        "dup", "deliver", "hit", "seen", "call"})) {
    return false;
  }
  return name == "count" || name == "times" ||
         strings::contains_any(name, {"qty", "quantity", "amount", "total", "cents", "charge",
                                      "units", "points", "credit"});
}

// Returns the size of a number, since a debit may be negative, and 0 for anything else.
double quantity_in(const RowFields& row, const std::string& path) {
  const auto field = row.find(path);
  if (field == row.end()) return 0;
  const Value& value = field->second;
  if (value.is_string()) {  // as from a decimal column
    const std::string& text = value.as_string();
    double number = 0;
    const char* const end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
    return end == text.data() + text.size() && std::isfinite(number) ? std::abs(number) : 0;
  }
  if (value.kind() == Value::Kind::real) return std::abs(value.as_real());
  return value.is_integer() ? std::abs(static_cast<double>(value.as_integer())) : 0;
}

// Returns the field's values if every row has one and each is common. Those of a running total are
// not.
std::set<double> few_values_of(const std::vector<const RowFields*>& rows, const std::string& path) {
  constexpr std::size_t min_rows_per_value = 10;
  std::set<double> values;
  for (const RowFields* row : rows) values.insert(quantity_in(*row, path));
  if (values.contains(0) || values.size() * min_rows_per_value > rows.size()) values.clear();
  return values;
}

std::optional<std::string> describe_merged_row(const History& history, const RowsByElement& rows) {
  constexpr double max_chance = 1e-4;
  std::map<Value, int> attempts;
  for (const Operation& one : history.operations()) {
    if (one.f == "add" && rows.contains(one.input)) ++attempts[one.input];
  }
  std::vector<const RowFields*> single;
  for (const auto& [element, count] : attempts) {
    if (count == 1) single.push_back(&rows.at(element).front());
  }
  if (single.empty()) return std::nullopt;
  const double share_of_repeated =
      1 - static_cast<double>(single.size()) / static_cast<double>(attempts.size());
  for (const std::string& path : std::views::keys(*single.front())) {
    if (!names_quantity(path)) continue;
    const std::set<double> usual = few_values_of(single, path);
    if (usual.empty()) continue;
    std::vector<Value> larger;  // only repeated requests can be
    for (const Value& element : std::views::keys(attempts)) {
      if (quantity_in(rows.at(element).front(), path) > *usual.rbegin()) larger.push_back(element);
    }
    if (larger.empty()) continue;
    const RowFields& example = rows.at(larger.front()).front();
    const bool is_multiple =
        usual.size() == 1 && std::abs(std::remainder(quantity_in(example, path), *usual.begin())) <
                                 *usual.begin() * 1e-9;
    if (!is_multiple && std::pow(share_of_repeated, larger.size()) > max_chance) continue;
    return fmt::format(
        "request {} was sent {} times and has one row, but its `{}` is {}, and at most {} for the "
        "requests that were sent once; it took effect again, unless that field counts attempts. "
        "If it does, have `client.read` leave it out",
        larger.front().to_string(), attempts.at(larger.front()), shown(path),
        example.at(path).to_string(), *usual.rbegin());
  }
  return std::nullopt;
}

}  // namespace

void doubt_merged_rows(JudgedRun& run, const Options& client,
                       const std::vector<std::string>& last_list) {
  const auto verdict =
      std::ranges::find(run.judgement.verdicts, exactly_once_check, &Verdict::checker);
  if (run.judgement.validity != Validity::valid || verdict == run.judgement.verdicts.end()) return;
  const std::string answer = client.text("read_answer", client.text("answer", ""));
  if (const auto reason = describe_merged_row(run.history, rows_by_element(last_list, answer))) {
    add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly}, *reason);
    run.judgement.validity = Validity::unknown;
  }
}

}  // namespace faultrig
