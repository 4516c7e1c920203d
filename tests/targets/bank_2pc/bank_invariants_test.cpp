#include "targets/bank_2pc/invariants.hpp"

#include <gtest/gtest.h>

namespace faultrig::bank_2pc {
namespace {

// A participant that was told to abort may lose that in a crash, and vote yes for a late copy of
// the prepare. One that refused has others rely on it.
TEST(BankDecisions, AnAbortMayBeForgottenAndARefusalMayNot) {
  BankNode node;
  Effects effects;
  node.step(NodeTime(0), Start{"n1", {"n1", "n2", "n3"}, {}, Random(1)}, effects);
  Invariants invariants;

  const TxId told{2, 1}, refused{2, 2};
  for (const Deed::Kind kind :
       {Deed::Kind::presumed_abort, Deed::Kind::aborted, Deed::Kind::voted_yes}) {
    invariants.on_event(node, {kind, told});
  }
  EXPECT_TRUE(invariants.violations().empty());

  invariants.on_event(node, {Deed::Kind::refused, refused});
  invariants.on_event(node, {Deed::Kind::voted_yes, refused});
  ASSERT_EQ(invariants.violations().size(), 1u);
  EXPECT_EQ(invariants.violations().front().property, "one-outcome");
}

}  // namespace
}  // namespace faultrig::bank_2pc
