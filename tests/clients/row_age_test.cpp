#include "live/clients/row_age.hpp"

#include <gtest/gtest.h>

#include <string>

namespace faultrig::live {
namespace {

auto age_in(const std::string& condition) {
  return min_row_age("SELECT id FROM orders o WHERE status = 'new' AND " + condition).count();
}

TEST(RowAge, each_usual_way_to_say_older_than_is_read) {
  for (const char* condition :
       {"at < now() - interval '30 seconds'", "o.at <= (CURRENT_TIMESTAMP - INTERVAL '30s')",
        "at < NOW() - INTERVAL 30 SECOND", "at < DATE_SUB(NOW(3), INTERVAL 30 SECOND)",
        "now() - o.at > '30 sec'::interval", "at + interval '30' second < now()",
        "now() > at + interval '30000 ms'", "now() - interval '30 s' > at",
        "at < (now() AT TIME ZONE 'utc') - interval '30 seconds'",
        "at < timezone('utc', now()) - interval '30 seconds'",
        "now() - coalesce(claimed_at, at) > interval '30 seconds'",
        "age(now(), at) > interval '30 seconds'", "TIMESTAMPDIFF(SECOND, at, NOW()) > 30",
        "extract(epoch FROM (now() - at)) > 30", "at < now() - interval '1 second' * 30",
        "at < now() - 30 * interval '1 second'", "extract(epoch FROM now() - at) > 2 * 15 LIMIT 5",
        "(at < now() - interval '5 s') OR (is_taken AND at < now() - interval '30 s')",
        "at <\n  now() - interval '30 seconds'"}) {
    EXPECT_EQ(age_in(condition), 30'000) << condition;
  }
  EXPECT_EQ(age_in("at < now() - interval '2 minutes'"), 120'000);
  EXPECT_EQ(age_in("at < now() - interval '1 hour'"), 3'600'000);
}

TEST(RowAge, a_condition_that_keeps_young_rows_has_none) {
  for (const char* condition : {"at > now() - interval '1 hour'", "now() - at < interval '1 hour'",
                                "now() < at + interval '20 s'", "expires < now()", "true"}) {
    EXPECT_EQ(age_in(condition), 0) << condition;
  }
}

TEST(RowAge, any_other_use_of_the_time_is_noticed) {
  EXPECT_TRUE(has_unknown_age_limit("SELECT id FROM t WHERE at < now() - ttl * interval '1 s'"));
  for (const char* limit : {"interval '1 s' * ttl", "interval '1 minute 30 seconds'",
                            "interval '1 s' OR at < now() - make_interval(secs => ttl)"}) {
    EXPECT_TRUE(has_unknown_age_limit(std::string("SELECT 1 FROM t WHERE at < now() - ") + limit))
        << limit;
  }
  EXPECT_FALSE(has_unknown_age_limit("SELECT id FROM t WHERE at < now() - interval '1 s'"));
  EXPECT_TRUE(has_unknown_age_limit("SELECT id FROM t WHERE due < now()"));
  EXPECT_FALSE(has_unknown_age_limit("SELECT id FROM t WHERE paid_timestamp IS NULL"));
}

}  // namespace
}  // namespace faultrig::live
