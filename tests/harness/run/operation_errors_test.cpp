#include "harness/run/operation_errors.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

TEST(OperationErrors, the_name_of_a_table_is_no_exhausted_quota) {
  EXPECT_TRUE(reports_exhausted_quota("crash: status 500: Storage quota exceeded"));
  EXPECT_TRUE(reports_exhausted_quota("abort: status 403: quota"));
  EXPECT_FALSE(reports_exhausted_quota("crash: status 500: constraint failed: quotas.id"));
  EXPECT_FALSE(reports_exhausted_quota("abort: status 400: cannot save the quotation"));
}

}  // namespace
}  // namespace faultrig
