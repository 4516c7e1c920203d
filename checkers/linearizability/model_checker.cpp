#include "checkers/linearizability/model_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "checkers/linearizability/core.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/explanation.hpp"
#include "checkers/linearizability/program_order.hpp"
#include "checkers/linearizability/verify_order.hpp"

namespace faultrig {
namespace {

class ModelChecker final : public ObjectJudge {
 public:
  explicit ModelChecker(ModelFactory models) : models_(std::move(models)) {}

  void judge(const Subhistory& subhistory, const SearchLimits& limits,
             ObjectResult& result) const override {
    try {
      const std::unique_ptr<AnyModel> model = models_.fresh();
      const auto intervals = intervals_of(*model, subhistory.operations);
      result.certain = static_cast<std::size_t>(std::count_if(
          intervals.begin(), intervals.end(), [](const auto& each) { return each.is_certain(); }));
      Decision decision = decide(*model, intervals, limits);
      result.search = std::move(decision.result);
      result.procedure = std::move(decision.procedure);
      result.contradiction = std::move(decision.contradiction);
      result.steps += result.search.steps;
      result.complaint = model->complaint();
      result.is_decided = is_decision(result.search.end);
      if (!result.is_decided) look_for_the_obvious(*model, intervals, limits, result);
    } catch (const ModelMismatch& mismatch) {
      result.mismatch = mismatch.what();
      result.is_decided = true;
    }
  }

  NotLinearizable explain(const Subhistory& subhistory, const ObjectResult& result,
                          const SearchLimits& limits) const override {
    return explain_contradiction(subhistory, result, models_, limits);
  }

  std::optional<std::vector<Operation>> linearization(const Subhistory& subhistory,
                                                      const ObjectResult& result,
                                                      const SearchLimits& limits) const override {
    const std::unique_ptr<AnyModel> model = models_.fresh();
    const auto intervals = intervals_of(*model, subhistory.operations);
    std::vector<std::uint32_t> order = result.search.order;
    if (order.empty()) {
      SearchResult found = search_order(*model, intervals, limits);
      if (!is_decision(found.end)) return std::nullopt;
      order = std::move(found.order);
    }
    const std::string wrong = linearization_error(order, intervals, *model);
    if (!wrong.empty()) {
      throw std::logic_error(fmt::format("{}: the procedure \"{}\" produced an invalid order: {}",
                                         name_of(subhistory), result.procedure, wrong));
    }
    std::vector<Operation> operations;
    for (const std::uint32_t number : order) operations.push_back(*intervals[number].operation);
    return operations;
  }

  ObjectResult judge_in_program_order(std::span<const Subhistory> subhistories,
                                      const SearchLimits& limits) const override {
    ObjectResult result;
    try {
      std::vector<std::unique_ptr<AnyModel>> models;
      std::vector<std::vector<Interval>> intervals;
      std::vector<ProgramOrderSearch::Object> objects;
      for (const Subhistory& subhistory : subhistories) {
        models.push_back(models_.fresh());
        intervals.push_back(intervals_of(*models.back(), subhistory.operations));
      }
      for (std::size_t i = 0; i < models.size(); ++i) {
        objects.push_back({models[i].get(), std::span<const Interval>(intervals[i])});
      }
      result.search = ProgramOrderSearch(std::move(objects), limits).run();
      for (const auto& model : models) {
        if (result.complaint.empty()) result.complaint = model->complaint();
      }
    } catch (const ModelMismatch& mismatch) {
      result.mismatch = mismatch.what();
    }
    return result;
  }

  ReadsResult judge_reads(const Subhistory& subhistory, ReadPromise promise) const override {
    try {
      const std::unique_ptr<AnyModel> model = models_.fresh();
      const auto intervals = intervals_of(*model, subhistory.operations);
      const auto operations = as_register(*model, intervals);
      if (!operations) return {"regular and safe apply only to registers"};
      const auto broken = broken_read(*operations, model->initial(), promise);
      return {"", broken ? intervals[*broken].operation : nullptr};
    } catch (const ModelMismatch& mismatch) {
      return {mismatch.what()};
    }
  }

 private:
  // Where the budget was too small for a proof: an observer whose value was surely overwritten.
  static void look_for_the_obvious(AnyModel& model, const std::vector<Interval>& intervals,
                                   const SearchLimits& limits, ObjectResult& result) {
    if (limits.stop.stop_requested()) return;
    const SearchLimits little = limits.after(0, std::max<std::uint64_t>(limits.steps / 8, 1000));
    CoreShrinker shrinker(model, intervals, little);
    const auto stuck_at = shrinker.find_obvious_violation();
    result.steps += shrinker.steps();
    if (!stuck_at) return;
    result.is_decided = true;
    result.procedure = "an observer of what was surely overwritten";
    result.search.end = SearchEnd::impossible;
    result.search.stuck_at = *stuck_at;
  }

  ModelFactory models_;
};

}  // namespace

std::unique_ptr<ObjectJudge> make_model_judge(ModelFactory models) {
  return std::make_unique<ModelChecker>(std::move(models));
}

}  // namespace faultrig
