#include <gtest/gtest.h>

#include "experiment/evidence.hpp"
#include "experiment/progress_watch.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

Validity validity_with(const std::string& warning) {
  RunRecord record;
  record.plan.target = "./target.toml";
  record.ready = Time{};
  record.main_ended = std::chrono::seconds(1);
  record.warnings = {warning};
  Judgement judgement;
  judgement.validity = Validity::valid;
  check_evidence(History(), RegisterCodec(), record, judgement);
  return judgement.validity;
}

Validity validity_with_unchecked_progress(const std::string& reason) {
  return validity_with(progress_unchecked + reason);
}

TEST(BusyHost, leaves_a_run_with_a_long_outage_unknown) {
  EXPECT_EQ(validity_with_unchecked_progress(host_overloaded), Validity::unknown);
  EXPECT_EQ(validity_with_unchecked_progress("no majority was healthy"), Validity::valid);
}

TEST(BusyHost, leaves_a_run_with_late_updates_unknown) {
  EXPECT_EQ(validity_with(lag_unchecked + std::string(host_overloaded)), Validity::unknown);
}

}  // namespace
}  // namespace faultrig
