#include "reports/story/application_story.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/run/service.hpp"
#include "reports/story/chapters.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Other requests were in flight too, so a reply cannot be tied to this one. The first that was lost
// on each link after the request was sent is the likeliest. Returns whether one of them was
// meant for the node, and not for the client.
bool add_lost_replies(const RunRecord& record, const Operation& operation,
                      std::vector<Sentence>& steps) {
  bool has_node_missed_one = false;
  const auto is_node = [&](const std::string& host) {
    return std::ranges::count(record.nodes, host, &NodeRecord::name) > 0;
  };
  const int worker = static_cast<int>(operation.process % std::max(record.plan.clients, 1));
  const std::string own_host = fmt::format("c{}", worker % std::max(record.plan.nodes, 1) + 1);
  for (const FaultRecord& fault : record.faults) {
    const auto first = std::ranges::find_if(fault.lost_replies, [&](const LostReply& reply) {
      const bool is_to_client =
          reply.from == operation.node && reply.to == own_host && operation.outcome != Outcome::ok;
      return (reply.to == operation.node || is_to_client) && reply.at >= operation.invoke_time &&
             reply.at <= ended_at(operation);
    });
    if (first == fault.lost_replies.end()) continue;
    has_node_missed_one = has_node_missed_one || is_node(first->to);
    steps.push_back({fmt::format("At {}, {} answered a request of {}, but the reply was lost "
                                 "(fault #{}).",
                                 seconds(first->at), first->from,
                                 is_node(first->to) ? first->to : "that client", fault.id),
                     {operation.invoked_at}});
    // One lost reply may overlap several operations.
    if (steps.size() > 1 && steps[steps.size() - 2].text == steps.back().text) steps.pop_back();
  }
  return has_node_missed_one;
}

// An error such as "crash: status 503: ..." begins with our own classification.
std::string outcome_of_attempt(const Operation& attempt) {
  const std::string at = seconds(ended_at(attempt));
  if (attempt.outcome == Outcome::ok) return fmt::format("{} accepted it at {}", attempt.node, at);
  std::string error = attempt.error.value_or("");
  if (const std::size_t colon = error.find(": "); colon != error.npos) error.erase(0, colon + 2);
  return fmt::format("at {} it {} ({})", at,
                     attempt.outcome == Outcome::fail ? "failed" : "ended with an unknown outcome",
                     shown(error, 100));
}

// The attempts of one request, and the reads that show what became of it.
struct RequestHistory {
  explicit RequestHistory(const BrokenProperties::Finding& finding) {
    for (const Operation& operation : finding.operations) {
      (operation.f == "read" ? reads : attempts).push_back(operation);
    }
  }
  std::size_t effects() const { return reads.back().output.as_list().size(); }

  std::vector<Operation> attempts, reads;  // neither is empty
};

// Returns whether a reply to the node was lost during an attempt.
bool add_attempts(const RunRecord& record, const RequestHistory& request,
                  std::vector<Sentence>& steps) {
  const std::string element = value_words(request.attempts.front().input);
  bool has_lost_reply = false, is_copy = false;
  for (const Operation& attempt : request.attempts) {
    const bool is_first = &attempt == &request.attempts.front();
    is_copy = is_copy || (!is_first && attempt.invoke_time < ended_at(request.attempts.front()));
    const char* const verb = is_first ? "sent" : is_copy ? "sent a copy of" : "retried";
    const std::string sent =
        fmt::format("At {}, a client {} request {} {} {}", seconds(attempt.invoke_time), verb,
                    element, is_first || is_copy ? "to" : "on", attempt.node);
    is_copy = is_copy || attempt.outcome == Outcome::ok;
    std::vector<Sentence> lost;
    has_lost_reply = add_lost_replies(record, attempt, lost) || has_lost_reply;
    if (lost.empty()) {
      steps.push_back(
          {fmt::format("{}, and {}.", sent, outcome_of_attempt(attempt)), {attempt.invoked_at}});
      continue;
    }
    steps.push_back({sent + ".", {attempt.invoked_at}});
    steps.insert(steps.end(), lost.begin(), lost.end());
    std::string outcome = outcome_of_attempt(attempt);
    if (attempt.outcome != Outcome::ok) outcome = capital(std::move(outcome));
    steps.push_back({outcome + ".", {attempt.invoked_at}});
  }
  return has_lost_reply;
}

