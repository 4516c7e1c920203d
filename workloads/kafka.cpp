#include "workloads/kafka.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "checkers/invariants/activity.hpp"
#include "checkers/kafka/kafka.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

// Most polls start within this many messages of the end of a log, and the others anywhere.
constexpr std::int64_t near_the_end = 10;

std::int64_t offset_of_poll(const Invocation& invocation) {
  return invocation.value.is_integer() ? invocation.value.as_integer()
                                       : invocation.value.integer_or("from", 0);
}

Value name_of_log(std::int64_t number) { return Value(std::to_string(number)); }

std::string log_of(const Invocation& invocation) {
  const Value log = invocation.key.value_or(name_of_log(1));
  return log.is_string() ? log.as_string() : log.to_string();
}

struct KafkaOptions {
  std::vector<KindWeight> required, kinds;
  std::int64_t logs = 0;            // that clients use at a time
  std::int64_t writes_per_log = 0;  // then a new one takes its place; 0: never
  Duration quiet{};
  bool has_final_reads = true;
  bool names_several = false;   // logs in a request
  bool follows_offsets = true;  // polls go by the acknowledged offsets, and page through the logs
};

// The offset of a log's message number `position`, when `sent` sends have begun. Most programs
// count from 0 or 1, and others leave gaps, for example with one sequence for all logs. Like a real
// consumer, a poll never starts beyond the offset after the last known message.
std::int64_t offset_at(std::int64_t position, std::int64_t sent, const std::string& log,
                       const KafkaLogs& known) {
  const auto end = known.ends.find(log);
  if (end == known.ends.end()) return 0;
  if (end->second <= sent) return std::min(position, end->second + 1);
  const std::vector<std::int64_t>& offsets = known.offsets.at(log);
  const std::int64_t count = std::ssize(offsets);
  const std::int64_t behind = std::min(sent - position, count);
  return behind == 0 ? end->second + 1 : offsets[static_cast<std::size_t>(count - behind)];
}

// With `follows_offsets`, clients commit only offsets that hold a message.
GeneratorPtr kafka_load(const KafkaOptions& options, std::shared_ptr<const KafkaLogs> known) {
  struct Log {
    std::int64_t number = 1;
    std::int64_t sent = 0;
  };
  struct State {
    std::int64_t message = 1;
    std::vector<Log> logs;
    std::int64_t last_log = 0;
  };
  State first;
  while (first.last_log < options.logs) first.logs.push_back({++first.last_log, 0});
  const auto step = [options, known = std::move(known)](
                        State& state,
                        const GeneratorContext& context) -> std::optional<OperationSpec> {
    Random& random = *context.random;
    Log& log = state.logs[random.below(state.logs.size())];
    const Value key = name_of_log(log.number);
    std::string kind = draw_kind(options.kinds, random);
    const auto end = known->ends.find(key.as_string());
    if (kind == "commit_offsets" && end == known->ends.end()) kind = "list_committed_offsets";
    if (kind == "commit_offsets" && options.follows_offsets) {
      const std::vector<std::int64_t>& offsets = known->offsets.at(key.as_string());
      const std::size_t behind =
          random.below(std::min<std::size_t>(offsets.size(), near_the_end + 1));
      return OperationSpec{kind, offsets[offsets.size() - 1 - behind], key};
    }
    if (kind == "commit_offsets") {
      const std::int64_t lowest = std::max<std::int64_t>(0, end->second - near_the_end);
      const Value offset(random.between(std::min(lowest, end->second), end->second));
      return OperationSpec{kind, offset, key};
    }
    if (kind == "list_committed_offsets") return OperationSpec{kind, {}, key};
    if (kind == "poll") {
      const bool is_near = random.chance({9, 10});
      const std::int64_t lowest = is_near ? std::max<std::int64_t>(0, log.sent - near_the_end) : 0;
      const std::int64_t position = random.between(lowest, log.sent);
      if (!options.follows_offsets) return OperationSpec{"poll", position, key};
      return OperationSpec{"poll", offset_at(position, log.sent, key.as_string(), *known), key};
    }
    ++log.sent;
    if (log.sent == options.writes_per_log) log = {++state.last_log, 0};
    return OperationSpec{"send", Value(state.message++), key};
  };
  return from_state(std::move(first), step);
}

