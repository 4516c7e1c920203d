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

struct ObjectResult {
  bool is_decided = false;
  std::string mismatch;  // why the model cannot check this object; empty when it can
  // What is wrong with answers that the model could read only in part; empty when nothing is. A
  // contradiction stands all the same, an order proves less than all.
  std::string complaint;
  std::string procedure;
  SearchResult search;
  // Where the procedure knows it: operations (numbers of intervals) that show the contradiction.
  std::vector<std::uint32_t> contradiction;
  std::size_t certain = 0;  // operations known to have happened
  std::uint64_t steps = 0;  // over all attempts
};

// "model register, 12 keys: zones of distinct values (9), frontier search, beam of 16 (3)"
std::string procedures_of(std::string_view model, std::span<const ObjectResult> results);

struct ReadsResult {
  std::string refusal;                // why this cannot be checked; empty when it can
  const Operation* broken = nullptr;  // the first read that breaks the promise
};

class ObjectJudge {
 public:
  virtual ~ObjectJudge() = default;
  // Adds to what earlier attempts with smaller limits have spent. Safe to call from many threads.
  virtual void judge(const Subhistory& subhistory, const SearchLimits& limits,
                     ObjectResult& result) const = 0;
  // Explains an object that is not linearizable: the minimal core, and how far an order gets.
  virtual NotLinearizable explain(const Subhistory& subhistory, const ObjectResult& result,
                                  const SearchLimits& limits) const = 0;
  // The operations of a linearizable object, in an order that has been verified. Nothing when what
  // decided knows no order and the limits allow no search for one. Throws std::logic_error when the
  // verifier refuses it.
  virtual std::optional<std::vector<Operation>> linearization(const Subhistory& subhistory,
                                                              const ObjectResult& result,
                                                              const SearchLimits& limits) const = 0;
  // All objects together, in an order that need only keep each process's own.
  virtual ObjectResult judge_in_program_order(std::span<const Subhistory> subhistories,
                                              const SearchLimits& limits) const = 0;
  // For models that are registers.
  virtual ReadsResult judge_reads(const Subhistory& subhistory, ReadPromise promise) const = 0;
};

// Makes checkers of models whose names are those of scripts (is_script_name); set by programs that
// have an interpreter, before anything is checked. Throws ModelMismatch for a script that cannot
// run.
inline std::unique_ptr<ObjectJudge> (*make_scripted_judge)(const std::string& name,
                                                           Value initial) = nullptr;

// A name of model_catalog(), or of a script. Throws std::invalid_argument for an unknown one.
std::unique_ptr<ObjectJudge> make_object_judge(std::string_view model, Value initial);

}  // namespace faultrig