Sentence read_step(const Operation& read, const std::string& element,
                   const char* missing = "still did not show") {
  const std::size_t count = read.output.as_list().size();
  return {fmt::format("At {}, a read from {} {}.", seconds(read.invoke_time), read.node,
                      count == 0   ? fmt::format("{} {}", missing, element)
                      : count == 1 ? fmt::format("showed {}", element)
                      : count == 2 ? fmt::format("showed {} twice", element)
                                   : fmt::format("showed {1} copies of {0}", element, count)),
          {read.invoked_at}};
}

// The first fault of the family that took effect and was active at some time in the period.
const FaultRecord* fault_during(const RunRecord& record, std::string_view family,
                                SuspectPeriod period) {
  // A fault that begins within the period is likelier to matter than one that only ends there.
  for (const FaultRecord& fault : record.faults) {
    const bool begins_within = fault.started >= period.from && fault.started <= period.to;
    if (fault.took_effect && fault.family == family && begins_within) return &fault;
  }
  const auto found = std::ranges::find_if(record.faults, [&](const FaultRecord& fault) {
    return fault.took_effect && fault.family == family && fault.started <= period.to &&
           fault.ended.value_or(Time::max()) >= period.from;
  });
  return found == record.faults.end() ? nullptr : &*found;
}

std::string cause_of_duplicate(const RunRecord& record, const RequestHistory& request,
                               const std::string& property, bool has_lost_reply) {
  const std::vector<Operation>& attempts = request.attempts;
  const auto may_have_effect = [](const Operation& one) { return one.outcome != Outcome::fail; };
  if (std::cmp_less(std::ranges::count_if(attempts, may_have_effect), request.effects())) {
    if (record.faults.empty() || ended_at(request.reads.back()) < record.faults.front().started) {
      return "No fault or retry was needed. Either the application does this work twice, or "
             "`client.read` returns a row twice, as a join can.";
    }
    if (!has_lost_reply) return "";
    return "The application retried a write whose reply was lost. Such a write may have taken "
           "effect, so it must be idempotent.";
  }
  if (property == concurrent_duplicate) {
    return "Copies that arrived at the same time were not recognized. Check and store the "
           "idempotency key in one atomic step, such as an insert into a unique column.";
  }
  if (std::ranges::find_if(attempts, may_have_effect)->outcome != Outcome::ok) {
    return "An attempt took effect although it did not succeed, and the retry was not recognized. "
           "Store the idempotency key in the same transaction as the effect.";
  }
  const FaultRecord* const kill = fault_during(
      record, "kill",
      {ended_at(*std::ranges::find_if(attempts, may_have_effect)), ended_at(attempts.back())});
  return fmt::format("A copy of an accepted request was not recognized.{}",
                     kill == nullptr ? "" : " Between the two, " + fault_clause(*kill) + ".");
}

// Whether a read well after the last attempt still showed one effect. The second one may then come
// from a redelivery, whatever the client sent.
bool has_late_second_effect(const Report& report, const RequestHistory& request) {
  const Time settled = ended_at(request.attempts.back()) + std::chrono::seconds(1);
  return std::ranges::any_of(report.operations, [&](const Operation& read) {
    return read.f == "read" && read.output.is_list() && read.invoke_time > settled &&
           read.invoked_at < request.reads.back().invoked_at &&
           std::ranges::count(read.output.as_list(), request.attempts.front().input) == 1;
  });
}

