#include "reports/page/payload.hpp"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <limits>
#include <new>
#include <set>
#include <unordered_map>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/archives.hpp"
#include "harness/run/node_logs.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_payload_text_size = 400;

Value seconds_value(Time time) { return {std::chrono::duration<double>(time).count()}; }
Value seconds_value(const std::optional<Time>& time) {
  return time ? seconds_value(*time) : Value();
}

Value text_list(const std::vector<std::string>& all) {
  Value::List list;
  list.reserve(all.size());
  for (const std::string& text : all) list.emplace_back(shown(text, max_payload_text_size));
  return {std::move(list)};
}

Value faults_of(const RunRecord& record) {
  Value::List faults;
  for (const FaultRecord& fault : record.faults) {
    faults.push_back(Value::map({{"id", fault.id},
                                 {"family", fault.family},
                                 {"kind", shown(fault.kind, max_payload_text_size)},
                                 {"detail", shown(fault.detail, max_payload_text_size)},
                                 {"targets", text_list(fault.targets)},
                                 {"from", seconds_value(fault.started)},
                                 {"to", seconds_value(fault.ended)},
                                 {"bit", fault.took_effect}}));
  }
  return {std::move(faults)};
}

Value broken_in(const RunRecord& record) {
  Value::List all;
  for (const BrokenInvariant& broken : record.broken_invariants) {
    if (!broken.events.empty()) {  // the first event of a conflict is half of its proof
      const BrokenInvariant::LoggedEvent& first = broken.events.front();
      all.push_back(Value::map(
          {{"at", seconds_value(first.at)},
           {"node", first.node},
           {"property", shown(broken.property, max_payload_text_size)},
           {"what", shown(first.node + " logged " + first.words, max_payload_text_size)}}));
    }
    all.push_back(Value::map({{"at", seconds_value(broken.at)},
                              {"node", broken.node},
                              {"property", shown(broken.property, max_payload_text_size)},
                              {"what", shown(broken.what, max_payload_text_size)}}));
  }
  return {std::move(all)};
}

Value clocks_of(const RunRecord& record) {
  Value::List readings;
  for (const ClockReading& reading : record.clocks) {
    Value::Map offsets;
    for (const auto& [node, offset] : reading.offsets)
      offsets.emplace_back(node, seconds_value(offset));
    readings.push_back(
        Value::map({{"at", seconds_value(reading.at)}, {"offsets", Value(std::move(offsets))}}));
  }
  return {std::move(readings)};
}

Value leaders_in(const NodeLogs& logs) {
  Value::List all;
  for (const LeaderChange& change : logs.leaders) {
    all.push_back(Value::map(
        {{"at", seconds_value(change.at)}, {"node", change.node}, {"term", change.term}}));
  }
  return {std::move(all)};
}

// In columns, since there are many.
Value logs_of(const NodeLogs& logs) {
  Value::List times, nodes, texts;
  for (const LogLine& line : logs.lines) {
    times.push_back(seconds_value(line.at));
    nodes.emplace_back(line.node);
    texts.emplace_back(shown(line.text, max_payload_text_size));
  }
  return Value::map({{"at", Value(std::move(times))},
                     {"node", Value(std::move(nodes))},
                     {"text", Value(std::move(texts))},
                     {"left_out", logs.left_out}});
}

// Event indices of the operations that show something wrong.
Value proof_of(const std::vector<Chapter>& chapters) {
  std::set<std::int64_t> events;
  for (const Chapter& chapter : chapters) {
    if (chapter.validity != Validity::invalid) continue;
    for (const Operation& operation : chapter.operations) events.insert(operation.invoked_at);
    events.insert(chapter.others.begin(), chapter.others.end());
    for (const Sentence& line : chapter.steps) {
      events.insert(line.operations.begin(), line.operations.end());
    }
  }
  return {Value::List(events.begin(), events.end())};
}

Value impossible_of(const std::vector<Chapter>& chapters) {
  Value::List events;
  for (const Chapter& chapter : chapters) {
    if (chapter.impossible >= 0) events.emplace_back(chapter.impossible);
  }
  return {std::move(events)};
}

