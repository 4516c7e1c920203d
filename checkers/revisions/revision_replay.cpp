#include "checkers/revisions/revision_replay.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <unordered_map>
#include <utility>

#include "checkers/revisions/revision_store.hpp"

namespace faultrig::revisions {
namespace {

// The events of one revision on one watch.
struct Delivery {
  const Watch* watch;
  std::span<const WatchEvent> events;
};

// Everything that the history says about one revision.
struct RevisionFacts {
  const Request* writer = nullptr;
  std::vector<const Request*> readers;
  std::vector<const Request*> revocations;  // readers that may also have created the revision
  std::vector<Delivery> deliveries;
  // Keys that were read with this modification revision; kept only if there is no writer.
  std::vector<std::pair<KeyValue, const Operation*>> sightings;
};

// The watches on one range of keys: their first and last revisions, each sorted.
struct WatchSpans {
  KeyRange keys;
  std::vector<Revision> firsts, lasts;

  std::ptrdiff_t covering(Revision revision) const {
    return (std::ranges::upper_bound(firsts, revision) - firsts.begin()) -
           (std::ranges::lower_bound(lasts, revision) - lasts.begin());
  }
};

// What the searches share.
class ReplayIndex {
 public:
  explicit ReplayIndex(const RevisionHistory& compiled)
      : history(compiled),
        is_value_seen(compiled.values.size()),
        only_revision(compiled.values.size()),
        spans_of_key(compiled.keys.size()),
        puts_(compiled.values.size()) {
    for (const Request& request : history.requests) add_request(request);
    for (const Request& request : history.requests) add_sightings(request);
    for (const Watch& watch : history.watches) add_watch(watch);
    for (const Compaction& compaction : history.compactions) {
      if (compaction.result != Compaction::Result::done) continue;
      witnesses_.emplace_back(compaction.revision, compaction.operation);
      last = std::max(last, compaction.revision);
    }
    for (auto& [keys, spans] : spans_) {
      std::ranges::sort(spans.firsts);
      std::ranges::sort(spans.lasts);
      for (KeyId key = keys.begin; key < keys.end; ++key) spans_of_key[key].push_back(&spans);
    }
    std::ranges::stable_sort(witnesses_, {}, &Witness::first);
    for (std::size_t i = witnesses_.size(); i-- > 1;) {
      const Operation*& earlier = witnesses_[i - 1].second;
      if (witnesses_[i].second->completed_at < earlier->completed_at) {
        earlier = witnesses_[i].second;
      }
    }
    group_unknown_requests();
    find_start();
  }

  const RevisionFacts& at(Revision revision) const {
    static const RevisionFacts none;
    const auto found = facts_.find(revision);
    return found == facts_.end() ? none : found->second;
  }
  // The first response to prove that the revision exists; nullptr if only watches do.
  const Operation* witness(Revision revision) const {
    const auto found = std::ranges::lower_bound(witnesses_, revision, {}, &Witness::first);
    return found == witnesses_.end() ? nullptr : found->second;
  }
  // The request that created the revision was invoked before this event.
  std::int64_t deadline(Revision revision) const {
    const Operation* first = witness(revision);
    return first == nullptr ? Operation::never : first->completed_at;
  }

  const RevisionHistory& history;
  Revision start = 1, last = 1;  // the store is empty at `start`
  std::vector<bool> is_value_seen;
  std::vector<Revision> only_revision;  // at which a value can have been written; 0: any
  std::vector<std::vector<const WatchSpans*>> spans_of_key;
  // Requests with an unknown outcome. Groups and members are in order of invocation.
  std::vector<std::vector<const Request*>> groups;
  std::uint64_t size = 0;

 private:
  using Witness = std::pair<Revision, const Operation*>;

  void add_request(const Request& request) {
    ++size;
    for (const auto* branch : {&request.on_success, &request.on_failure}) {
      for (const Step& step : *branch) {
        if (step.kind == Step::Kind::put) ++puts_[step.value];
      }
    }
    if (request.revision == 0) return;
    witnesses_.emplace_back(request.revision, request.operation);
    last = std::max(last, request.revision);
    RevisionFacts& facts = facts_[request.read_at > 0 ? request.read_at : request.revision];
    if (request.is_write) {
      facts.writer = &request;
      return;
    }
    facts.readers.push_back(&request);
    if (request.revoked_lease != 0) facts.revocations.push_back(&request);
  }

