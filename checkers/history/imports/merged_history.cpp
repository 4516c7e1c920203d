#include "checkers/history/imports/merged_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "checkers/history/foreign/order.hpp"

namespace faultrig {
namespace {

std::size_t common_start(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first -
                                  a.begin());
}

std::size_t common_end(std::string_view a, std::string_view b) {
  return static_cast<std::size_t>(std::mismatch(a.rbegin(), a.rend(), b.rbegin(), b.rend()).first -
                                  a.rbegin());
}

void require_times(const HistoryPart& part) {
  const auto operations = part.read.history.operations();
  if (operations.empty() || has_times(operations.front())) return;
  throw HistoryError(part.source, 1,
                     "this part has no timestamps, which --merge needs; check it separately");
}

Event event_of(const Operation& operation, bool is_return) {
  Event event;
  event.type = !is_return                           ? EventType::invoke
               : operation.outcome == Outcome::ok   ? EventType::ok
               : operation.outcome == Outcome::fail ? EventType::fail
                                                    : EventType::info;
  event.f = operation.f;
  event.key = operation.key;
  event.value = is_return ? operation.output : operation.input;
  event.node = operation.node;
  if (is_return) event.error = operation.error;
  return event;
}

// The operations of all parts, and who did them.
struct Gathered {
  std::vector<const Operation*> operations;
  std::vector<TimedOperation> times;
  std::vector<std::string> clients;
};

Gathered gather(const std::vector<HistoryPart>& parts) {
  const std::vector<std::string> files = distinct_names(parts);
  Gathered all;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    std::map<std::string, std::size_t> clients;
    for (const Operation& operation : parts[i].read.history.operations()) {
      const auto [client, is_new] =
          clients.try_emplace(process_name(operation), all.clients.size());
      if (is_new) all.clients.push_back(fmt::format("{} of {}", client->first, files[i]));
      const Time zero = operation.origin ? operation.origin->zero : Time{};
      std::optional<Time> end;
      if (operation.outcome != Outcome::info && operation.complete_time) {
        end = *operation.complete_time + zero;
      }
      all.operations.push_back(&operation);
      all.times.push_back({operation.invoke_time + zero, end, client->second});
    }
  }
  return all;
}

History in_order(const Gathered& all, const std::string& source) {
  const OrderInTime order = order_by_time(all.times);
  std::map<std::pair<std::size_t, int>, ProcessId> processes;
  auto origin = std::make_shared<Origin>();
  std::vector<ProcessId> process(all.operations.size());
  for (std::size_t i = 0; i < all.operations.size(); ++i) {
    const std::size_t client = all.times[i].client;
    const auto [known, is_new] =
        processes.try_emplace({client, order.lanes[i]}, static_cast<ProcessId>(processes.size()));
    process[i] = known->second;
    if (is_new) origin->process_names.emplace(known->second, all.clients[client]);
    const auto& own = all.operations[i]->origin;
    if (own && own->counts == Origin::Counts::lines) origin->counts = Origin::Counts::lines;
  }
  if (!order.ends.empty()) {
    origin->zero = zero_of_clock(all.times[order.ends.front().operation].call);
  }
  HistoryBuilder builder(source, origin);
  std::int64_t index = 0;
  for (const auto& [at, is_return] : order.ends) {
    const Operation& operation = *all.operations[at];
    Event event = event_of(operation, is_return);
    event.process = process[at];
    event.index = index++;
    event.time = (is_return ? *all.times[at].end : all.times[at].call) - origin->zero;
    const std::int64_t in_file =
        is_return ? operation.completed_in_file : operation.invoked_in_file;
    builder.add(event, index,
                in_file >= 0 ? in_file
                : is_return  ? operation.completed_at
                             : operation.invoked_at);
  }
  return builder.finish();
}

// What one part leaves open is open in the whole. Takes the parts apart.
void add_readings_of_parts(std::vector<HistoryPart>& parts, const std::string& source,
                           History& whole) {
  for (HistoryPart& part : parts) {
    if (part.read.history.other_readings().empty()) continue;
    const History first = part.read.history;
    for (const OtherReading& reading : first.other_readings()) {
      OtherReading of_whole{part.source + ": " + reading.supposition, {}, reading.only_acquits};
      if (reading.read) {
        try {
          part.read.history = reading.read(first);
        } catch (const HistoryError&) {
          continue;  // it cannot be meant
        }
        of_whole.read = [other = in_order(gather(parts), source)](const History&) { return other; };
      }
      whole.add_reading(std::move(of_whole));
    }
    part.read.history = first;
  }
}

}  // namespace

std::vector<std::string> distinct_names(const std::vector<HistoryPart>& parts) {
  std::vector<std::string> names;
  for (const HistoryPart& part : parts) names.push_back(part.source);
  if (names.size() < 2) return names;
  std::size_t start = names[0].size(), end = names[0].size();
  for (const std::string& name : names) {
    start = std::min(start, common_start(names[0], name));
    end = std::min(end, common_end(names[0], name));
  }
  // Whole folders and file names, so that "client-1" does not become "1".
  start = names[0].rfind('/', start == 0 ? 0 : start - 1) + 1;
  const std::size_t slash = names[0].find('/', names[0].size() - end);
  end = slash == std::string::npos ? 0 : names[0].size() - slash;
  for (std::string& name : names) {
    if (name.size() > start + end) name = name.substr(start, name.size() - start - end);
  }
  return names;
}

AnyHistory merged_history(std::vector<HistoryPart> parts, const std::string& source) {
  AnyHistory merged{HistoryFormat::json, {}, {}, {}, {}, {}, {}};
  for (HistoryPart& part : parts) {
    require_times(part);
    AnyHistory& read = part.read;
    if (merged.model.empty()) merged.model = read.model;
    if (merged.checker.empty()) merged.checker = read.checker;
    merged.skipped.merge(read.skipped, part.source);
    merged.options.insert(read.options.begin(), read.options.end());
    merged.warnings.insert(merged.warnings.end(), read.warnings.begin(), read.warnings.end());
    const auto operations = read.history.operations();
    const bool has_zero = !operations.empty() && operations.front().origin;
    for (NemesisEvent& event : read.nemesis) {
      if (has_zero) event.time += operations.front().origin->zero;
      merged.nemesis.push_back(std::move(event));
    }
  }
  merged.history = in_order(gather(parts), source);
  add_readings_of_parts(parts, source, merged.history);
  const auto operations = merged.history.operations();
  if (!operations.empty()) {
    for (NemesisEvent& event : merged.nemesis) event.time -= operations.front().origin->zero;
  }
  std::stable_sort(merged.nemesis.begin(), merged.nemesis.end(),
                   [](const NemesisEvent& a, const NemesisEvent& b) { return a.time < b.time; });
  return merged;
}

}  // namespace faultrig