Value::Map facts_of(const Report& report, const std::vector<Chapter>& chapters) {
  const bool is_timed = report.operations.empty() || has_times(report.operations.front());
  const bool by_line =
      !report.operations.empty() && invocation_place(report.operations.front()).starts_with("line");
  Value::Map facts{{"format", 1},
                   {"count", report.operations.size()},
                   {"has_times", is_timed},
                   {"by_line", by_line},
                   {"proof", proof_of(chapters)},
                   {"impossible", impossible_of(chapters)}};
  if (report.logs != nullptr && !report.logs->lines.empty()) {
    facts.emplace_back("logs", logs_of(*report.logs));
    facts.emplace_back("leaders", leaders_in(*report.logs));
  }
  if (report.record == nullptr) return facts;
  std::vector<std::string> nodes;
  for (const NodeRecord& node : report.record->nodes) nodes.push_back(node.name);
  facts.emplace_back("all_nodes", text_list(nodes));
  facts.emplace_back("faults", faults_of(*report.record));
  facts.emplace_back("broken", broken_in(*report.record));
  facts.emplace_back("clocks", clocks_of(*report.record));
  facts.emplace_back("healed", seconds_value(report.record->healed));
  facts.emplace_back("ended", seconds_value(report.record->ended));
  return facts;
}

std::string length_word(std::size_t length) {
  std::string word;
  for (unsigned shift = 0; shift < 32; shift += 8) {
    word += static_cast<char>(length >> shift & 255U);
  }
  return word;
}

constexpr std::size_t longest_text = 160;
constexpr std::size_t longest_short_text = 24;
constexpr std::size_t max_text = 8 << 20;          // bytes of all texts; later ones are cut more
constexpr std::int64_t largest_step = 1LL << 47;   // whole numbers beyond it are texts
constexpr std::int64_t coarse_from = 100'000'000;  // ns: shorter histories are told by the ns
constexpr std::uint64_t largest_number = 1ULL << 53U;  // that a browser holds exactly

// A list of texts without repetition.
class Dictionary {
 public:
  std::uint64_t place_of(std::string_view text) {
    const auto known = places_.find(text);
    if (known != places_.end()) return known->second;
    const std::uint64_t place = places_.size();
    places_.emplace(text, place);
    bytes_ += text.size();
    return place;
  }
  std::size_t bytes() const { return bytes_; }
  std::vector<std::string> list() const {
    std::vector<std::string> texts(places_.size());
    for (const auto& [text, place] : places_) texts[place] = text;
    return texts;
  }

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };
  std::unordered_map<std::string, std::uint64_t, Hash, std::equal_to<>> places_;
  std::size_t bytes_ = 0;
};

// Names repeat: each is made fit to be shown once, and found again as it was.
class Names {
 public:
  std::uint64_t place_of(const std::string& name) {
    const auto known = known_.find(name);
    if (known != known_.end()) return known->second;
    return known_[name] = shown_.place_of(shown(name, longest_text));
  }
  std::vector<std::string> list() const { return shown_.list(); }

 private:
  std::unordered_map<std::string, std::uint64_t> known_;
  Dictionary shown_;
};

std::uint64_t zigzag(std::int64_t number) {
  return (static_cast<std::uint64_t>(number) << 1U) ^ static_cast<std::uint64_t>(number >> 63);
}

// Foreign times and indices may be anything: what a browser cannot hold is told as 0.
std::int64_t step(std::int64_t from, std::int64_t to) {
  std::int64_t difference = 0;
  const bool overflows = __builtin_sub_overflow(to, from, &difference);
  return overflows || zigzag(difference) >= largest_number ? 0 : difference;
}

void put_number(std::string& column, std::uint64_t number) {
  for (; number >= 128; number >>= 7U) column += static_cast<char>(128U | (number & 127U));
  column += static_cast<char>(number);
}

// How a value is told, in the lowest two bits of its first number.
enum ValueTag : std::uint64_t { told_nil = 0, told_step = 1, told_text = 2, told_pair = 3 };