  void see(const std::optional<ValueId>& value, Revision revision) {
    ++size;
    if (!value) return;
    is_value_seen[*value] = true;
    if (puts_[*value] == 1) only_revision[*value] = revision;
  }

  void add_sightings(const Request& request) {
    for (const Step& step : request.succeeded ? request.on_success : request.on_failure) {
      for (const KeyValue& seen : step.found) {
        see(seen.value, seen.revision);
        // A transaction may overwrite what it saw of its own writes.
        if (request.is_write && seen.revision == request.revision) continue;
        RevisionFacts& facts = facts_[seen.revision];
        const auto is_same = [&](const auto& known) { return known.first.key == seen.key; };
        if (facts.writer == nullptr && std::ranges::none_of(facts.sightings, is_same)) {
          facts.sightings.emplace_back(seen, request.operation);
        }
      }
    }
  }

  void add_watch(const Watch& watch) {
    last = std::max(last, watch.last);
    if (watch.last < watch.first || watch.first == 0) return;
    WatchSpans& spans = spans_[watch.keys];
    spans.keys = watch.keys;
    spans.firsts.push_back(watch.first);
    spans.lasts.push_back(watch.last);
    const std::span<const WatchEvent> events = watch.events;
    for (std::size_t begin = 0, end = 0; begin < events.size(); begin = end) {
      for (; end < events.size() && events[end].revision == events[begin].revision; ++end) {
        see(events[end].value, events[end].revision);
        if (const auto& previous = events[end].previous) see(previous->value, previous->revision);
      }
      facts_[events[begin].revision].deliveries.push_back(
          {&watch, events.subspan(begin, end - begin)});
    }
  }

  void group_unknown_requests() {
    std::map<std::vector<std::int64_t>, std::size_t> known;
    for (const Request& request : history.requests) {
      if (request.revision != 0) continue;
      std::vector<std::int64_t> shape = {request.revoked_lease};
      for (const Condition& condition : request.conditions) {
        shape.insert(shape.end(), {condition.key, condition.is_on_version, condition.expected});
      }
      for (const auto* branch : {&request.on_success, &request.on_failure}) {
        shape.push_back(-1);
        for (const Step& step : *branch) {
          if (step.kind == Step::Kind::range) continue;
          const bool is_seen = step.kind == Step::Kind::put && is_value_seen[step.value];
          shape.insert(shape.end(), {step.keys.begin, static_cast<std::int64_t>(step.kind),
                                     is_seen ? std::int64_t{step.value} : -1, step.lease});
        }
      }
      const auto [group, is_new] = known.try_emplace(std::move(shape), groups.size());
      if (is_new) groups.emplace_back();
      groups[group->second].push_back(&request);
    }
  }

  // A new store is at revision 1. If too few requests were sent to get from there to the first
  // response, the store was in use before the history began.
  void find_start() {
    Revision first = last;
    for (const Request& request : history.requests) {
      if (request.revision != 0) first = std::min(first, request.revision - request.is_write);
    }
    const std::int64_t sent_by = deadline(first);
    const auto early = std::ranges::count_if(history.requests, [&](const Request& request) {
      const bool may_write = request.revision == 0 || request.revoked_lease != 0;
      return may_write && request.operation->invoked_at < sent_by;
    });
    if (first - 1 <= early) return;
    start = first;
    RevisionFacts merged;
    for (const Request& request : history.requests) {
      const Revision seen = request.read_at > 0 ? request.read_at : request.revision;
      if (seen > 0 && seen <= start) merged.readers.push_back(&request);
    }
    for (const Watch& watch : history.watches) {
      if (watch.events.empty() || watch.events.front().revision > start) continue;
      merged.deliveries.push_back({&watch, std::span(watch.events).first(1)});
    }
    facts_[start] = std::move(merged);
  }

