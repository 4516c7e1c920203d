#include "harness/crash/crash.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "harness/crash/crash_scanner.hpp"

namespace faultrig {
namespace {

// "0x7ffd1c", "8e9e05c5", and "dead" next to a dash as in a UUID, but not the word "dead".
bool is_hex_id(std::string_view word, bool is_beside_dash) {
  const bool has_prefix = word.starts_with("0x");
  const std::string_view digits = word.substr(has_prefix ? 2 : 0);
  const auto is_hex = [](unsigned char c) { return std::isxdigit(c) != 0; };
  if (!std::ranges::all_of(digits, is_hex)) return false;
  return has_prefix || std::ranges::any_of(digits, is_ascii_digit) ||
         (is_beside_dash && digits.size() >= 4);
}

constexpr std::size_t max_assertions = 100'000;

bool is_true(const Value& fields, std::string_view name) {
  const Value* field = fields.find(name);
  return field != nullptr && *field == Value(true);
}

Crash failure_of(const Value& fields, const std::string& label) {
  Crash failure;
  failure.identity = failure.message = label;
  if (const Value* location = fields.find("location")) {
    const std::string file = location->string_or("file", "");
    if (!file.empty()) {
      failure.stack = {shown(fmt::format("{} {}:{}", location->string_or("function", ""), file,
                                         location->integer_or("begin_line", 0)))};
    }
  }
  const Value* details = fields.find("details");
  if (details != nullptr && !details->is_nil() && *details != Value::map({})) {
    failure.log = {shown("details: " + to_json(*details))};
  }
  return failure;
}

}  // namespace

std::string crash_identity(std::string_view message) {
  const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string identity;
  const auto add_number = [&] {
    if (identity.ends_with(" -")) identity.pop_back();
    if (!identity.ends_with('#')) identity += '#';
  };
  for (std::size_t at = 0; at < message.size();) {
    std::size_t end = at;
    while (end < message.size() && is_word(static_cast<unsigned char>(message[end]))) ++end;
    if (end == at) {
      identity += message[at++];
      continue;
    }
    const std::string_view word = message.substr(at, end - at);
    if (is_hex_id(word, identity.ends_with("#-"))) {
      add_number();
    } else {
      for (const char c : word) is_ascii_digit(c) ? add_number() : identity.push_back(c);
    }
    at = end;
  }
  return identity;
}

void CrashList::add(Crash crash) {
  const auto known = std::ranges::find(distinct, crash.identity, &Crash::identity);
  if (known != distinct.end()) {
    ++known->count;
    if (known->exit.empty()) known->exit = std::move(crash.exit);
    if (std::ranges::count(known->nodes, crash.node) == 0) known->nodes.push_back(crash.node);
    return;
  }
  if (distinct.size() == max_distinct) {
    // Routine errors must not crowd out a programming error.
    const auto routine = std::find_if(distinct.rbegin(), distinct.rend(), [](const Crash& other) {
      return !suggests_programming_error(other.message);
    });
    if (routine == distinct.rend() || !suggests_programming_error(crash.message)) {
      ++omitted;
      return;
    }
    omitted += routine->count;
    distinct.erase(std::next(routine).base());
  }
  crash.nodes = {crash.node};
  const auto later = std::ranges::upper_bound(distinct, crash.at, {}, &Crash::at);
  distinct.insert(later, std::move(crash));
}

void SdkAssertions::scan_line(const std::string& node, std::string_view line, Time now) {
  // When one process truncates the file under another, the next line follows a run of zero bytes.
  const std::size_t start = line.find('{');
  if (start == std::string_view::npos || line.find("antithesis_assert") == std::string_view::npos) {
    return;
  }
  Value parsed;
  try {
    parsed = parse_json(line.substr(start));
  } catch (const JsonError&) {
    return;
  }
  const Value* const fields = parsed.find("antithesis_assert");
  if (fields == nullptr) return;
  const std::string type = fields->string_or("assert_type", "");
  if (type != "always" && type != "sometimes" && type != "reachability") return;
  const std::string message = fields->string_or("message", "");
  const std::string id = type + " " + shown(fields->string_or("id", message));
  if (assertions_.size() == max_assertions && !assertions_.contains(id)) return note_unread(node);

  const bool must_hit = is_true(*fields, "must_hit");
  const bool is_unreachable = type == "reachability" && !must_hit;
  const std::string kind = type != "reachability" ? type : must_hit ? "reachable" : "unreachable";
  Assertion& assertion = assertions_[id];
  assertion.label = fmt::format("{}: {}", kind, shown(message));
  assertion.must_be_covered = must_hit || type == "sometimes";
  if (!is_true(*fields, "hit")) return;
  const bool holds = is_true(*fields, "condition");
  assertion.is_covered = assertion.is_covered || holds || type != "sometimes";
  const bool has_failed = is_unreachable || (type == "always" && !holds);
  if (!has_failed || !assertion.failed_on.insert(node).second) return;
  Crash failure = failure_of(*fields, assertion.label);
  failure.node = node;
  failure.at = now;
  failed_.add(std::move(failure));
}

std::optional<AssertionsRecord> SdkAssertions::record() const {
  if (assertions_.empty() && unread_.empty()) return std::nullopt;
  AssertionsRecord record{std::ssize(assertions_), failed_, {}, {unread_.begin(), unread_.end()}};
  for (const auto& [id, assertion] : assertions_) {
    if (assertion.must_be_covered && !assertion.is_covered) {
      record.not_covered.push_back(assertion.label);
    }
  }
  return record;
}

}  // namespace faultrig
