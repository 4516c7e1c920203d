// Counts the parts of a file that no checker gets to see.
//
// Every reader reports here what it drops, unless that cannot matter to a verdict. `faultrig check`
// then never says valid, and names what was skipped.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace faultrig {

class SkippedInput {
 public:
  // How the skipped input could affect the verdict.
  enum class Risk : std::uint8_t {
    hides_anomaly,     // a violation in the rest still stands
    explains_anomaly,  // it may also have caused what looks like a violation, as a write can
  };

  // Counts one skipped item. `what` is a plural noun phrase: "conditions of transactions". `line`
  // is 0 if there is none.
  void add(const std::string& what, std::int64_t line, Risk risk = Risk::hides_anomaly);
  // Adds the counts of `other`. `file` names their source if there are several, and is otherwise
  // empty.
  void merge(const SkippedInput& other, const std::string& file);

  // Returns the reasons why the verdict may not hold for the whole file; empty if it holds.
  std::vector<std::string> doubts(bool found_violation) const;

 private:
  struct Kind {
    std::string what;
    Risk risk;
    std::uint64_t count;
    std::string first;  // "line 7"; may be empty
  };
  // Adds the count to the entry with the same description, keeping the higher risk. Beyond 20
  // descriptions, new ones are counted together as "other parts".
  void add(const Kind& more);

  std::vector<Kind> kinds_;
};

}  // namespace faultrig