  std::unordered_map<Revision, RevisionFacts> facts_;
  std::vector<std::uint32_t> puts_;  // by value
  std::map<KeyRange, WatchSpans> spans_;
  std::vector<Witness> witnesses_;
};

class ReplaySearch {
 public:
  enum class End { consistent, refuted, out_of_budget };

  ReplaySearch(const ReplayIndex& index, bool may_reuse, const CheckBudget& budget)
      : index_(index),
        may_reuse_(may_reuse),
        budget_(budget),
        store_(index.history, index.is_value_seen),
        used_(index.groups.size()) {}

  End run() {
    Revision revision = index_.start;
    bool is_alive = check_observers(revision, nullptr);
    while (true) {
      for (; is_alive && revision < index_.last; ++revision) {
        const Request* writer = index_.at(revision + 1).writer;
        if (writer == nullptr) break;
        is_alive = create(revision + 1, *writer);
      }
      if (is_alive && revision >= index_.last) return End::consistent;
      if (is_alive) open_choice(revision + 1);
      if (choices_.empty()) return End::refuted;
      constexpr std::size_t bytes_per_state = 128;
      if (steps_ > budget_.steps || visited_.size() * bytes_per_state > budget_.bytes) {
        return End::out_of_budget;
      }
      revision = choices_.back().revision;
      is_alive = try_next(choices_.back());
    }
  }

  // The failure of the attempt that got furthest.
  std::string_view property;
  Told failure;

 private:
  // Within one revision, a later stage means that an attempt got further.
  enum class Stage { no_writer, writer, events, readers, omissions };

  struct Choice {
    Revision revision;
    std::size_t mark;
    std::size_t groups, left;  // candidates are the first `groups` groups, then the revocations
    std::optional<std::size_t> taken;
  };

  template <typename Explain>
  bool fail(Revision revision, Stage stage, std::string_view name, Explain explain) {
    if (std::pair(revision, stage) <= furthest_) return false;
    furthest_ = {revision, stage};
    property = name;
    failure = explain();
    if (has_guessed_ && stage != Stage::no_writer) {
      failure.words += "; no choice among the requests with unknown outcomes gets further";
    }
    return false;
  }

  static std::vector<Operation> copies(std::initializer_list<const Operation*> operations) {
    std::vector<Operation> all;
    for (const Operation* operation : operations) {
      if (operation != nullptr) all.push_back(*operation);
    }
    return all;
  }

  Told explain_gap(Revision revision) const {
    const RevisionFacts& facts = index_.at(revision);
    Told told{fmt::format("no request can have created revision {}", revision), {}};
    if (!facts.sightings.empty()) {
      const auto& [seen, reader] = facts.sightings.front();
      told.words += fmt::format(", yet a read returned {} for {}", store_.describe(seen),
                                key_name(index_.history, seen.key));
      told.operations = copies({reader});
    } else if (const Operation* witness = index_.witness(revision)) {
      told.words += ", yet a response shows that the store had reached it";
      told.operations = copies({witness});
    } else {
      const Watch& watch = *std::ranges::max_element(index_.history.watches, {}, &Watch::last);
      told.words += fmt::format(", yet a watch reached revision {}", watch.last);
      told.operations = {watch_around(watch, revision)};
    }
    return told;
  }

  void open_choice(Revision revision) {
    Fingerprint state = store_.fingerprint();
    state.toggle({-1, revision});
    state.low ^= usage_.low;
    state.high ^= usage_.high;
    if (!visited_.insert(state).second) return;
    fail(revision, Stage::no_writer, "unexplained revision", [&] { return explain_gap(revision); });
    const std::int64_t deadline = index_.deadline(revision);
    const auto late = std::ranges::partition_point(index_.groups, [&](const auto& group) {
      return group.front()->operation->invoked_at < deadline;
    });
    const auto groups = static_cast<std::size_t>(late - index_.groups.begin());
    choices_.push_back(
        {revision, store_.mark(), groups, groups + index_.at(revision).revocations.size(), {}});
    has_guessed_ = true;
  }

