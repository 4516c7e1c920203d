#include "checkers/history/imports/session_histories.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

constexpr std::size_t looked_at = 4096;  // bytes, to recognise a text

struct SessionTransaction {
  Value::List accesses;
  std::int64_t place = 0;  // in the file, as it counts
  bool has_failed = false;
};

// Transactions of each session, by what the file calls it.
class SessionsRead {
 public:
  explicit SessionsRead(std::string source, Origin::Counts counts = Origin::Counts::lines)
      : source_(std::move(source)), counts_(counts) {}

  [[noreturn]] void refuse(std::int64_t line, std::string rule) const {
    throw HistoryError(source_, line, std::move(rule));
  }

  Value value_in(std::string_view text, std::int64_t line) const {
    if (const auto number = whole<std::int64_t>(text)) return Value(*number);
    try {
      return parse_json(text);
    } catch (const JsonError&) {
      refuse(line, fmt::format("`{}` is not a valid value", shown(std::string(text), 80)));
    }
  }

  void add(std::int64_t session, SessionTransaction transaction) {
    sessions_[session].push_back(std::move(transaction));
  }
  std::vector<SessionTransaction>& session(std::int64_t number) { return sessions_[number]; }

  // `zero_is_nil`: the file has no word for what a key was before its first write.
  History finish(bool zero_is_nil) {
    if (zero_is_nil) replace_zeros();
    auto origin = std::make_shared<Origin>();
    origin->counts = counts_;
    origin->has_times = false;
    ProcessId process = 0;
    for (const auto& [number, transactions] : sessions_) {
      origin->process_names.emplace(process++, std::to_string(number));
    }
    HistoryBuilder builder(source_, origin);
    process = 0;
    std::int64_t index = 0;
    for (auto& [number, transactions] : sessions_) {
      for (SessionTransaction& one : transactions) {
        Event event;
        event.process = process;
        event.f = "txn";
        event.index = index++;
        event.time = Time(event.index);
        if (one.has_failed) event.value = Value(std::move(one.accesses));
        builder.add(event, one.place, one.place);
        event.index = index++;
        event.time = Time(event.index);
        event.type = one.has_failed ? EventType::fail : EventType::ok;
        if (!one.has_failed) event.value = Value(std::move(one.accesses));
        builder.add(event, one.place, one.place);
      }
      ++process;
    }
    return builder.finish();
  }

 private:
  void replace_zeros() {
    std::set<Value> written;  // keys to which somebody wrote 0
    const auto for_zeros = [&](std::string_view kind, const auto& visit) {
      for (auto& [number, transactions] : sessions_) {
        for (SessionTransaction& one : transactions) {
          for (Value& access : one.accesses) {
            const Value::List& parts = access.as_list();
            if (parts[0].as_string() == kind && parts[2] == Value(0)) visit(access);
          }
        }
      }
    };
    for_zeros("w", [&](const Value& access) { written.insert(access.as_list()[1]); });
    for_zeros("r", [&](Value& access) {
      const Value key = access.as_list()[1];
      if (!written.contains(key)) access = Value::list({"r", key, Value()});
    });
  }

  std::string source_;
  Origin::Counts counts_;
  std::map<std::int64_t, std::vector<SessionTransaction>> sessions_;
};

// Takes the next line without blanks and comments.
std::string_view next_line(std::string_view& text) {
  bool is_whole = true;
  std::string_view line = take_line(text, is_whole);
  line = without_blanks(line.substr(0, line.find("//")));
  return line.starts_with('#') || line.starts_with(';') ? std::string_view() : line;
}

bool is_rule_of(std::string_view line, char of) {
  return line.size() >= 3 && line.find_first_not_of(of) == line.npos;
}