bool is_small(const Value& value) {
  return value.kind() == Value::Kind::integer && value.as_integer() < largest_step &&
         value.as_integer() > -largest_step;
}

bool is_small_pair(const Value& value) {
  return value.is_list() && value.as_list().size() == 2 && is_small(value.as_list()[0]) &&
         is_small(value.as_list()[1]);
}

class Writer {
 public:
  explicit Writer(std::span<const Operation> operations) {
    for (const Operation& operation : operations) ordered_.push_back(&operation);
    const auto earlier = [](const Operation* a, const Operation* b) {
      return a->invoked_at < b->invoked_at;
    };
    if (!std::is_sorted(ordered_.begin(), ordered_.end(), earlier)) {
      std::stable_sort(ordered_.begin(), ordered_.end(), earlier);
    }
    Time last{};
    for (const Operation* operation : ordered_) {
      last = std::max(last, ended_at(*operation));
      has_places_ |= operation->origin != nullptr && operation->invoked_in_file >= 0;
    }
    result_.nanoseconds = last.count() >= coarse_from ? 1000 : 1;
  }

  PageColumns write() {
    for (const Operation* operation : ordered_) put(*operation);
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (i < place_columns_from || has_places_) {
        result_.columns.emplace_back(names[i], std::move(columns_[i]));
      }
    }
    result_.kinds = kinds_.list();
    result_.keys = keys_.list();
    result_.nodes = nodes_.list();
    result_.processes = processes_.list();
    result_.texts = texts_.list();
    return std::move(result_);
  }

 private:
  static constexpr std::array<std::string_view, 14> names = {
      "asked_event", "answered_event", "asked_time",  "duration",      "process",
      "kind",        "outcome",        "key",         "node",          "input",
      "output",      "error",          "asked_place", "answered_place"};
  static constexpr std::size_t place_columns_from = 12;

  void put(const Operation& operation) {
    std::size_t column = 0;
    const auto add = [&](std::uint64_t number) { put_number(columns_[column++], number); };
    const bool is_answered = operation.completed_at != Operation::never;
    add(zigzag(step(event_, operation.invoked_at)));
    event_ = operation.invoked_at;
    // 0: never answered.
    add(is_answered ? zigzag(step(operation.invoked_at, operation.completed_at)) + 1 : 0);
    const std::int64_t asked = operation.invoke_time.count() / result_.nanoseconds;
    add(zigzag(step(time_, asked)));
    time_ = asked;
    const auto& end = operation.complete_time;
    add(end ? zigzag(step(asked, end->count() / result_.nanoseconds)) + 1 : 0);
    add(process_of(operation));
    add(kinds_.place_of(operation.f));
    add(static_cast<std::uint64_t>(operation.outcome));
    const std::uint64_t key = operation.key ? key_of(*operation.key) + 1 : 0;
    add(key);
    add(operation.node.empty() ? 0 : nodes_.place_of(operation.node) + 1);
    if (numbers_.size() <= key) numbers_.resize(key + 1);
    put_value(columns_[column++], operation.input, numbers_[key]);
    put_value(columns_[column++], operation.output, numbers_[key]);
    add(operation.error ? place_of_text(shown(*operation.error, longest_text)) + 1 : 0);
    if (!has_places_) return;
    add(zigzag(step(place_, operation.invoked_in_file)));
    place_ = operation.invoked_in_file;
    add(zigzag(step(place_, operation.completed_in_file)));
  }

  std::uint64_t key_of(const Value& key) {
    const auto known = known_keys_.find(key);
    if (known != known_keys_.end()) return known->second;
    return known_keys_[key] = keys_.place_of(shown(value_words(key), longest_text));
  }

  std::uint64_t process_of(const Operation& operation) {
    // Numbers of processes are looked up often, and making their text is slow.
    const auto known = known_processes_.find(operation.process);
    if (known != known_processes_.end()) return known->second;
    const std::uint64_t place = processes_.place_of(shown(process_name(operation), longest_text));
    known_processes_.emplace(operation.process, place);
    return place;
  }

  std::uint64_t place_of_text(const std::string& text) {
    const bool is_full = texts_.bytes() > max_text;
    result_.has_short_texts |= is_full;
    return texts_.place_of(is_full ? shown(text, longest_short_text) : text);
  }

  void put_value(std::string& column, const Value& value, std::int64_t& last) {
    const auto step_to = [&](const Value& next) {
      const std::uint64_t number = zigzag(next.as_integer() - last);
      last = next.as_integer();
      return number;
    };
    if (value.is_nil()) {
      put_number(column, told_nil);
    } else if (is_small(value)) {
      put_number(column, step_to(value) << 2U | told_step);
    } else if (is_small_pair(value)) {
      put_number(column, step_to(value.as_list()[0]) << 2U | told_pair);
      put_number(column, step_to(value.as_list()[1]));
    } else {
      put_number(column, place_of_text(shown(value_words(value), longest_text)) << 2U | told_text);
    }
  }

  std::vector<const Operation*> ordered_;
  std::array<std::string, names.size()> columns_;
  struct Hash {
    std::size_t operator()(const Value& value) const { return value.hash(); }
  };
  Names kinds_, nodes_;
  Dictionary keys_, processes_, texts_;
  std::unordered_map<Value, std::uint64_t, Hash> known_keys_;
  std::unordered_map<ProcessId, std::uint64_t> known_processes_;
  std::vector<std::int64_t> numbers_;  // the last whole number of each key
  std::int64_t event_ = 0, time_ = 0, place_ = 0;
  bool has_places_ = false;
  PageColumns result_;
};