  // The latest requests come first: they are the likeliest.
  bool try_next(Choice& choice) {
    steps_ += 10;
    store_.undo_to(choice.mark);
    if (const auto group = std::exchange(choice.taken, std::nullopt)) {
      usage_.toggle({-2, static_cast<std::int64_t>(*group), --used_[*group]});
    }
    if (choice.left == 0) {
      choices_.pop_back();
      return false;
    }
    const std::size_t candidate = --choice.left;
    const Request* request = nullptr;
    if (candidate >= choice.groups) {
      request = index_.at(choice.revision).revocations[candidate - choice.groups];
    } else {
      const auto& group = index_.groups[candidate];
      if (used_[candidate] == group.size()) return false;
      request = group[used_[candidate]];
      if (!may_reuse_) {
        usage_.toggle({-2, static_cast<std::int64_t>(candidate), used_[candidate]++});
        choice.taken = candidate;
      }
    }
    return request->operation->invoked_at < index_.deadline(choice.revision) &&
           create(choice.revision, *request);
  }

  bool fits_what_was_seen(Revision revision) const {
    const auto is_misplaced = [&](const KeyChange& change) {
      const Revision only = change.after ? index_.only_revision[change.after->value] : 0;
      return only != 0 && only != revision;
    };
    const auto is_explained = [&](const auto& sighting) {
      const StoredValue* stored = store_.find(sighting.first.key);
      return stored != nullptr && RevisionStore::matches(sighting.first, *stored);
    };
    return !changes_.empty() && std::ranges::none_of(changes_, is_misplaced) &&
           std::ranges::all_of(index_.at(revision).sightings, is_explained);
  }

  bool create(Revision revision, const Request& request) {
    steps_ += 10;
    changes_.clear();
    const auto mismatch = store_.run(request, revision, changes_);
    if (!request.is_write && (mismatch || !fits_what_was_seen(revision))) return false;
    if (!mismatch) return check_observers(revision, request.operation);
    return fail(revision, Stage::writer, "wrong result", [&] {
      return Told(fmt::format("the {} that created revision {} {}", request.operation->f, revision,
                              mismatch->text),
                  copies({request.operation, mismatch->writer}));
    });
  }

  bool check_observers(Revision revision, const Operation* writer) {
    const RevisionFacts& facts = index_.at(revision);
    for (const Delivery& delivery : facts.deliveries) {
      if (!check_delivery(revision, delivery, writer)) return false;
    }
    for (const Request* reader : facts.readers) {
      if (!check_reader(revision, *reader, writer)) return false;
    }
    for (const KeyChange& change : changes_) {
      for (const WatchSpans* spans : index_.spans_of_key[change.key]) {
        steps_ += 1 + facts.deliveries.size();
        const auto delivered = std::ranges::count_if(
            facts.deliveries, [&](const Delivery& one) { return one.watch->keys == spans->keys; });
        if (delivered >= spans->covering(revision)) continue;
        return fail(revision, Stage::omissions, "missing watch event", [&] {
          return explain_omission(revision, silent_watch(revision, spans->keys), change, writer);
        });
      }
    }
    return true;
  }

  bool check_reader(Revision revision, const Request& reader, const Operation* writer) {
    steps_ += 10;
    std::vector<KeyChange> changes;
    auto mismatch = store_.run(reader, revision, changes);
    if (!mismatch && !changes.empty()) {
      mismatch = {fmt::format("did not delete {}, which was attached to its lease",
                              key_name(index_.history, changes.front().key)),
                  changes.front().before->writer};
    }
    if (!mismatch) return true;
    return fail(revision, Stage::readers, "wrong result", [&] {
      const Operation* cause = mismatch->writer != nullptr ? mismatch->writer : writer;
      return Told(
          fmt::format("a {} at revision {} {}", reader.operation->f, revision, mismatch->text),
          copies({reader.operation, cause}));
    });
  }

  const Watch& silent_watch(Revision revision, const KeyRange& keys) const {
    return *std::ranges::find_if(index_.history.watches, [&](const Watch& watch) {
      return watch.keys == keys && watch.first <= revision && revision <= watch.last &&
             !std::ranges::binary_search(watch.events, revision, {}, &WatchEvent::revision);
    });
  }

  static Told with_watch(std::string text, const Watch& watch, Revision revision,
                         const Operation* writer) {
    Told told{std::move(text), copies({writer})};
    told.operations.push_back(watch_around(watch, revision));
    return told;
  }

