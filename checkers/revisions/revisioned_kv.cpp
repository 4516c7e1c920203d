#include "checkers/revisions/revisioned_kv.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "checkers/invariants/findings.hpp"
#include "checkers/revisions/revision_history.hpp"
#include "checkers/revisions/revision_replay.hpp"

namespace faultrig::revisions {

// Checks the guarantees that the revision numbers alone decide, and returns whether they all hold.
//
//   stale revision, repeated revision  revisions follow real time, and each has one writer
//   wrong compaction                   a compacted or future revision can be neither read nor
//                                      compacted, and any other can
//   watch order                        events are ordered and unique, match the watched keys, keep
//                                      a revision in one response and respect progress
//                                      notifications
//
// Source: etcd's API guarantees. Cost: O(n log n).
bool check_revision_order(const RevisionHistory& history, PropertyFindings& findings);

namespace {

// The highest revision among operations, up to any point of the history.
class HighestRevision {
 public:
  struct Mark {
    std::int64_t at;
    Revision revision;
    const Operation* operation;
  };

  explicit HighestRevision(std::vector<Mark> marks) {
    std::ranges::sort(marks, {}, &Mark::at);
    for (const Mark& mark : marks) {
      if (rising_.empty() || mark.revision > rising_.back().revision) rising_.push_back(mark);
    }
  }
  // nullptr if there is none.
  const Mark* before(std::int64_t event) const {
    const auto after = std::ranges::lower_bound(rising_, event, {}, &Mark::at);
    return after == rising_.begin() ? nullptr : &*std::prev(after);
  }

 private:
  std::vector<Mark> rising_;
};

class RevisionOrder {
 public:
  RevisionOrder(const RevisionHistory& history, PropertyFindings& findings)
      : history_(history), findings_(findings) {}

  bool check() {
    std::vector<HighestRevision::Mark> reached, compacted;
    for (const Compaction& compaction : history_.compactions) {
      if (compaction.result != Compaction::Result::done) continue;
      const Operation* operation = compaction.operation;
      compacted.push_back({operation->completed_at, compaction.revision, operation});
    }
    reached = compacted;
    for (const Request& request : history_.requests) {
      if (request.revision == 0) continue;
      reached.push_back({request.operation->completed_at, request.revision, request.operation});
    }
    const HighestRevision store(std::move(reached)), compaction(std::move(compacted));
    for (const Request& request : history_.requests) {
      if (request.revision != 0) check_request(request, store, compaction);
    }
    check_compactions(store, compaction);
    for (const Watch& watch : history_.watches) check_watch(watch);
    return is_clean_;
  }

 private:
  void report(std::string_view property, std::string text, const Operation& operation,
              const Operation* earlier = nullptr) {
    is_clean_ = false;
    findings_.add(property, std::nullopt, [&] {
      Told told{std::move(text), {operation}};
      if (earlier != nullptr) told.operations.push_back(*earlier);
      return told;
    });
  }

  void check_request(const Request& request, const HighestRevision& store,
                     const HighestRevision& compaction) {
    const Operation& operation = *request.operation;
    const Revision revision = request.revision;
    const auto* reached = store.before(operation.invoked_at);
    const Operation* first = nullptr;
    if (request.is_write) first = writers_.try_emplace(revision, &operation).first->second;
    if (reached != nullptr && revision < reached->revision + request.is_write) {
      report("stale revision",
             fmt::format("a {} {} revision {}, but the store had reached revision {} before it "
                         "began",
                         operation.f, request.is_write ? "created" : "returned", revision,
                         reached->revision),
             operation, reached->operation);
    } else if (request.is_write && first != &operation) {
      report("repeated revision", fmt::format("two writes both created revision {}", revision),
             operation, first);
    } else if (request.is_write && revision == 1) {
      report("stale revision", "a write created revision 1, at which the store is empty",
             operation);
    }
    if (request.read_at > revision) {
      report("wrong result",
             fmt::format("a range read revision {} while the store was at revision {}",
                         request.read_at, revision),
             operation);
    }
    const auto* compacted = compaction.before(operation.invoked_at);
    if (request.read_at > 0 && compacted != nullptr && request.read_at < compacted->revision) {
      report("wrong compaction",
             fmt::format("a range read revision {} after the compaction at revision {}",
                         request.read_at, compacted->revision),
             operation, compacted->operation);
    }
  }