constexpr int gzip_window = 15 + 16;  // the largest window, with gzip's header
constexpr int quick_level = 4;        // a tenth larger than the default, in half the time

}  // namespace

std::string page_payload(const Report& report, const std::vector<Chapter>& chapters) {
  PageColumns columns = columns_of(report.operations);
  Value::Map facts = facts_of(report, chapters);
  facts.emplace_back("nanoseconds", columns.nanoseconds);
  facts.emplace_back("short_texts", columns.has_short_texts);
  facts.emplace_back("kinds", text_list(columns.kinds));
  facts.emplace_back("keys", text_list(columns.keys));
  facts.emplace_back("nodes", text_list(columns.nodes));
  facts.emplace_back("processes", text_list(columns.processes));
  facts.emplace_back("texts", text_list(columns.texts));
  Value::List lengths;
  for (const auto& [name, bytes] : columns.columns) {
    lengths.push_back(Value::list({Value(name), Value(bytes.size())}));
  }
  facts.emplace_back("columns", Value(std::move(lengths)));
  const std::string json = to_json(Value(std::move(facts)));
  std::string bytes = length_word(json.size()) + json;
  for (const auto& [name, column] : columns.columns) bytes += column;
  return to_base64(gzipped(bytes));
}

PageColumns columns_of(std::span<const Operation> operations) { return Writer(operations).write(); }

std::string gzipped(std::string_view bytes) {
  z_stream stream{};
  if (deflateInit2(&stream, quick_level, Z_DEFLATED, gzip_window, 8, Z_DEFAULT_STRATEGY) != Z_OK) {
    throw std::bad_alloc();
  }
  std::string packed(deflateBound(&stream, bytes.size()), '\0');
  std::size_t read = 0, written = 0;
  int state = Z_OK;
  // zlib counts what it is given in 32 bits.
  constexpr std::size_t most = std::numeric_limits<uInt>::max();
  while (state == Z_OK) {
    const std::size_t given = std::min(most, bytes.size() - read);
    const std::size_t room = std::min(most, packed.size() - written);
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data() + read));
    stream.avail_in = static_cast<uInt>(given);
    stream.next_out = reinterpret_cast<Bytef*>(packed.data() + written);
    stream.avail_out = static_cast<uInt>(room);
    state = deflate(&stream, read + given == bytes.size() ? Z_FINISH : Z_NO_FLUSH);
    read += given - stream.avail_in;
    written += room - stream.avail_out;
  }
  deflateEnd(&stream);
  packed.resize(written);
  return packed;
}

}  // namespace faultrig
