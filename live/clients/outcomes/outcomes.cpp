#include "live/clients/outcomes/outcomes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

bool fits(std::string_view pattern, std::string_view code) {
  return std::ranges::equal(pattern, code,
                            [](char wanted, char c) { return wanted == 'x' || wanted == c; });
}

}  // namespace

Outcomes::Outcomes(OutcomeTable table, const Options& options) : table_(table) {
  constexpr std::pair<const char*, Meaning> lists[] = {
      {"done", Meaning::done}, {"refusals", Meaning::refused}, {"unknown", Meaning::unknown}};
  for (const auto& [name, meaning] : lists) {
    if (!options.has(name)) continue;
    const Value& codes = options.entries().at(name).value;
    const auto is_code = [](const Value& code) { return code.is_integer() || code.is_string(); };
    if (!codes.is_list() || !std::ranges::all_of(codes.as_list(), is_code)) {
      throw options.error(name, fmt::format("`client.{}` must be a list of codes", name),
                          fmt::format("for example {} = [503], or {} = [\"5xx\"]", name, name));
    }
    for (const Value& code : codes.as_list()) {
      std::string text = code.is_string() ? code.as_string() : code.to_string();
      const auto known = std::ranges::find(told_, text, &Told::code);
      if (known != told_.end() && known->meaning != meaning) {
        throw options.error(name, fmt::format("the code {} is in two lists of [client]", text),
                            "keep it in only one of `done`, `refusals` and `unknown`");
      }
      told_.push_back({std::move(text), meaning});
    }
  }
}

Meaning Outcomes::of(std::initializer_list<std::string_view> codes) const {
  for (const std::string_view code : codes) {
    for (const Told& told : told_) {
      if (fits(told.code, code)) return told.meaning;
    }
  }
  for (const std::string_view code : codes) {
    for (const OutcomeRow& row : table_) {
      if (fits(row.code, code)) return row.meaning;
    }
  }
  return Meaning::unknown;
}

ErrorCode error_of(Meaning meaning) {
  switch (meaning) {
    case Meaning::refused:
      return ErrorCode::abort;
    case Meaning::conflict:
      return ErrorCode::txn_conflict;
    case Meaning::missing:
      return ErrorCode::key_does_not_exist;
    case Meaning::differs:
      return ErrorCode::precondition_failed;
    case Meaning::done:
    case Meaning::unknown:
      break;
  }
  return ErrorCode::crash;
}

}  // namespace faultrig::live
