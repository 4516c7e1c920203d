// Checks the subhistory of one object, for a model that is chosen at run time by its name.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/evidence.hpp"
#include "checkers/linearizability/register/regular.hpp"
#include "checkers/linearizability/search_result.hpp"
#include "checkers/linearizability/subhistory.hpp"

namespace faultrig {

// The result of checking one object, that is, one key.
struct ObjectResult {
  bool is_decided = false;
  std::string mismatch;  // why the model cannot check this object; empty when it can
  // A message about responses that the model could check only in part; empty if there are none. A
  // violation still stands, but a linearization then does not prove the whole history valid.
  std::string complaint;
  std::string procedure;  // the name of the algorithm that was used
  SearchResult search;
  // The indices of the intervals that show the violation; empty if the algorithm names none.
  std::vector<std::uint32_t> contradiction;
  std::size_t certain = 0;  // operations known to have happened
  std::uint64_t steps = 0;  // over all attempts
};

// Summarizes which algorithms decided how many keys: "model register, 12 keys: zones of distinct
// values (9), frontier search, beam of 16 (3)".
std::string procedures_of(std::string_view model, std::span<const ObjectResult> results);

// The result of checking whether a register is regular or safe.
struct ReadsResult {
  std::string refusal;                // why this cannot be checked; empty when it can
  const Operation* broken = nullptr;  // the first read that violates the guarantee, or null
};

// Checks objects against one model.
class ObjectJudge {
 public:
  virtual ~ObjectJudge() = default;
  // Checks whether the object is linearizable, and updates `result`. The steps are added to those
  // of earlier attempts with smaller limits. Thread-safe.
  virtual void judge(const Subhistory& subhistory, const SearchLimits& limits,
                     ObjectResult& result) const = 0;
  // Returns the minimal core and the longest prefix of an object that is not linearizable.
  virtual NotLinearizable explain(const Subhistory& subhistory, const ObjectResult& result,
                                  const SearchLimits& limits) const = 0;
  // Returns a verified linearization of a linearizable object. Returns nullopt if the deciding
  // algorithm gave no order and none is found within the limits. Throws std::logic_error if the
  // verification fails.
  virtual std::optional<std::vector<Operation>> linearization(const Subhistory& subhistory,
                                                              const ObjectResult& result,
                                                              const SearchLimits& limits) const = 0;
  // Checks all objects together for sequential consistency.
  virtual ObjectResult judge_in_program_order(std::span<const Subhistory> subhistories,
                                              const SearchLimits& limits) const = 0;
  // Checks whether a register is regular or safe.
  virtual ReadsResult judge_reads(const Subhistory& subhistory, ReadPromise promise) const = 0;
};

// The factory for models in scripts (`is_script_name`). Programs with an interpreter set it before
// any check, and it is null in others. Throws ModelMismatch if the script cannot run.
inline std::unique_ptr<ObjectJudge> (*make_scripted_judge)(const std::string& name,
                                                           Value initial) = nullptr;

// Returns the checker for a model of model_catalog(), or for a script. Throws std::invalid_argument
// for an unknown name.
std::unique_ptr<ObjectJudge> make_object_judge(std::string_view model, Value initial);

}  // namespace faultrig
