#include "runner/merged_rows.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>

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

// Returns 0 for anything but a number.
double quantity_in(const Value& value) {
  if (value.kind() == Value::Kind::real) return value.as_real();
  return value.is_integer() ? static_cast<double>(value.as_integer()) : 0;
}

bool is_multiple(const Value& value, const Value& unit) {
  if (quantity_in(unit) == 0) return false;
  const double factor = quantity_in(value) / quantity_in(unit);
  return std::round(factor) >= 2 && std::abs(factor - std::round(factor)) < 1e-9;
}

// Returns the quantities that are the same in all of these rows.
RowFields constant_quantities(const std::vector<const RowFields*>& rows) {
  RowFields constant = *rows.front();
  std::erase_if(constant, [&](const auto& field) {
    const auto agrees = [&](const RowFields* row) {
      const auto found = row->find(field.first);
      return found != row->end() && found->second == field.second;
    };
    return !names_quantity(field.first) || !std::ranges::all_of(rows, agrees);
  });
  return constant;
}

std::optional<std::string> describe_merged_row(const History& history, const RowsByElement& rows) {
  constexpr std::size_t min_single_requests = 10;
  std::map<Value, int> attempts;
  for (const Operation& one : history.operations()) {
    if (one.f == "add" && rows.contains(one.input)) ++attempts[one.input];
  }
  std::vector<const RowFields*> single;
  for (const auto& [element, count] : attempts) {
    if (count == 1) single.push_back(&rows.at(element).front());
  }
  if (single.size() < min_single_requests) return std::nullopt;
  for (const auto& [path, unit] : constant_quantities(single)) {
    for (const auto& [element, count] : attempts) {
      const RowFields& row = rows.at(element).front();
      const auto field = row.find(path);
      if (field == row.end() || !is_multiple(field->second, unit)) continue;
      return fmt::format(
          "request {} was sent {} times and has one row, but its `{}` is {}, and {} for every "
          "request that was sent once; it took effect again, unless that field counts attempts. "
          "If it does, have `client.read` leave it out",
          element.to_string(), count, shown(path), field->second.to_string(), unit.to_string());
    }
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