// r(1,5,0,3)
History read_numbered(std::string_view text, SessionsRead& read) {
  std::map<std::pair<std::int64_t, std::int64_t>, std::size_t> known;  // session and transaction
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = next_line(text);
    if (line.empty()) continue;
    std::vector<std::string_view> parts;
    if (line.size() > 3 && (line[0] == 'r' || line[0] == 'w') && line[1] == '(' &&
        line.back() == ')') {
      for (std::string_view rest = line.substr(2, line.size() - 3);;) {
        const std::size_t end = std::min(rest.find(','), rest.size());
        parts.push_back(without_blanks(rest.substr(0, end)));
        if (end == rest.size()) break;
        rest.remove_prefix(end + 1);
      }
    }
    const auto session = parts.size() == 4 ? whole<std::int64_t>(parts[2]) : std::nullopt;
    const auto transaction = parts.size() == 4 ? whole<std::int64_t>(parts[3]) : std::nullopt;
    if (!session || !transaction) {
      read.refuse(
          number,
          "a line must have the form `r(key,value,session,transaction)`, or `w` for a write");
    }
    Value access = Value::list(
        {line.substr(0, 1), read.value_in(parts[0], number), read.value_in(parts[1], number)});
    auto& transactions = read.session(*session);
    if (*transaction == -1) {
      transactions.push_back({{std::move(access)}, number, true});
      continue;
    }
    const auto [place, is_new] = known.try_emplace({*session, *transaction}, transactions.size());
    if (is_new) transactions.push_back({{}, number, false});
    transactions[place->second].accesses.push_back(std::move(access));
  }
  return read.finish(true);
}

// r 1 5
History read_ruled(std::string_view text, SessionsRead& read) {
  std::int64_t session = 0;
  SessionTransaction transaction;
  const auto end = [&] {
    if (!transaction.accesses.empty()) read.add(session, std::move(transaction));
    transaction = {};
  };
  for (std::int64_t number = 1; !text.empty(); ++number) {
    std::string_view line = next_line(text);
    if (line.empty()) continue;
    if (is_rule_of(line, '-') || is_rule_of(line, '=')) {
      end();
      if (line[0] == '=') ++session;
      continue;
    }
    const std::string_view word = take_word(line), key = take_word(line), value = take_word(line);
    if ((word != "r" && word != "w") || value.empty() || !without_blanks(line).empty()) {
      read.refuse(number,
                  "a line must have the form `r key value` or `w key value`, or is --- or ===");
    }
    if (transaction.accesses.empty()) transaction.place = number;
    transaction.accesses.push_back(
        Value::list({word, read.value_in(key, number), read.value_in(value, number)}));
  }
  end();
  return read.finish(true);
}

// x:=1, x==1, x==?
Value bracketed_access(std::string_view text, std::int64_t line, const SessionsRead& read) {
  const std::size_t sign = std::min(text.find(":="), text.find("=="));
  if (sign == text.npos || sign == 0) {
    read.refuse(line, fmt::format("`{}` does not have the form x:=1, x==1 or x==?",
                                  shown(std::string(text), 80)));
  }
  const std::string_view version = text.substr(sign + 2);
  const bool is_write = text[sign] == ':';
  return Value::list({is_write ? "w" : "r", text.substr(0, sign),
                      version == "?" && !is_write ? Value() : read.value_in(version, line)});
}

// [x==5 y:=7]
History read_bracketed(std::string_view text, SessionsRead& read) {
  std::int64_t session = 0;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    std::string_view line = next_line(text);
    if (line.find_first_not_of('-') == line.npos) {
      if (!line.empty()) ++session;
      continue;
    }
    while (!line.empty()) {
      const std::size_t closing = line.find(']');
      if (line[0] != '[' || closing == line.npos) {
        read.refuse(number, "a transaction must be in brackets on one line: [x:=1 y==2]");
      }
      SessionTransaction transaction{{}, number, false};
      std::string_view accesses = line.substr(1, closing - 1);
      while (!without_blanks(accesses).empty()) {
        transaction.accesses.push_back(bracketed_access(take_word(accesses), number, read));
      }
      line = without_blanks(line.substr(closing + 1));
      transaction.has_failed = line.starts_with('!');
      if (transaction.has_failed) line = without_blanks(line.substr(1));
      if (!transaction.accesses.empty()) read.add(session, std::move(transaction));
    }
  }
  return read.finish(false);
}

