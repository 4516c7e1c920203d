#include "runner/hints/run_notes.hpp"

#include <algorithm>
#include <iterator>

namespace faultrig {

// FNV-1a.
std::uint64_t stable_name_hash(std::string_view word) {
  std::uint64_t hash = 0xcbf29ce484222325ULL;
  for (const char c : word) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  return hash;
}

namespace {

// Tells the few fields of a system apart, some ten thousand times a run.
std::uint64_t mark_of_field(std::string_view name) {
  if (name.empty()) return 0;
  const auto letter = [&](std::size_t at) {
    return std::uint64_t{static_cast<unsigned char>(name[at])};
  };
  return name.size() << 24 | letter(0) << 16 | letter(name.size() / 2) << 8 |
         letter(name.size() - 1);
}

}  // namespace

std::uint32_t CoverageRecorder::place_of(Kind kind, std::string_view word) {
  const auto is_same_literal = [&](const Known& known) {
    return known.literal.data() == word.data() && known.literal.size() == word.size() &&
           known.kind == kind;
  };
  if (const auto known = std::ranges::find_if(known_, is_same_literal);
      known != known_.end() && known->word == word) {
    return static_cast<std::uint32_t>(known - known_.begin());
  }
  const auto is_same = [&](const Known& known) { return known.kind == kind && known.word == word; };
  auto known = std::ranges::find_if(known_, is_same);
  // Programs may say what they like; what comes after so many names goes under the last of them.
  constexpr std::size_t max_names = 200;
  if (known == known_.end() && known_.size() == max_names) return max_names - 1;
  if (known == known_.end()) {
    constexpr std::string_view before[] = {"", RunNotes::message_prefix, "error "};
    notes_.names.push_back(std::string(before[static_cast<std::size_t>(kind)]) + std::string(word));
    notes_.times.push_back(0);
    known = known_.insert(known_.end(), Known{word, std::string(word), kind});
  }
  known->literal = word;
  return static_cast<std::uint32_t>(known - known_.begin());
}

void CoverageRecorder::compare(const Numbers& numbers, const std::vector<Numbers>& before,
                               RunNote& note) const {
  for (std::size_t name = 0; name < before.size(); ++name) {
    for (std::size_t i = 0; i < numbers.count; ++i) {
      const auto& then = before[name];
      const auto same_field = std::find_if(
          then.all.begin(), then.all.begin() + static_cast<std::ptrdiff_t>(then.count),
          [&](const NamedNumber& number) { return number.field == numbers.all[i].field; });
      if (same_field == then.all.begin() + static_cast<std::ptrdiff_t>(then.count)) continue;
      const std::int64_t now = numbers.all[i].number;
      const auto comparison = now < same_field->number    ? RunNote::Comparison::lower
                              : now == same_field->number ? RunNote::Comparison::same
                                                          : RunNote::Comparison::higher;
      note.comparisons |= static_cast<std::uint64_t>(comparison) << RunNote::bit_offset(i, name);
    }
  }
}

void CoverageRecorder::add(Time now, std::size_t node, std::uint32_t name, const Numbers& numbers) {
  if (node >= last_.size()) last_.resize(node + 1);
  std::vector<Numbers>& last = last_[node];
  if (++notes_.times[name] <= RunNotes::max_per_name) {
    RunNote& note = notes_.notes.emplace_back();
    note.at = now;
    note.name = name;
    note.node = static_cast<std::uint16_t>(node);
    note.count = static_cast<std::uint16_t>(numbers.count);
    for (std::size_t i = 0; i < numbers.count; ++i) note.numbers[i] = numbers.all[i].number;
    compare(numbers, last, note);
  }
  if (name >= RunNote::compared_names || numbers.count == 0) return;
  if (name >= last.size()) last.resize(name + 1);
  last[name] = numbers;
}

CoverageRecorder::Numbers CoverageRecorder::numbers_in(const Value& fields) {
  Numbers numbers;
  if (!fields.is_map()) return numbers;
  for (const auto& [name, value] : fields.as_map()) {
    if (numbers.count == RunNote::max_numbers) break;
    if (value.kind() != Value::Kind::integer || name == "msg_id" || name == "in_reply_to") continue;
    numbers.all[numbers.count++] = {mark_of_field(name), value.as_integer()};
  }
  return numbers;
}

void CoverageRecorder::on_message(Time now, std::size_t, std::size_t node, const Value& body) {
  const Value* const type = body.is_map() ? body.find("type") : nullptr;
  if (type == nullptr || !type->is_string()) return;
  add(now, node, place_of(Kind::message, type->as_string()), numbers_in(body));
}

void CoverageRecorder::on_answer(Time now, std::size_t node, const Value& body) {
  const Value* const code = body.is_map() ? body.find("code") : nullptr;
  if (code == nullptr || !code->is_integer()) return;
  add(now, node, place_of(Kind::refusal, std::to_string(code->as_integer())), {});
}

void CoverageRecorder::on_trace(Time now, std::size_t node, const TraceEffect& said) {
  add(now, node, place_of(Kind::event, said.event), numbers_in(said.fields));
}

void CoverageRecorder::on_trace(Time now, std::size_t node, const NumbersEffect& said) {
  Numbers numbers;
  numbers.count = std::min(said.count, RunNote::max_numbers);
  for (std::size_t i = 0; i < numbers.count; ++i) {
    numbers.all[i] = {mark_of_field(said.numbers[i].name), said.numbers[i].number};
  }
  add(now, node, place_of(Kind::event, said.event), numbers);
}

void CoverageRecorder::on_life(Time now, std::size_t node, bool begins) {
  add(now, node, place_of(Kind::event, begins ? RunNotes::node_starts : RunNotes::node_ends), {});
}

}  // namespace faultrig
