#include "live/clients/error_bodies.hpp"

#include <gtest/gtest.h>

namespace faultrig::live {
namespace {

TEST(ErrorBodies, a_deletion_time_may_be_a_number) {
  EXPECT_TRUE(reports_deleted_row(R"({"deleted_at": 1798890000})"));
  EXPECT_TRUE(reports_deleted_row(R"({"deletedAt": 1798890000.25})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted_at": 0})"));
  EXPECT_FALSE(reports_deleted_row(R"({"deleted_at": null})"));
}

TEST(ErrorBodies, a_request_to_try_again_is_no_duplicate) {
  EXPECT_TRUE(reports_failure(R"({"ok": false, "error": "lock already held"})"));
  EXPECT_TRUE(reports_failure(R"({"ok": false, "error": "a lease exists, try again"})"));
  EXPECT_FALSE(reports_failure(R"({"ok": false, "error": "order already exists"})"));
}

}  // namespace
}  // namespace faultrig::live