bool is_false(const Value& value) {
  return value.kind() == Value::Kind::boolean && !value.as_boolean();
}

// {"Write": {"variable": 0, "version": 1}}; nil for what is no event.
Value told_access(const Value& event) {
  for (const auto& [word, kind] : {std::pair("Read", "r"), std::pair("Write", "w")}) {
    const Value& inside = event.field_or_nil(word);
    if (inside.is_map()) {
      return Value::list({kind, inside.field_or_nil("variable"), inside.field_or_nil("version")});
    }
  }
  const Value& is_write = event.field_or_nil("write");
  if (is_write.kind() != Value::Kind::boolean) return {};
  return Value::list({is_write.as_boolean() ? "w" : "r", event.field_or_nil("variable"),
                      event.field_or_nil("value")});
}

SessionTransaction told_transaction(const Value& told, std::int64_t place, const SessionsRead& read,
                                    bool& is_old) {
  const Value& events = told.field_or_nil("events");
  if (!events.is_list()) {
    read.refuse(1, fmt::format("transaction {} is not a map with `events`", place));
  }
  SessionTransaction transaction{{}, place, false};
  transaction.has_failed =
      is_false(told.field_or_nil("committed")) || is_false(told.field_or_nil("success"));
  for (const Value& event : events.as_list()) {
    Value access = told_access(event);
    if (access.is_nil()) {
      read.refuse(1, fmt::format("{} in transaction {} is not a valid event",
                                 shown(event.to_string(), 80), place));
    }
    is_old = is_old || event.find("write") != nullptr;
    const bool reads_nothing = is_false(event.field_or_nil("success"));
    if (!reads_nothing || transaction.has_failed) transaction.accesses.push_back(std::move(access));
  }
  return transaction;
}

History read_json_sessions(std::string_view text, SessionsRead& read) {
  Value all;
  try {
    all = parse_json(text);
  } catch (const JsonError& error) {
    const auto end = text.begin() + static_cast<std::ptrdiff_t>(std::min(error.byte, text.size()));
    read.refuse(1 + std::count(text.begin(), end, '\n'), fmt::format("not JSON: {}", error.what()));
  }
  const Value& sessions = all.is_map() ? all.field_or_nil("data") : all;
  if (!sessions.is_list()) read.refuse(1, "`data` is not a list of sessions");
  bool is_old = false;
  std::int64_t number = 0, place = 0;
  for (const Value& session : sessions.as_list()) {
    if (!session.is_list()) read.refuse(1, "a session must be a list of transactions");
    for (const Value& told : session.as_list()) {
      SessionTransaction transaction = told_transaction(told, ++place, read, is_old);
      if (!transaction.accesses.empty()) read.add(number, std::move(transaction));
    }
    ++number;
  }
  return read.finish(is_old);
}

enum class Spelling { none, numbered, ruled, bracketed, json };

Spelling spelling_of(std::string_view text) {
  text = text.substr(0, looked_at);
  std::string_view line;
  while (!text.empty() && (line.empty() || is_rule_of(line, '-') || is_rule_of(line, '='))) {
    line = next_line(text);
  }
  if (line.starts_with("r(") || line.starts_with("w(")) {
    return std::count(line.begin(), line.end(), ',') == 3 ? Spelling::numbered : Spelling::none;
  }
  std::string_view rest = line;
  const std::string_view word = take_word(rest);
  if (word == "r" || word == "w") {
    const bool is_access = !take_word(rest).empty() && !take_word(rest).empty();
    return is_access && without_blanks(rest).empty() ? Spelling::ruled : Spelling::none;
  }
  if (!line.starts_with('[') && !line.starts_with('{')) return Spelling::none;
  const std::size_t sign = std::min(line.find(":="), line.find("=="));
  if (sign != line.npos && line.find_first_of("\"{(") > sign) return Spelling::bracketed;
  std::string start(line);
  start += text;
  const std::size_t events = start.find("\"events\""), data = start.find("\"data\"");
  const std::size_t second = start.find_first_not_of(" \t\r\n", 1);
  const bool is_list = start[0] == '[' && second != start.npos && start[second] == '[';
  const bool has_operations = start.find("\"process\"") != start.npos;  // a history of ours
  const bool is_json = events != start.npos && !has_operations && (is_list || data < events);
  return is_json ? Spelling::json : Spelling::none;
}

