#include "checkers/history/compact/event_values.hpp"

#include <algorithm>
#include <cstring>
#include <stdexcept>

namespace faultrig {
namespace {

// The three items of a step, or nothing.
std::span<const ValueCell> parts_of_step(const CompactValues& values, ValueCell step) {
  if (!step.is_list() || values.items(step).size() != 3) return {};
  return values.items(step);
}

bool are_small_integers(std::span<const ValueCell> items) {
  std::uint32_t common = 1;
  std::size_t at = 0;
  for (; at + 4 <= items.size(); at += 4) {
    common &= items[at].bits() & items[at + 1].bits() & items[at + 2].bits() & items[at + 3].bits();
  }
  for (; at < items.size(); ++at) common &= items[at].bits();
  return common != 0;
}

}  // namespace

void EventValues::start_piece(const CompactValues& values) {
  piece_ = &values;
  constants_.clear();
  for (const Value& constant : values.constants()) {
    const bool is_predefined = constants_.size() < cells::predefined;
    constants_.push_back(is_predefined ? ValueCell(ValueCell::Tag::constant, constants_.size())
                                       : history_.values.add(constant));
  }
}

ValueCell EventValues::add_list(ValueCell list) {
  if (are_small_integers(piece_->items(list))) return history_.values.add_list(piece_->items(list));
  const std::size_t first = items_.size();
  for (const ValueCell item : piece_->items(list)) {
    const ValueCell added = add(item);
    items_.push_back(added);
  }
  const ValueCell added = history_.values.add_list(std::span(items_).subspan(first));
  items_.resize(first);
  return added;
}

bool EventValues::repeats_list(ValueCell cell, ValueCell known) const {
  return known.is_list() && std::ranges::equal(piece_->items(cell), history_.values.items(known),
                                               [&](ValueCell item, ValueCell known_item) {
                                                 return repeats(item, known_item);
                                               });
}

bool EventValues::is_request(std::span<const ValueCell> steps) const {
  for (const ValueCell step : steps) {
    const auto parts = parts_of_step(*piece_, step);
    if (parts.empty() || !piece_->is_scalar(parts[1])) return false;
    const bool is_write = parts[0] == cells::w || parts[0] == cells::append;
    if (is_write ? !piece_->is_scalar(parts[2]) : parts[0] != cells::r || !parts[2].is_nil()) {
      return false;
    }
  }
  return !steps.empty();
}

ValueCell EventValues::add_input(ValueCell cell) {
  if (!cell.is_list() || !is_request(piece_->items(cell))) return add(cell);
  const std::size_t first = history_.steps.size();
  if (first > ValueCell::max_index) throw std::length_error("too many steps");
  for (const ValueCell step : piece_->items(cell)) {
    const auto parts = piece_->items(step);
    const CompactStep::Kind kind = parts[0] == cells::r   ? CompactStep::Kind::read
                                   : parts[0] == cells::w ? CompactStep::Kind::write
                                                          : CompactStep::Kind::append;
    history_.steps.emplace_back(kind, add_constant(parts[1]), add_constant(parts[2]));
  }
  history_.steps.back().is_last = true;
  return {ValueCell::Tag::request, first};
}

bool EventValues::matches_request(std::span<const ValueCell> steps,
                                  std::span<const CompactStep> request) const {
  const auto is_scalar = [&](ValueCell cell) { return piece_->is_scalar(cell); };
  return std::ranges::equal(steps, request, [&](ValueCell step, const CompactStep& asked) {
    const auto parts = parts_of_step(*piece_, step);
    if (parts.empty() || parts[0] != asked.name_cell() || parts[1].is_list() ||
        add_constant(parts[1]) != asked.key) {
      return false;
    }
    if (!parts[2].is_list()) {
      return asked.is_read() ? is_scalar(parts[2]) : add_constant(parts[2]) == asked.value;
    }
    const auto read = piece_->items(parts[2]);
    return asked.is_read() && (are_small_integers(read) || std::ranges::all_of(read, is_scalar));
  });
}

void EventValues::add_read(CompactStep& step, ValueCell read) {
  if (!read.is_list()) {
    step.value = add_constant(read);
    return;
  }
  std::span<const ValueCell> elements = piece_->items(read);
  if (!are_small_integers(elements)) {
    for (const ValueCell element : elements) items_.push_back(add_constant(element));
    elements = items_;
  }
  std::vector<std::vector<ValueCell>>& lists = history_.shared_lists;
  const std::uint32_t key = list_keys_.number_of(step.key);
  if (key == list_of_key_.size()) {
    list_of_key_.push_back(static_cast<std::uint32_t>(lists.size()));
    lists.emplace_back();
  }
  std::vector<ValueCell>& shared = lists[list_of_key_[key]];
  const std::size_t common = std::min(shared.size(), elements.size());
  if (common == 0 || std::memcmp(shared.data(), elements.data(), common * sizeof(ValueCell)) == 0) {
    const auto added = elements.subspan(common);
    shared.insert(shared.end(), added.begin(), added.end());
  } else {
    history_.has_diverging_lists = true;
    list_of_key_[key] = static_cast<std::uint32_t>(lists.size());
    lists.emplace_back(elements.begin(), elements.end());
  }
  step.kind = CompactStep::Kind::read_list;
  step.value = ValueCell::of_integer(list_of_key_[key]);
  step.length = elements.size() & ValueCell::max_index;
  items_.clear();
}

ValueCell EventValues::add_output(ValueCell cell, ValueCell input) {
  if (!input.has_steps()) return repeats(cell, input) ? input : add(cell);
  if (!cell.is_list() || !matches_request(piece_->items(cell), history_.steps_of(input)))
    return add(cell);
  CompactStep* step = &history_.steps[input.index()];
  for (const ValueCell answer : piece_->items(cell)) {
    if (step->is_read()) add_read(*step, piece_->items(answer)[2]);
    ++step;
  }
  return {ValueCell::Tag::transaction, input.index()};
}

}  // namespace faultrig
