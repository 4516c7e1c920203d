#include "harness/transcript.hpp"

#include <charconv>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/stored_fields.hpp"

namespace faultrig {
namespace {

Value transcript_entry_at(std::string_view text, std::size_t offset) {
  try {
    return parse_json(text.substr(offset, text.find('\n', offset) - offset));
  } catch (const JsonError&) {
    return {};
  }
}

}  // namespace

static void list_fields(StoredFields& fields, SentRequest& each) {
  fields("at", each.sent);
  fields("request", each.request);
  fields.unless_empty("end", each.answered);
  fields.unless_empty("response", each.response);
  fields.unless_empty("step", each.step);
  fields.unless_empty("form", each.form);
  fields.unless_empty("by_index", each.by_index);
  if (!fields.is_reading()) return;
  each.sent = std::max(each.sent, Time{});
  if (each.answered < each.sent) each.answered.reset();
}

static void list_fields(StoredFields& fields, SqlSetup& setup) {
  fields("protocol", setup.protocol);
  fields("server", setup.server);
  fields("isolation", setup.isolation);
  fields("schema", setup.schema);
  fields("forms", setup.forms);
  fields("schema_changes", setup.schema_changes);
  if (fields.is_reading()) {
    for (const Value& entry : fields.stored().list_or_empty("dropped")) {
      setup.dropped[entry.string_or("form", "")] = entry.string_or("error", "");
    }
    return;
  }
  Value::List dropped;
  for (const auto& [form, error] : setup.dropped) {
    dropped.push_back(Value::map({{"form", form}, {"error", error}}));
  }
  fields.write_only("dropped", dropped);
}

std::string transcript_line(std::int64_t event, const std::vector<SentRequest>& requests) {
  return Value::map({{"event", event}, {"sent", to_stored(requests)}}).to_string();
}

std::string transcript_line(const SqlSetup& setup) {
  return Value::map({{"sql", to_stored(setup)}}).to_string();
}

Transcript::Transcript(std::string text) : text_(std::move(text)) {
  constexpr std::string_view of_event = R"({"event":)";
  for (std::size_t offset = 0, end = 0; offset < text_.size(); offset = end + 1) {
    end = std::min(text_.find('\n', offset), text_.size());
    const std::string_view line = std::string_view(text_).substr(offset, end - offset);
    if (line.starts_with(of_event)) {
      std::int64_t event = -1;
      std::from_chars(line.data() + of_event.size(), line.data() + line.size(), event);
      offsets_[event] = offset;
      continue;
    }
    const Value entry = transcript_entry_at(text_, offset);
    if (const Value* setup = entry.find("sql")) from_stored(*setup, sql_ = {});
  }
}

std::vector<SentRequest> Transcript::requests_of(std::int64_t event) const {
  const auto offset = offsets_.find(event);
  if (offset == offsets_.end()) return {};
  std::vector<SentRequest> requests;
  from_stored(transcript_entry_at(text_, offset->second).field_or_nil("sent"), requests);
  return requests;
}

}  // namespace faultrig