OperationSpec final_poll(const std::string& log, std::int64_t from) {
  return {"poll", Value::map({{"from", from}, {"final", true}}), Value(log)};
}

// The polls that page through every log after its first batch. If there are more than `max_polls`,
// they are spread evenly.
std::vector<OperationSpec> later_pages(const KafkaLogs& known, std::size_t max_polls) {
  std::size_t messages = 0;
  for (const auto& [log, offsets] : known.offsets) messages += offsets.size();
  const std::size_t step = std::max(known.max_batch, (messages + max_polls - 1) / max_polls);
  std::vector<OperationSpec> polls;
  for (auto [log, offsets] : known.offsets) {
    std::ranges::sort(offsets);
    for (std::size_t at = step; at + 1 < offsets.size(); at += step)
      polls.push_back(final_poll(log, offsets[at]));
  }
  return polls;
}

// Each log from its beginning, and from its last message that was acknowledged: a program may hand
// out as little at a time as it likes, but that message must come. Few logs are polled by every
// client; of many, the clients of a node share the work. All clients share the pages in between.
FinalPhase final_polls(const KafkaOptions& options, const WorkloadSettings& settings,
                       std::shared_ptr<const KafkaLogs> known) {
  constexpr std::size_t few_logs = 8, max_pages_per_client = 50;
  FinalPhase phase;
  phase.is_stale = [known](const Value& log, const Value& messages) {
    return known->ends.contains(log.as_string()) && messages.as_list().empty();
  };
  phase.steps = [logs = options.logs, pages_through = options.follows_offsets,
                 nodes = static_cast<std::size_t>(settings.nodes),
                 known = std::move(known)](std::size_t place, std::size_t workers) {
    std::set<std::string> names;
    for (std::int64_t log = 1; log <= logs; ++log) names.insert(std::to_string(log));
    for (const auto& [name, end] : known->ends) names.insert(name);
    const std::size_t at_node = names.size() <= few_logs || workers < nodes
                                    ? 1
                                    : workers / nodes + (place % nodes < workers % nodes ? 1 : 0);
    std::vector<OperationSpec> polls;
    std::size_t turn = 0;
    for (const std::string& name : names) {
      if (turn++ % at_node != place / nodes % at_node) continue;
      const auto end = known->ends.find(name);
      for (const std::int64_t from :
           {std::int64_t{0}, end == known->ends.end() ? 0 : end->second}) {
        polls.push_back(final_poll(name, from));
      }
    }
    if (!pages_through) return polls;
    const std::vector<OperationSpec> pages = later_pages(*known, workers * max_pages_per_client);
    for (std::size_t page = place; page < pages.size(); page += workers)
      polls.push_back(pages[page]);
    return polls;
  };
  phase.quiet = options.quiet;
  phase.patience = settings.settle;
  return phase;
}

// What the answer says of this log; nil where it says nothing of it, nothing where `field` is no
// object.
std::optional<Value> said_of(const std::string& log, const Value& body, const char* field) {
  const Value* logs = body.find(field);
  if (logs == nullptr || !logs->is_map()) return std::nullopt;
  const Value* said = logs->find(log);
  return said == nullptr ? Value() : *said;
}

}  // namespace

Value::Map KafkaCodec::with_neighbours(const std::string& log, const Value& number,
                                       const std::map<std::string, std::int64_t>& known,
                                       std::int64_t behind) const {
  Value::Map all{{log, number}};
  if (!names_several_) return all;
  const auto at = known.lower_bound(log), after = known.upper_bound(log);
  if (at != known.begin()) all.emplace_back(std::prev(at)->first, std::prev(at)->second + behind);
  if (after != known.end()) all.emplace_back(after->first, after->second + behind);
  std::ranges::sort(all, {}, &Value::Map::value_type::first);
  return all;
}

