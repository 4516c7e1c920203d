#include "checkers/revisions/revisioned_kv.hpp"

#include <utility>

#include "checkers/revisions/revision_order.hpp"
#include "checkers/revisions/revision_replay.hpp"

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