  Told explain_omission(Revision revision, const Watch& watch, const KeyChange& change,
                        const Operation* writer) const {
    return with_watch(fmt::format("a watch from revision {} reached revision {} without the {} of "
                                  "{} at revision {}",
                                  watch.first, watch.last, change.after ? "put" : "deletion",
                                  key_name(index_.history, change.key), revision),
                      watch, revision, writer);
  }

  // Empty if the event describes the change.
  std::string difference(const WatchEvent& event, const KeyChange& change) const {
    const StoredValue* before = change.before ? &*change.before : nullptr;
    const StoredValue* after = change.after ? &*change.after : nullptr;
    if (event.value != (after == nullptr ? std::nullopt : std::optional(after->value))) {
      return fmt::format(
          "as {}, but the key then held {}",
          event.value ? index_.history.values.value_of(*event.value).to_string() : "deleted",
          store_.describe(after));
    }
    if (after != nullptr && event.is_create && *event.is_create != (before == nullptr)) {
      return fmt::format("as {}, but before it the key held {}",
                         *event.is_create ? "created" : "updated", store_.describe(before));
    }
    if (event.previous &&
        (before == nullptr || !RevisionStore::matches(*event.previous, *before))) {
      return fmt::format("with the previous value {}, but before it the key held {}",
                         store_.describe(*event.previous), store_.describe(before));
    }
    return "";
  }

  bool check_delivery(Revision revision, const Delivery& delivery, const Operation* writer) {
    const Watch& watch = *delivery.watch;
    steps_ += delivery.events.size() * (1 + changes_.size());
    for (const WatchEvent& event : delivery.events) {
      const auto change = std::ranges::find(changes_, event.key, &KeyChange::key);
      const std::string wrong = change == changes_.end()
                                    ? "as changed, but that revision did not change it"
                                    : difference(event, *change);
      if (wrong.empty()) continue;
      return fail(revision, Stage::events, "wrong watch event", [&] {
        return with_watch(fmt::format("a watch reported {} at revision {} {}",
                                      key_name(index_.history, event.key), event.revision, wrong),
                          watch, revision, writer);
      });
    }
    for (const KeyChange& change : changes_) {
      if (!watch.keys.contains(change.key) ||
          std::ranges::count(delivery.events, change.key, &WatchEvent::key) > 0) {
        continue;
      }
      return fail(revision, Stage::events, "missing watch event",
                  [&] { return explain_omission(revision, watch, change, writer); });
    }
    return true;
  }

  const ReplayIndex& index_;
  bool may_reuse_;
  CheckBudget budget_;
  RevisionStore store_;
  std::vector<KeyChange> changes_;   // of the latest revision
  std::vector<std::uint32_t> used_;  // members of each group
  Fingerprint usage_;
  std::vector<Choice> choices_;
  std::set<Fingerprint> visited_;
  std::uint64_t steps_ = 0;
  std::pair<Revision, Stage> furthest_{0, Stage::no_writer};
  bool has_guessed_ = false;
};

}  // namespace

void check_by_replay(const RevisionHistory& history, const CheckBudget& budget,
                     PropertyFindings& findings) {
  using End = ReplaySearch::End;
  const ReplayIndex index(history);
  const std::uint64_t share = budget.steps / 3;
  const std::uint64_t quick = std::min(share, 1'000'000 + 200 * index.size);
  for (const auto& [may_reuse, steps] : {std::pair(false, quick), {true, share}, {false, share}}) {
    ReplaySearch search(index, may_reuse, {steps, budget.bytes});
    const End end = search.run();
    if (end == End::consistent && !may_reuse) return;
    if (end != End::refuted) continue;
    if (index.start == 1) {
      return findings.add(search.property, std::nullopt, [&] { return search.failure; });
    }
    return findings.leave_open(fmt::format(
        "the store was already at revision {} when the history began, so writes of other clients "
        "may explain this: {}",
        index.start, search.failure.words));
  }
  findings.leave_open(
      "the search for the requests with unknown outcomes that took effect exceeded --check-limit");
}

}  // namespace faultrig::revisions