// Whether a read showed one effect after all attempts but the last, which copied an accepted one.
bool is_caused_by_last_copy(const Report& report, const RequestHistory& request) {
  const auto earlier = std::span(request.attempts).first(request.attempts.size() - 1);
  if (earlier.empty() || earlier.back().outcome != Outcome::ok) return false;
  return std::ranges::any_of(report.operations, [&](const Operation& read) {
    return read.f == "read" && read.output.is_list() &&
           read.invoke_time > ended_at(earlier.back()) + std::chrono::seconds(1) &&
           read.invoked_at < request.attempts.back().invoked_at &&
           std::ranges::count(read.output.as_list(), earlier.back().input) == 1;
  });
}

// The last read that showed a request which was later missing, reduced to that request.
Operation last_read_with(const Report& report, const RequestHistory& request) {
  const Value& element = request.attempts.front().input;
  Operation last = request.reads.front();
  for (const Operation& one : report.operations) {
    if (one.f != "read" || !one.output.is_list() || one.invoked_at <= last.invoked_at ||
        one.completed_at >= request.reads.back().invoked_at) {
      continue;
    }
    const auto count = std::ranges::count(one.output.as_list(), element);
    if (count == 0) continue;
    last = one;
    last.output = Value::List(static_cast<std::size_t>(count), element);
  }
  return last;
}

// The first read after `shown`. The finding only has the last one.
const Operation& first_read_after(const Operation& shown, const Report& report,
                                  const RequestHistory& request) {
  const auto found = std::ranges::find_if(report.operations, [&](const Operation& one) {
    return one.f == "read" && one.outcome == Outcome::ok && one.invoked_at > shown.completed_at;
  });
  return found == report.operations.end() ? request.reads.back() : *found;
}

// The newest request that the last read shows, after which processing has stopped; may be null.
const Operation* last_processed(const Report& report, const Operation& projected_read) {
  const auto read =
      std::ranges::find(report.operations, projected_read.invoked_at, &Operation::invoked_at);
  if (read == report.operations.end() || !read->output.is_list()) return nullptr;
  std::set<Value> shown(read->output.as_list().begin(), read->output.as_list().end());
  const Operation* newest = nullptr;
  for (const Operation& operation : report.operations) {
    if (operation.f == "add" && shown.erase(operation.input) > 0) newest = &operation;
  }
  return newest;
}

// Returns when a read first showed the request, or when it ended if none did.
Time first_shown(const Report& report, const Operation& add) {
  const auto read = std::ranges::find_if(report.operations, [&](const Operation& one) {
    return one.f == "read" && one.output.is_list() &&
           std::ranges::count(one.output.as_list(), add.input) > 0;
  });
  return ended_at(read == report.operations.end() ? add : *read);
}

