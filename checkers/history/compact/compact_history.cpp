#include "checkers/history/compact/compact_history.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {
namespace {

// Feeds the events of compact operations to a HistoryBuilder.
class HistoryExpander {
 public:
  HistoryExpander(const CompactHistory& history, std::size_t operations)
      : history_(history), builder_("history", history.origin) {
    builder_.expect(operations);
  }

  void add(const CompactOperation& operation, std::uint32_t event) {
    const bool begins = event == operation.invoked_at;
    event_.process = history_.values.value_of(operation.process).as_integer();
    event_.f = text_in(operation.f);
    event_.key.reset();
    if (!operation.key.is_nil()) event_.key = history_.value_of(operation.key);
    event_.node = operation.node.is_nil() ? "" : text_in(operation.node);
    event_.type = begins                               ? EventType::invoke
                  : operation.outcome == Outcome::ok   ? EventType::ok
                  : operation.outcome == Outcome::fail ? EventType::fail
                                                       : EventType::info;
    event_.time = begins ? operation.invoke_time : operation.complete_time;
    event_.value = history_.value_of(begins ? operation.input : operation.output);
    event_.error.reset();
    if (!begins && !operation.error.is_nil()) {
      const Value error = history_.value_of(operation.error);
      event_.error = error.is_string() ? error.as_string() : error.to_string();
    }
    builder_.add(event_, event_.index + 1,
                 begins ? operation.invoked_in_file : operation.completed_in_file);
    ++event_.index;
  }

  History finish() { return builder_.finish(); }

 private:
  const std::string& text_in(ValueCell cell) const {
    return history_.values.constants()[cell.index()].as_string();
  }

  const CompactHistory& history_;
  HistoryBuilder builder_;
  Event event_;
};

}  // namespace

Value CompactHistory::value_of(ValueCell cell) const {
  if (!cell.has_steps()) return values.value_of(cell);
  const std::span<const CompactStep> all = steps_of(cell);
  Value::List list;
  list.reserve(all.size());
  for (const CompactStep& step : all) {
    Value::List parts(3);
    parts[0] = values.value_of(step.name_cell());
    parts[1] = values.value_of(step.key);
    if (!step.is_read() || cell.is(ValueCell::Tag::transaction)) {
      parts[2] = step.kind == CompactStep::Kind::read_list ? values.list_value(list_of(step))
                                                           : values.value_of(step.value);
    }
    list.emplace_back(std::move(parts));
  }
  return {std::move(list)};
}

History expanded_history(const CompactHistory& history) {
  std::vector<std::uint32_t> operation_of(history.events);
  for (std::uint32_t i = 0; i < history.operations.size(); ++i) {
    const CompactOperation& operation = history.operations[i];
    operation_of[operation.invoked_at] = i;
    if (operation.ended_at != CompactOperation::no_event) operation_of[operation.ended_at] = i;
  }
  HistoryExpander expander(history, history.operations.size());
  for (std::uint32_t event = 0; event < history.events; ++event) {
    expander.add(history.operations[operation_of[event]], event);
  }
  return expander.finish();
}

History sample_of(const CompactHistory& history, std::size_t count) {
  std::vector<std::pair<std::uint32_t, const CompactOperation*>> events;
  constexpr std::size_t outcomes = 3;
  std::vector<bool> is_shown(history.values.constants().size() * outcomes);
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const CompactOperation& operation = history.operations[i];
    const std::size_t kind =
        operation.f.index() * outcomes + static_cast<std::size_t>(operation.outcome);
    if (i >= count && is_shown[kind]) continue;
    is_shown[kind] = true;
    events.emplace_back(operation.invoked_at, &operation);
    if (operation.ended_at != CompactOperation::no_event) {
      events.emplace_back(operation.ended_at, &operation);
    }
  }
  std::ranges::sort(events);
  HistoryExpander expander(history, events.size() / 2);
  for (const auto& [event, operation] : events) expander.add(*operation, event);
  return expander.finish();
}

}  // namespace faultrig
