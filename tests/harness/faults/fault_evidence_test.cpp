#include "harness/faults/fault_injector.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

// Stored runs have nothing but the text.
TEST(FaultEvidence, has_its_target_back_from_the_text) {
  const std::vector<std::string> struck = {"n1", "n2"};
  for (const FaultEvidence& seen : std::vector<FaultEvidence>{
           {"n1", "1 process ended, started again"},
           {"n1 -> n3", "35"},
           {"", "70 packets dropped on 4 of 4 links"},
           {"", "refused at the end: cannot kill node n2: Operation not permitted"},
           {"", "n3: is none of those that were struck"}}) {
    EXPECT_EQ(fault_evidence_from(to_text(seen), struck), seen) << to_text(seen);
  }
}

}  // namespace
}  // namespace faultrig