// Returns the period in which the request must have gone missing.
SuspectPeriod explain_missing(const Report& report, const RequestHistory& request,
                              const std::string& property, Chapter& chapter) {
  const RunRecord& record = *report.record;
  const Operation& last = request.reads.back();
  const std::string element = value_words(request.attempts.front().input);
  SuspectPeriod period{request.attempts.front().invoke_time, ended_at(last)};
  const bool was_shown = request.reads.size() > 1;
  const bool is_apart =
      was_shown &&
      std::ranges::none_of(
          report.operations,
          [&](const Operation& read) {
            return read.f == "read" && read.node == last.node && read.output.is_list() &&
                   std::ranges::count(read.output.as_list(), request.attempts.front().input) > 0;
          }) &&
      request.reads.front().node != last.node;
  if (was_shown) {
    const Operation shown = is_apart ? request.reads.front() : last_read_with(report, request);
    period = {shown.invoke_time, ended_at(first_read_after(shown, report, request))};
    const auto later = std::ranges::find_if(chapter.steps, [&](const Sentence& step) {
      return !step.operations.empty() && step.operations.front() > shown.invoked_at;
    });
    chapter.steps.insert(later, read_step(shown, element));
    if (const FaultRecord* const kill = fault_during(record, "kill", period)) {
      const bool is_last = request.attempts.back().invoke_time <= kill->started;
      chapter.steps.push_back({fmt::format("{} {} (fault #{}).", is_last ? "Then" : "Meanwhile,",
                                           fault_clause(*kill), kill->id)});
      chapter.likely_cause = fmt::format(
          "The request had taken effect, and was gone after {} restarted. Check that it is stored "
          "durably. If that service is only a fake, spare it with `{}`.",
          listed(kill->targets),
          names_compose_file(record.plan.target) ? "x-faultrig: {faults: false}"
                                                 : "faults = false");
      const auto whole =
          std::ranges::find(report.operations, last.invoked_at, &Operation::invoked_at);
      if (whole != report.operations.end() && whole->output == Value::list({})) {
        chapter.likely_cause +=
            " The last read was empty, so also check that `client.read` lists finished work, and "
            "not the jobs that are waiting.";
      }
    }
    if (is_apart) {
      chapter.likely_cause = fmt::format(
          "{} never showed it, though {} did. Check its cache, and that the replicas use the same "
          "database: each "
          "has its own {{data}} and /tmp.",
          last.node, shown.node);
    } else if (active_faults(record, std::span(&shown, 1), period).empty() &&
               chapter.likely_cause.empty()) {
      chapter.likely_cause =
          "It disappeared while no fault was active. If the list has only recent rows, or finished "
          "ones are removed on purpose, have `client.read` return all of them.";
    }
  }
  chapter.steps.push_back(read_step(last, element,
                                    is_apart    ? "did not show"
                                    : was_shown ? "no longer showed"
                                                : "still did not show"));
  const Operation* const newest = property == "stalled" ? last_processed(report, last) : nullptr;
  if (newest != nullptr) {
    period.from = newest->invoke_time;
    // Faults that began well after the last progress did not stop it.
    const Time stopped = std::max(first_shown(report, *newest), ended_at(request.attempts.back()));
    period.to = std::min(period.to, stopped + std::chrono::seconds(2));
    chapter.steps.push_back(
        {fmt::format("Nothing that was first sent after {} has arrived.", seconds(period.from))});
  }
  if (!was_shown && property == "lost") {
    // Work is mostly lost while it is processed, so later faults count only if there was none then.
    const SuspectPeriod soon{period.from,
                             ended_at(request.attempts.back()) + std::chrono::seconds(2)};
    if (!active_faults(record, std::span(request.attempts).first(1), soon).empty()) period = soon;
  }
  if (!was_shown) {
    const bool has_deadline = record.plan.workload_options.has("within_ms");
    chapter.suggestions.emplace_back(
        fmt::format("If this work may take longer, {} `workload.within_ms`.",
                    has_deadline ? "raise" : "state its deadline in"));
    if (property == "late") return period;  // rows were still arriving
    if (record.faults.empty()) {
      chapter.suggestions.emplace_back(
          "No fault was needed, so check that `client.read` returns all rows.");
    } else if (request.attempts.front().outcome == Outcome::ok &&
               ended_at(request.attempts.front()) + std::chrono::seconds(1) <
                   record.faults.front().started) {
      chapter.suggestions.emplace_back(
          "It was accepted before the first fault and never read, so check that `client.read` "
          "returns all rows, for example with --faults none.");
    }
  }
  return period;
}