  void check_compactions(const HighestRevision& store, const HighestRevision& done) {
    using Result = Compaction::Result;
    std::vector<HighestRevision::Mark> sent;
    for (const Compaction& one : history_.compactions) {
      if (one.result != Result::done && one.result != Result::unknown) continue;
      sent.push_back({one.operation->invoked_at, one.revision, one.operation});
    }
    const HighestRevision possible(std::move(sent));
    std::set<Revision> accepted;
    for (const auto& [operation, revision, result] : history_.compactions) {
      const auto reaches = [revision = revision](const HighestRevision::Mark* mark) {
        return mark != nullptr && mark->revision >= revision;
      };
      const auto* compacted = done.before(operation->invoked_at);
      const auto* reached = store.before(operation->invoked_at);
      const std::string subject = fmt::format("a compaction at revision {}", revision);
      if (result == Result::done && (reaches(compacted) || !accepted.insert(revision).second)) {
        report("wrong compaction", subject + " succeeded, though it was already compacted",
               *operation, reaches(compacted) ? compacted->operation : nullptr);
      } else if (result == Result::future && reaches(reached)) {
        report("wrong compaction", subject + " was refused as too early, though it existed",
               *operation, reached->operation);
      } else if (result == Result::already_compacted &&
                 !reaches(possible.before(operation->completed_at))) {
        report("wrong compaction", subject + " was refused as compacted, though it was not",
               *operation);
      }
    }
  }

  // Only the first violation of each watch is reported.
  void check_watch(const Watch& watch) {
    const auto violation = [&](std::string_view property, Revision near, const std::string& text) {
      report(property, "a watch " + text, watch_around(watch, near));
    };
    Revision latest = 0, promised = 0;
    std::set<KeyId> keys;  // of the latest revision
    auto progress = watch.progress.begin();
    for (std::size_t i = 0;; ++i) {
      for (; progress != watch.progress.end() && progress->events_before == i; ++progress) {
        if (const Revision reached = std::max(latest, promised); progress->revision < reached) {
          return violation("wrong watch progress", reached + 1,
                           fmt::format("reported progress to revision {} after revision {}",
                                       progress->revision, reached));
        }
        promised = progress->revision;
      }
      if (i == watch.events.size()) return;
      const WatchEvent& event = watch.events[i];
      const auto wrong = [&](std::string_view property, const std::string& how) {
        violation(property, std::max(latest, event.revision),
                  fmt::format("delivered {} at revision {} {}", key_name(history_, event.key),
                              event.revision, how));
      };
      if (event.revision != latest) keys.clear();
      if (!watch.keys.contains(event.key)) return wrong("wrong watch event", "without watching it");
      if (event.revision < latest) {
        return wrong("watch out of order", fmt::format("after revision {}", latest));
      }
      if (!keys.insert(event.key).second) return wrong("duplicate watch event", "twice");
      if (event.revision <= promised) {
        return wrong("wrong watch progress",
                     fmt::format("after it had reported progress to revision {}", promised));
      }
      if (event.revision < watch.first) {
        return wrong("wrong watch event",
                     fmt::format("though it began at revision {}", watch.first));
      }
      if (event.revision == latest && event.response != watch.events[i - 1].response) {
        return wrong("split watch revision",
                     "in a different response from the rest of that revision");
      }
      latest = event.revision;
    }
  }

  const RevisionHistory& history_;
  PropertyFindings& findings_;
  std::unordered_map<Revision, const Operation*> writers_;
  bool is_clean_ = true;
};

}  // namespace

bool check_revision_order(const RevisionHistory& history, PropertyFindings& findings) {
  return RevisionOrder(history, findings).check();
}

}  // namespace faultrig::revisions

namespace faultrig {
namespace {

class RevisionedKvChecker final : public Checker {
 public:
  std::string name() const override { return "revisioned-kv"; }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    PropertyFindings findings;
    revisions::RevisionHistory compiled;
    try {
      compiled = revisions::compile_revisions(history);
      if (revisions::check_revision_order(compiled, findings)) {
        revisions::check_by_replay(compiled, budget, findings);
      }
    } catch (const ModelMismatch& mismatch) {
      findings.leave_open(mismatch.what());
    }
    std::size_t events = 0;
    for (const revisions::Watch& watch : compiled.watches) events += watch.events.size();
    constexpr std::size_t min_watches = 10;  // a few may miss every change by chance
    if (events == 0 && compiled.watches.size() >= min_watches) {
      findings.leave_open(
          fmt::format("none of {} watches returned anything in `events`", compiled.watches.size()));
    }
    return std::move(findings).verdict(
        name(), "revision by revision, " + count_of(events, "watch event"),
        {{"requests", std::to_string(compiled.requests.size())},
         {"watches", std::to_string(compiled.watches.size())},
         {"watch events", std::to_string(events)},
         {"compactions", std::to_string(compiled.compactions.size())}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_revisioned_kv_checker() {
  return std::make_unique<RevisionedKvChecker>();
}

}  // namespace faultrig
