#include "live/stepped/protocol.hpp"

#include <fmt/format.h>

#include <initializer_list>
#include <optional>

#include "checkers/history/append_json.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/client.hpp"

namespace faultrig::live {
namespace {

// Timers are kept in a row, by their number.
constexpr std::int64_t max_timers = 100'000;
constexpr std::int64_t longest_timer = std::int64_t{86'400'000'000'000} * 3'650;
// JSON's numbers are doubles to some languages.
constexpr int bits_beyond_a_double = 64 - 53;

Value text_map(const std::map<std::string, std::string>& texts) {
  Value::Map map;
  for (const auto& [name, text] : texts) map.emplace_back(name, text);
  return Value(std::move(map));
}

Value texts(const std::vector<std::string>& words) {
  return Value(Value::List(words.begin(), words.end()));
}

Value init_body(const Start& start, const NodeSettings& settings) {
  Random random = start.random;
  Value::Map options(settings.options.begin(), settings.options.end());
  return Value::map({{"type", "init"},
                     {"msg_id", init_message_id},
                     {"node_id", start.self},
                     {"node_ids", texts(start.nodes)},
                     {"stepped", Value::map({{"seed", random.next() >> bits_beyond_a_double},
                                             {"disk", text_map(start.disk)},
                                             {"bugs", texts(settings.bugs)},
                                             {"options", Value(std::move(options))},
                                             {"workload", settings.workload}})}});
}

[[noreturn]] void refuse(std::string_view line, const std::string& what) {
  throw SteppedProtocolError(
      fmt::format("it printed `{}`: {}", printable(std::string(line)), what));
}

std::int64_t number(std::string_view line, const Value& object, const char* name,
                    std::int64_t most) {
  const Value* field = object.find(name);
  if (field == nullptr || !field->is_integer() || field->as_integer() < 0 ||
      field->as_integer() > most) {
    refuse(line, fmt::format("`{}` is not an integer from 0 to {}", name, most));
  }
  return field->as_integer();
}

std::string word(std::string_view line, const Value& object, const char* name) {
  const Value* field = object.find(name);
  if (field == nullptr || !field->is_string())
    refuse(line, fmt::format("`{}` is not a string", name));
  return field->as_string();
}

ProgramLine message_of(std::string_view line, const Value& object, const NodeName& self) {
  const Value& body = *object.find("body");
  if (!body.is_map()) refuse(line, "the body of a message must be an object with a `type`");
  Message message{object.string_or("src", self), word(line, object, "dest"), body};
  if (message.dest != runner_name) return Effect(SendEffect{std::move(message)});
  if (body.string_or("type", "") != "init_ok") {
    refuse(line, "the response to `init` must have the type init_ok");
  }
  if (body.integer_or("in_reply_to", -1) != init_message_id) {
    refuse(line, fmt::format("its in_reply_to is not the msg_id of `init`, {}", init_message_id));
  }
  const Value* stepped = body.find("stepped");
  return InitResponse{stepped != nullptr && *stepped == Value(true)};
}

ProgramLine write_of(std::string_view line, const Value& object, const char* kind) {
  DiskWrite write;
  write.kind =
      std::string_view(kind) == "append" ? DiskWrite::Kind::append : DiskWrite::Kind::replace;
  write.file = word(line, object, kind);
  write.bytes = word(line, object, "text");
  write.id = static_cast<PersistId>(number(line, object, "id", INT64_MAX));
  const Value* sync = object.find("sync");
  write.sync = sync == nullptr || *sync != Value(false);
  return Effect(std::move(write));
}

ProgramLine event_of(std::string_view line, const Value& object) {
  const Value* fields = object.find("fields");
  if (fields != nullptr && !fields->is_map())
    refuse(line, "the `fields` of an event must be an object");
  return Effect(
      TraceEffect{word(line, object, "event"), fields == nullptr ? Value::map({}) : *fields});
}

// {"done":7}, as kits write it: every other line, so worth no JSON reader.
std::optional<StepDone> plain_done(std::string_view line) {
  constexpr std::string_view begin = R"({"done":)";
  if (!line.starts_with(begin) || !line.ends_with('}')) return std::nullopt;
  const auto step = whole<std::uint64_t>(line.substr(begin.size(), line.size() - begin.size() - 1));
  if (!step) return std::nullopt;
  return StepDone{*step};
}

}  // namespace

std::string encode_program_input(std::uint64_t step, const Clocks& clocks, const Input& input,
                                 const NodeSettings& settings) {
  constexpr std::size_t default_length = 256;
  std::string line;
  line.reserve(default_length);
  const auto add = [&](std::string_view field, std::int64_t number) {
    line += field;
    line += fmt::format_int(number).c_str();
  };
  const auto add_message = [&](const std::string& src, const std::string& dest, const Value& body) {
    line += R"({"src":)";
    append_json_text(line, src);
    line += R"(,"dest":)";
    append_json_text(line, dest);
    line += R"(,"body":)";
    append_json(line, body);
  };
  if (const auto* received = std::get_if<MessageReceived>(&input)) {
    const Message& message = received->message;
    add_message(message.src, message.dest, message.wire_body());
  } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
    add(R"({"timer":)", fired->timer);
  } else if (const auto* done = std::get_if<Persisted>(&input)) {
    add(R"({"written":)", static_cast<std::int64_t>(done->id));
  } else {
    const Start& start = std::get<Start>(input);
    add_message(runner_name, start.self, init_body(start, settings));
  }
  add(R"(,"step":)", static_cast<std::int64_t>(step));
  add(R"(,"now":)", clocks.monotonic.count());
  add(R"(,"wall":)", clocks.wall.count());
  line += "}\n";
  return line;
}

ProgramLine parse_program_line(std::string_view line, const NodeName& self) {
  if (const auto done = plain_done(line)) return *done;
  Value object;
  try {
    object = parse_json(line);
  } catch (const JsonError&) {
    // said below
  }
  if (!object.is_map()) {
    refuse(line,
           "standard output is only for the protocol, with one JSON object per line; print "
           "other text to standard error, or log an event");
  }
  if (object.find("done") != nullptr) {
    return StepDone{static_cast<std::uint64_t>(number(line, object, "done", INT64_MAX))};
  }
  if (object.find("body") != nullptr) return message_of(line, object, self);
  if (object.find("timer") != nullptr) {
    const auto timer = static_cast<TimerId>(number(line, object, "timer", max_timers));
    return Effect(SetTimerEffect{
        timer, std::chrono::nanoseconds(number(line, object, "after", longest_timer))});
  }
  if (object.find("cancel") != nullptr) {
    return Effect(
        CancelTimerEffect{static_cast<TimerId>(number(line, object, "cancel", max_timers))});
  }
  if (object.find("append") != nullptr) return write_of(line, object, "append");
  if (object.find("replace") != nullptr) return write_of(line, object, "replace");
  if (object.find("event") != nullptr) return event_of(line, object);
  refuse(line, "expected one of the fields body, timer, cancel, append, replace, event or done");
}

}  // namespace faultrig::live