void explain_request(const Report& report, const BrokenProperties::Finding& finding,
                     Chapter& chapter) {
  const RunRecord& record = *report.record;
  const RequestHistory request(finding);
  const Operation& first = request.attempts.front();
  chapter.steps.clear();
  chapter.when = "first sent at " + seconds(first.invoke_time);
  // These clients retry on purpose.
  std::erase_if(chapter.false_alarms,
                [](const FalseAlarm& doubt) { return doubt.topic == "Client retries"; });
  const bool has_lost_reply = add_attempts(record, request, chapter.steps);
  SuspectPeriod period{first.invoke_time, ended_at(request.attempts.back())};
  if (request.effects() == 0) {
    period = explain_missing(report, request, finding.property, chapter);
  } else {
    chapter.steps.push_back(read_step(request.reads.back(), value_words(first.input)));
  }
  if (finding.property == "applied-but-rejected" &&
      http_status_in(first.error.value_or("")) / 100 == 3) {
    chapter.likely_cause =
        "If this redirect means success, move its status from `client.refusals` to `client.done`.";
  } else if (finding.property == "applied-but-rejected" &&
             http_status_in(first.error.value_or("")) == 0) {
    chapter.likely_cause =
        "A rejection promises that nothing happened, so nothing must be committed before it.";
  } else if (finding.property == "applied-but-rejected") {
    chapter.likely_cause =
        "A status such as 400 or 409 promises that nothing happened. If the request may have taken "
        "effect, respond with a status such as 500.";
  } else if (request.effects() > 1) {
    if (has_late_second_effect(report, request)) {
      chapter.when = "seen at " + seconds(request.reads.back().invoke_time);
    } else {
      chapter.likely_cause = cause_of_duplicate(record, request, finding.property, has_lost_reply);
      if (finding.property != concurrent_duplicate &&
          request.attempts.back().outcome != Outcome::fail &&
          is_caused_by_last_copy(report, request)) {
        const Operation& accepted = request.attempts[request.attempts.size() - 2];
        const FaultRecord* const kill =
            fault_during(record, "kill", {ended_at(accepted), ended_at(request.attempts.back())});
        chapter.likely_cause = fmt::format(
            "A copy of an accepted request was not recognized {} later. Either the application "
            "does not get its idempotency key, or the key has expired{}.",
            seconds(request.attempts.back().invoke_time - ended_at(accepted)),
            kill == nullptr ? "" : ", or was lost when " + fault_clause(*kill));
      }
    }
    // The second effect may have come at any time before the read.
    if (chapter.likely_cause.empty()) period.to = ended_at(request.reads.back());
  }
  if (record.faults.empty()) return;
  Operation cited = request.reads.size() > 1 ? request.reads.front() : first;
  // Any service may have repeated the work, not only the one that accepted it.
  if (request.effects() > 1 && chapter.likely_cause.empty()) cited.node.clear();
  chapter.faults = active_faults(record, std::span(&cited, 1), period);
  if (request.effects() > 0 || chapter.faults->empty()) return;
  // Accepted work is often lost behind the API, so those faults come right after the likeliest one.
  const auto is_behind_api = [&](const ActiveFault& fault) {
    return std::ranges::none_of(record.nodes, [&](const NodeRecord& node) {
      return std::ranges::count(fault.record->targets, node.name) > 0 &&
             std::ranges::count(record.unasked_services, node.service) == 0;
    });
  };
  std::stable_partition(chapter.faults->begin() + 1, chapter.faults->end(), is_behind_api);
}

// A usual cause is named only if the fault that it needs was active during the cited operations.
std::string supported_cause(const RunRecord& record, const Verdict& verdict,
                            std::span<const Operation> cited) {
  if (cited.empty()) return "";
  const SuspectPeriod period{cited.front().invoke_time, ended_at(cited.back())};
  const auto was_active = [&](std::string_view family) {
    return fault_during(record, family, period) != nullptr;
  };
  if ((verdict.checker == "unique-ids" || verdict.checker == "fencing") &&
      (was_active("pause") || was_active("link")) && !was_active("kill")) {
    return "A service was paused or waiting at that time. If it relies on a lock, that may have "
           "expired. The database must then reject the late write, for example by a fencing token.";
  }
  if (verdict.checker == freshness_check && cited.size() > 1) {
    const Operation& newer = cited[cited.size() - 2];
    if (!active_faults(record, std::span(&newer, 1)).empty()) {
      return "The newer write was acknowledged during a fault, so its cache invalidation may have "
             "failed.";
    }
  }
  return "";
}

}  // namespace

