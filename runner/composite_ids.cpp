#include "runner/composite_ids.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"

namespace faultrig {
namespace {

constexpr std::string_view digits = "0123456789", separators = " \t\r\n,;|<>&=";

bool is_metadata_name(const std::string& field) {
  const std::string name = strings::lower_case(field);
  return name == "ts" || name == "at" || name.ends_with("_at") || field.ends_with("At") ||
         names_time(field) ||
         strings::contains_any(name, {"request", "trace", "correlation", "elapsed", "duration",
                                      "latency", "took", "meta"});
}

// Matches a time of day or a fraction.
bool looks_like_time(std::string_view word) {
  const std::size_t mark = word.find_first_of(".:");
  return mark > 0 && mark != word.npos && word.find_first_of(digits, mark - 1) == mark - 1 &&
         word.find_first_of(digits, mark) == mark + 1;
}

// The fields of an object or a list at any depth, by their paths as in `client.answer`.
struct IdFields {
  Value::Map content;
  std::size_t metadata = 0;

  void add_parts(const Value& whole, const std::string& prefix) {
    if (whole.is_map()) {
      for (const auto& [name, value] : whole.as_map())
        add(prefix + name, value, is_metadata_name(name));
      return;
    }
    std::size_t index = 0;
    for (const Value& item : whole.as_list())
      add(prefix + std::to_string(index++), item,
          item.is_string() && looks_like_time(item.as_string()));
  }

  void add(const std::string& path, const Value& value, bool is_metadata) {
    // A fraction is a measurement, whatever its name.
    if (is_metadata || value.kind() == Value::Kind::real) {
      ++metadata;
    } else if (value.is_map() || value.is_list()) {
      add_parts(value, path + ".");
    } else {
      content.emplace_back(path, value);
    }
  }
};

// In an ID such as {node, time, sequence}, the time is a real part.
bool may_hold_whole_id(const Value::Field& field) {
  return !strings::contains_any(strings::lower_case(field.first),
                                {"node", "worker", "shard", "machine", "host", "seq", "count"}) ||
         strings::contains(strings::lower_case(field.first), "account");
}

// As in "ids.2", "data.orderIds.2" or, for an `answer` that picks from a list, "rows.*.id.2".
bool is_in_batch(const std::string& path) {
  const std::string_view list = strings::trim_end(path, digits);
  return list == "ids." || list.ends_with(".ids.") || list.ends_with("_ids.") ||
         list.ends_with("Ids.") || (strings::contains(list, "*") && list.ends_with("id."));
}

// The words of a text, as the fields of an object. A time of day or a fraction is no part of an ID.
IdFields fields_of_text(const std::string& text) {
  IdFields fields;
  std::string previous;
  for (const std::string_view word : strings::words(text, separators)) {
    const bool follows_name = is_metadata_name(std::exchange(previous, word));
    constexpr std::size_t digits_of_epoch = 10;
    if (looks_like_time(word) || (follows_name && word.size() >= digits_of_epoch &&
                                  word.find_first_not_of(digits) == word.npos)) {
      ++fields.metadata;
    } else if (word.find_first_of(digits) != word.npos) {
      fields.content.emplace_back(std::to_string(fields.content.size() + 1), std::string(word));
    }
  }
  return fields;
}

// Returns an ID that was issued as a number and also as a string, or nil.
Value id_with_two_types(const History& history) {
  std::set<Value> quoted;
  for (const Operation& one : history.operations()) {
    const Value number = one.output.is_string() ? unquoted_integer(one.output) : Value();
    if (number.is_integer() && one.output == Value(number.to_string())) quoted.insert(number);
  }
  for (const Operation& one : history.operations()) {
    if (quoted.contains(one.output)) return one.output;
  }
  return {};
}

}  // namespace

bool names_time(const std::string& field) {
  std::string name = strings::lower_case(field);
  if (name.ends_with("id") || name.ends_with("number")) return false;
  for (const char* other : {"candidate", "mandate"}) name = strings::replace_all(name, other, "");
  return strings::contains_any(name, {"created", "time", "date"});
}

void doubt_composite_ids(JudgedRun& run, const Options& client) {
  constexpr std::size_t min_distinct = 10;  // with fewer, the ID is probably among the metadata
  const auto verdict = std::ranges::find(run.judgement.verdicts, "unique-ids", &Verdict::checker);
  if (verdict == run.judgement.verdicts.end()) return;
  const std::string answer = client.text("generate_answer", client.text("answer", ""));
  const std::string prefix = answer.empty() ? "" : answer + ".";
  std::set<Value> contents, whole_ids, batched;
  Value repeated, twice_batched;
  bool has_several_fields = false;
  for (const Operation& one : run.history.operations()) {
    const bool is_text =
        one.output.is_string() &&
        strings::trim(one.output.as_string()).find_first_of(separators) != std::string::npos;
    if (!one.output.is_map() && !one.output.is_list() && !is_text) continue;
    IdFields fields = is_text ? fields_of_text(one.output.as_string()) : IdFields();
    if (!is_text) fields.add_parts(one.output, "");
    for (const auto& [path, id] : fields.content) {
      if (is_in_batch(prefix + path) && !batched.insert(id).second) twice_batched = id;
    }
    has_several_fields = has_several_fields || fields.content.size() + fields.metadata > 1;
    const auto [content, is_new] = contents.emplace(fields.content);
    if (!is_new && repeated.is_nil() && (!is_text || fields.metadata > 0))
      repeated = is_text ? one.output : *content;
    std::erase_if(fields.content, [](const auto& field) { return !may_hold_whole_id(field); });
    whole_ids.emplace(std::move(fields.content));
  }
  if (repeated.is_string() && whole_ids.size() >= min_distinct) {
    add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly},
              fmt::format("{} differs from an earlier ID only in a time or a fraction; have the "
                          "response or `client.answer` give nothing but the ID",
                          printable(repeated.to_string())));
    run.judgement.validity = Validity::unknown;
  } else if (repeated.is_map() &&
             (repeated.find("id") != nullptr || whole_ids.size() >= min_distinct)) {
    add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly},
              fmt::format("two responses have {}, and differ only in a field such as a timestamp; "
                          "set `client.answer` to the field that holds the ID",
                          printable(repeated.to_string())));
    run.judgement.validity = Validity::unknown;
  } else if (!twice_batched.is_nil()) {
    add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly},
              fmt::format("the responses seem to be batches of IDs, and {} is in two of them; ask "
                          "for one ID at a time, and name it in `client.answer`",
                          printable(twice_batched.to_string())));
    run.judgement.validity = Validity::unknown;
  } else if (const Value id = id_with_two_types(run.history); !id.is_nil()) {
    add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly},
              fmt::format("one response has the ID {0}, and another \"{0}\"; that is a duplicate, "
                          "unless the system's users tell numbers from strings",
                          id.to_string()));
    run.judgement.validity = Validity::unknown;
  } else if (has_several_fields) {
    run.record.warnings.emplace_back(
        "IDs were compared as whole objects or texts; if only one of their fields is the ID, name "
        "it in `client.answer`, or its duplicates may be missed");
  }
}

}  // namespace faultrig
