#include "nemesis/injector.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "nemesis/crash_points.hpp"
#include "nemesis/links.hpp"
#include "nemesis/node_faults.hpp"
#include "nemesis/operator_actions.hpp"
#include "nemesis/processes.hpp"

namespace faultrig {
namespace {

constexpr int most_draws = 32;

std::string words_for(const Refusals& refused) {
  std::string text = refused.front().what();
  if (refused.size() > 1) text += fmt::format(" (and {} more refusals)", refused.size() - 1);
  return text;
}

std::unique_ptr<Subject> make_subject(FaultSubject subject, Cluster& cluster, Aim& aim,
                                      Presence& presence) {
  switch (subject) {
    case FaultSubject::links:
      return std::make_unique<StruckLinks>(cluster, aim);
    case FaultSubject::clocks:
      return std::make_unique<StruckClocks>(cluster, aim);
    case FaultSubject::disks:
      return std::make_unique<StruckDisks>(cluster, aim, presence);
    case FaultSubject::threads:
      return std::make_unique<ThreadStalls>(cluster, aim);
    case FaultSubject::crash_points:
      return std::make_unique<CrashPoints>(cluster, aim, presence);
    case FaultSubject::processes:
      return std::make_unique<StruckProcesses>(cluster, aim, presence);
    case FaultSubject::actions:
      return std::make_unique<OperatorActions>(cluster, aim, presence);
    case FaultSubject::members:
      return std::make_unique<StruckMembers>(cluster, aim, presence);
  }
  throw std::logic_error("make_subject: no such subject");
}

}  // namespace

std::string count_words(std::uint64_t count, std::string_view noun, std::string_view plural) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : plural);
}

ClusterInjector::ClusterInjector(Cluster& cluster, const Roles& roles, Random random,
                                 RecordSink sink, const NodeName& newcomer,
                                 std::set<NodeName> spared)
    : cluster_(cluster), aim_(cluster, roles, random, std::move(spared)), sink_(std::move(sink)) {
  for (const FaultSubject subject : fault_subjects) {
    struck_[subject] = make_subject(subject, cluster, aim_, presence_);
  }
  members_ = static_cast<StruckMembers*>(struck_.at(FaultSubject::members).get());
  if (!newcomer.empty()) members_->expect(newcomer);
}

Subject& ClusterInjector::subject_of(FaultSubject subject) { return *struck_.at(subject); }

std::vector<Subject*> ClusterInjector::subjects() {
  std::vector<Subject*> all;
  for (const auto& entry : struck_) all.push_back(entry.second.get());
  return all;
}

ClusterInjector::Strikable ClusterInjector::find(const std::string& kind) {
  if (const FaultDescription* fault = find_fault(kind)) return {fault, &subject_of(fault->subject)};
  return {};
}

Completion ClusterInjector::apply(const Invocation& operation, Time now) {
  if (operation.f == begin_faults) {
    begun_ = now;
    members_->begin();
    return {Outcome::ok, "faults may begin", std::nullopt};
  }
  const FaultOrder order = fault_order_from(operation.value);
  if (operation.f.starts_with("start-")) return start(order, now);
  if (operation.f.starts_with("step-")) return step(order);
  if (operation.f.starts_with("stop-")) return stop(order, now);
  return {Outcome::fail, Value(), "unknown fault operation " + operation.f};
}

Completion ClusterInjector::start(const FaultOrder& order, Time now) {
  const Strikable what = find(order.kind);
  if (what.fault == nullptr) return {Outcome::fail, Value(), "unknown fault " + order.kind};
  if (in_slot(order.slot) != active_.end()) {
    return {Outcome::fail, Value(), fmt::format("a fault is active in {}", order.slot)};
  }
  FaultRecord& record = records_.emplace_back();
  record.id = static_cast<int>(records_.size());
  record.family = to_string(what.fault->family);
  record.kind = order.kind;
  record.started = now;
  aim(what, order, record);
  if (!order.cause.empty()) record.detail += "; " + order.cause;
  active_.push_back({order.slot, records_.size() - 1, what});

  Refusals refused;
  attempt(refused, [&] { what.subject->strike(record, now); });
  if (!refused.empty()) {
    const std::string text = words_for(refused);
    record.evidence.push_back({"", "could not be injected: " + text});
    finish(active_.end() - 1, now, refused);
    return {Outcome::info, Value(), text};
  }
  attempt(refused, [&] { sink_(record); });
  if (!refused.empty()) return {Outcome::info, Value(), words_for(refused)};
  return {Outcome::ok, record.detail, std::nullopt};
}

// Where chance does not find a majority soon, one node is enough; where nothing does, the last draw
// stands.
void ClusterInjector::aim(const Strikable& what, const FaultOrder& order, FaultRecord& record) {
  FaultOrder wanted = order;
  const Damage others = order.keeps_majority ? damage_in_force() : Damage();
  for (int tries = 1;; ++tries) {
    FaultOrder exact = what.subject->aim(*what.fault, wanted, record);
    if (!order.keeps_majority || tries == most_draws || leaves_majority(what, record, others)) {
      rename_if_leader_missed(order, exact, record);
      write_down(exact, record);
      break;
    }
    if (tries == most_draws / 2) wanted.targets = {"random"};
  }
  if (wanted != order && what.fault->seeks_leader) {
    record.detail += "; any node, so that a majority remains";
  }
}