bool is_application(const RunRecord& record) {
  return std::ranges::any_of(record.nodes,
                             [](const NodeRecord& one) { return !one.service.empty(); });
}

std::string missing_long_faults(const RunRecord& record) {
  constexpr Duration long_outage = std::chrono::seconds(14), long_pause = std::chrono::seconds(30);
  if (!is_application(record) || record.faults.empty()) return "";
  Duration outage{}, pause{};
  for (const FaultRecord& fault : record.faults) {
    const Duration length = fault.ended.value_or(fault.started) - fault.started;
    if (!fault.took_effect) continue;
    if (fault.kills_nodes() || fault.kind == "link-cut") outage = std::max(outage, length);
    if (fault.family == "pause" && fault.kind != "stall") pause = std::max(pause, length);
  }
  std::vector<std::string> missing;
  const auto note = [&](const char* what, Duration longest) {
    const auto whole_seconds = std::chrono::ceil<std::chrono::seconds>(longest).count();
    missing.push_back(whole_seconds == 0
                          ? fmt::format("no {}", what)
                          : fmt::format("no {} longer than {} s", what, whole_seconds));
  };
  if (outage < long_outage) note("outage", outage);
  if (pause < long_pause) note("pause", pause);
  if (missing.empty()) return "";
  return fmt::format(
      "this run had {}; with the default faults, --duration 2m adds long outages and pauses that "
      "outlast a lease",
      listed(missing));
}

void explain_for_application(const Report& report, const Verdict& verdict, Chapter& chapter) {
  if (report.record == nullptr || verdict.validity != Validity::invalid) return;
  const RunRecord& record = *report.record;
  const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
  const BrokenProperties::Finding* const finding =
      broken == nullptr || broken->findings.empty() ? nullptr : &broken->findings.front();
  const bool has_attempts =
      verdict.checker == exactly_once_check || verdict.checker == delivery_check;
  if (!has_attempts && verdict.checker != freshness_check && !is_application(record)) return;
  chapter.likely_cause = supported_cause(
      record, verdict, finding != nullptr ? finding->operations : chapter.operations);
  if (finding != nullptr && (has_attempts || verdict.checker == freshness_check)) {
    const std::uint64_t count = broken->counts.front().second;
    // What all such findings have in common follows a semicolon.
    std::string words = shown(finding->words.substr(0, finding->words.find("; ")), 200);
    if (record.faults.empty())
      words = strings::replace_all(words, "after healing", "after the load");
    const std::string& kind = finding->property;
    if (kind == "lost" || kind == "stalled" || kind == "late") words = kind + ": " + words;
    chapter.headline = capital(words);
    if (finding->key) chapter.headline += " on key " + value_words(*finding->key);
    if (count > 1) chapter.headline += fmt::format(", one of {} such cases", count);
    if (has_attempts) return explain_request(report, *finding, chapter);
    const bool has_no_write = finding->property == "stale" && finding->operations.size() == 2;
    if (has_no_write && !finding->operations.back().output.is_nil()) {
      chapter.suggestions.emplace_back(
          "No client wrote that value to this key. It is its initial one, or a default after an "
          "error.");
    }
    if (finding->property == "stale" && !record.plan.workload_options.has("max_stale_ms")) {
      chapter.suggestions.emplace_back(
          "The limit is the default. If this cache may be stale for longer, state that in "
          "`workload.max_stale_ms`.");
    }
    chapter.steps.clear();
    for (const Operation& one : finding->operations) chapter.steps.push_back(outcome_sentence(one));
    const auto from_newer = std::span(finding->operations).last(2);
    chapter.faults = active_faults(record, from_newer);
    return;
  }
  constexpr std::size_t max_steps = 10;
  for (const Operation& operation : chapter.operations) {
    if (chapter.order_edges.empty() && chapter.steps.size() < max_steps && !only_reads(operation)) {
      add_lost_replies(record, operation, chapter.steps);
    }
  }
}

}  // namespace faultrig