// Every member is false once something does not fit, and the rest must not be used then.
class BincodeReader {
 public:
  explicit BincodeReader(std::string_view rest) : rest_(rest) {}

  bool number(std::uint64_t& out) {
    if (rest_.size() < 8) return false;
    std::memcpy(&out, rest_.data(), sizeof out);
    rest_.remove_prefix(8);
    return true;
  }
  bool boolean(bool& out) {
    if (rest_.empty() || static_cast<unsigned char>(rest_[0]) > 1) return false;
    out = rest_[0] == 1;
    rest_.remove_prefix(1);
    return true;
  }
  bool text(std::string_view& out) {
    std::uint64_t length = 0;
    if (!number(length) || length > rest_.size()) return false;
    out = rest_.substr(0, length);
    rest_.remove_prefix(length);
    return true;
  }
  // Writes a list, each item by `item`.
  template <typename Item>
  bool list(std::string& out, Item item) {
    std::uint64_t length = 0;
    if (!number(length) || length > rest_.size()) return false;  // an item takes a byte at least
    out += '[';
    for (std::uint64_t i = 0; i < length; ++i) {
      if (i > 0) out += ',';
      if (!item()) return false;
    }
    out += ']';
    return true;
  }
  bool is_at_end() const { return rest_.empty(); }

 private:
  std::string_view rest_;
};

bool add_event(BincodeReader& reader, std::string& out) {
  bool is_write = false, success = false;
  std::uint64_t variable = 0, value = 0;
  if (!reader.boolean(is_write) || !reader.number(variable) || !reader.number(value) ||
      !reader.boolean(success)) {
    return false;
  }
  fmt::format_to(std::back_inserter(out), R"({{"write":{},"variable":{},"value":{},"success":{}}})",
                 is_write, variable, value, success);
  return true;
}

bool add_transaction(BincodeReader& reader, std::string& out) {
  out += R"({"events":)";
  bool success = false;
  if (!reader.list(out, [&] { return add_event(reader, out); }) || !reader.boolean(success)) {
    return false;
  }
  out += success ? R"(,"success":true})" : R"(,"success":false})";
  return true;
}

}  // namespace

bool looks_like_sessions(std::string_view text) { return spelling_of(text) != Spelling::none; }

History read_sessions(std::string_view text, const std::string& source) {
  const Spelling spelling = spelling_of(text);
  SessionsRead read(source, spelling == Spelling::json ? Origin::Counts::events  // transactions
                                                       : Origin::Counts::lines);
  switch (spelling) {
    case Spelling::numbered:
      return read_numbered(text, read);
    case Spelling::ruled:
      return read_ruled(text, read);
    case Spelling::bracketed:
      return read_bracketed(text, read);
    case Spelling::json:
      return read_json_sessions(text, read);
    case Spelling::none:
      break;
  }
  read.refuse(1, "expected sessions of transactions");
}

std::optional<std::string> json_of_bincode(std::string_view content) {
  BincodeReader reader(content);
  std::uint64_t number = 0;
  for (int i = 0; i < 5; ++i) {
    if (!reader.number(number)) return std::nullopt;
  }
  std::string_view information, start, end;
  if (!reader.text(information) || !reader.text(start) || !reader.text(end)) return std::nullopt;
  // 2019-03-01T10:00:00.123+01:00
  if (start.size() < 19 || start[4] != '-' || start[10] != 'T') return std::nullopt;
  std::string out = R"({"data":)";
  const bool fits = reader.list(
      out, [&] { return reader.list(out, [&] { return add_transaction(reader, out); }); });
  if (!fits || !reader.is_at_end()) return std::nullopt;
  return out + "}";
}

}  // namespace faultrig