void ClusterInjector::rename_if_leader_missed(const FaultOrder& order, FaultOrder& exact,
                                              FaultRecord& record) {
  const bool is_aimed = order.targets.empty() || order.targets == Names{"leader"} ||
                        order.targets.front().starts_with("leader of ");
  if (!is_leader_kind(record.kind) || !is_aimed) return;
  const std::optional<std::string> leader = aim_.leadership().leader;
  if (leader && std::ranges::count(record.targets, *leader) > 0) return;
  note_missed_leader(record);
  if (exact.kind == record.asked_kind) exact.kind = record.kind;
  if (exact.note.starts_with(record.asked_kind)) {
    exact.note.replace(0, record.asked_kind.size(), record.kind);
  }
}

std::size_t ClusterInjector::minority() const {
  return cluster_.nodes().size() - majority_of(cluster_.nodes().size());
}

// A fault that takes the majority by itself does not count: it is soon over, and what strikes
// meanwhile is there when it is.
Damage ClusterInjector::damage_in_force() const {
  Damage all{presence_.outside, {}};
  for (const ActiveFault& active : active_) {
    const Damage damage = active.what.subject->damage_of(records_[active.record]);
    if (nodes_lost(damage) <= minority()) all.add(damage);
  }
  return all;
}

bool ClusterInjector::leaves_majority(const Strikable& what, const FaultRecord& record,
                                      const Damage& others) const {
  Damage all = what.subject->damage_of(record);
  all.add(others);
  return nodes_lost(all) <= minority();
}

// The order with everything that was decided: a script step but for its length.
void ClusterInjector::write_down(const FaultOrder& exact, FaultRecord& record) const {
  const Value all = to_value(exact);
  Value::Map fields;
  for (const auto& [name, value] : all.as_map()) {
    if (name != "slot") fields.emplace_back(name, value);
  }
  if (begun_) {
    const auto at = std::chrono::round<std::chrono::milliseconds>(record.started - *begun_);
    fields.emplace_back("at_ms", at.count());
  }
  record.order = Value(std::move(fields));
}

Completion ClusterInjector::step(const FaultOrder& order) {
  const auto fault = in_slot(order.slot);
  if (fault == active_.end() || !fault->what.subject->has_step(records_[fault->record])) {
    return {Outcome::ok, "nothing left to restart", std::nullopt};
  }
  FaultRecord& record = records_[fault->record];
  Refusals refused;
  attempt(refused, [&] { fault->what.subject->step(record); });
  if (refused.empty()) return {Outcome::ok, to_text(record.evidence.back()), std::nullopt};
  record.evidence.push_back({"", "refused: " + words_for(refused)});
  return {Outcome::info, Value(), words_for(refused)};
}

Completion ClusterInjector::stop(const FaultOrder& order, Time now) {
  const auto fault = in_slot(order.slot);
  if (fault == active_.end()) return {Outcome::ok, "no active fault", std::nullopt};
  Refusals refused;
  finish(fault, now, refused);
  if (refused.empty()) return {Outcome::ok, "ended", std::nullopt};
  return {Outcome::info, Value(), words_for(refused)};
}

void ClusterInjector::heal(Time now) {
  Refusals refused;
  while (!active_.empty()) {
    finish(
        std::ranges::min_element(
            active_, {}, [](const ActiveFault& one) { return heal_rank(one.what.fault->family); }),
        now, refused);
  }
  members_->end();
  for (Subject* subject : subjects()) subject->clear(now, refused);
  attempt(refused, [&] { tend(now); });
  attempt(refused, [&] { cluster_.await_started(); });
  if (!refused.empty()) {
    throw EnvironmentError("cannot undo every fault:", words_for(refused), 0,
                           "the run's teardown removes whatever is left");
  }
}

// The faults stay in force, on fewer links and nodes.
void ClusterInjector::heal_within(const std::vector<std::string>& core, Time now) {
  Refusals refused;
  for (Subject* subject : subjects()) subject->spare(core, now, records_, refused);
  for (const std::string& node : core) {
    for (Subject* subject : subjects()) subject->settle(node, now, refused);
  }
  attempt(refused, [&] { cluster_.await_started(); });
  if (!refused.empty()) throw EnvironmentError(refused.front());
}

void ClusterInjector::tend(Time now) {
  members_->set_time(now);
  for (Subject* subject : subjects()) {
    for (const int id : subject->tend(records_)) sink_(records_[static_cast<std::size_t>(id - 1)]);
  }
}

std::string ClusterInjector::unsettled() const { return members_->unsettled(); }

std::vector<CrashSite> ClusterInjector::crash_sites() const {
  return static_cast<const CrashPoints&>(*struck_.at(FaultSubject::crash_points)).sites();
}

void ClusterInjector::finish(Active::iterator fault, Time now, Refusals& refused) {
  FaultRecord& record = records_[fault->record];
  Subject& subject = *fault->what.subject;
  // Counters are read before the rules go; a refused reading must not keep the fault in force.
  const std::size_t before = refused.size();
  attempt(refused, [&] { subject.prove(record, now); });
  active_.erase(fault);
  record.ended = now;
  subject.release(record, now, refused);
  for (std::size_t i = before; i < refused.size(); ++i) {
    record.evidence.push_back({"", fmt::format("refused at the end: {}", refused[i].what())});
  }
  attempt(refused, [&] { sink_(record); });
}

ClusterInjector::Active::iterator ClusterInjector::in_slot(const std::string& slot) {
  return std::ranges::find(active_, slot, &ActiveFault::slot);
}

}  // namespace faultrig