Value KafkaCodec::request(const Invocation& invocation) const {
  const std::string log = log_of(invocation);
  if (invocation.f == "send") {
    return Value::map({{"type", "send"}, {"key", log}, {"msg", invocation.value}});
  }
  if (invocation.f == "list_committed_offsets") {
    Value::List names;
    for (const auto& [name, end] : with_neighbours(log, {}, logs_->ends, 0))
      names.emplace_back(name);
    return Value::map({{"type", invocation.f}, {"keys", Value(std::move(names))}});
  }
  const bool polls = invocation.f == "poll";
  return Value::map(
      {{"type", invocation.f},
       {"offsets", Value(with_neighbours(log, offset_of_poll(invocation),
                                         polls ? logs_->ends : logs_->committed, polls ? 1 : 0))}});
}

Completion KafkaCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless(invocation.f + "_ok", *this, invocation, body);
  if (refused) return *refused;
  if (invocation.f == "send") {
    const Value* offset = body.find("offset");
    if (offset == nullptr || !offset->is_integer()) {
      return wrong_shape("send_ok with a whole number as offset", body);
    }
    std::int64_t& end = logs_->ends[log_of(invocation)];
    end = std::max(end, offset->as_integer());
    logs_->offsets[log_of(invocation)].push_back(offset->as_integer());
    return {Outcome::ok, Value::list({*offset, invocation.value}), std::nullopt};
  }
  if (invocation.f == "commit_offsets") {
    std::int64_t& committed = logs_->committed[log_of(invocation)];
    committed = std::max(committed, offset_of_poll(invocation));
    return {Outcome::ok, invocation.value, std::nullopt};
  }
  if (invocation.f == "list_committed_offsets") {
    const auto offset = said_of(log_of(invocation), body, "offsets");
    if (offset && (offset->is_nil() || offset->is_integer())) {
      return {Outcome::ok, *offset, std::nullopt};
    }
    return wrong_shape("list_committed_offsets_ok with offsets, whole numbers by log", body);
  }
  auto messages = said_of(log_of(invocation), body, "msgs");
  if (messages && messages->is_nil()) messages = Value(Value::List{});
  if (!messages || !messages->is_list())
    return wrong_shape("poll_ok with msgs, lists by log", body);
  logs_->max_batch = std::max(logs_->max_batch, messages->as_list().size());
  return {Outcome::ok, *messages, std::nullopt};
}

WorkloadMaker read_kafka_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("kafka", plan.workload_options);
  KafkaOptions kafka;
  kafka.required = read_weights(options, {"send", "poll"});
  kafka.kinds = kafka.required;
  const std::uint64_t commits = read_weight(options, "commit");
  kafka.kinds.insert(kafka.kinds.end(),
                     {{"commit_offsets", commits}, {"list_committed_offsets", commits}});
  kafka.logs = options.integer("logs");
  kafka.writes_per_log = options.integer("writes_per_log");
  kafka.names_several = options.boolean("several_logs");
  // A deterministic run keeps the operations that its seed has always given.
  kafka.follows_offsets = !traits_of(plan.backend).is_deterministic;
  kafka.quiet = read_quiet(options);
  if (plan.has_own_manifest()) kafka.quiet = std::max<Duration>(kafka.quiet, plan.convergence);
  kafka.has_final_reads = read_final_reads(options);
  return [kafka, settings = read_workload_settings(
                     plan, {"send", "poll", "commit_offsets", "list_committed_offsets"})] {
    const auto logs = std::make_shared<KafkaLogs>();
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<KafkaCodec>(logs, kafka.names_several);
    workload.main = main_phase(settings, kafka_load(kafka, logs));
    workload.probe = probe_with({"poll", Value(0), name_of_log(1)});
    if (kafka.has_final_reads) {
      workload.final = final_operations(final_polls(kafka, settings, logs));
    }
    workload.checkers.push_back(make_kafka_checker());
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, kafka.required)));
    return workload;
  };
}

}  // namespace faultrig
