// Times in the spellings of other programs, and the words of their outcomes.
#include "checkers/history/foreign/times.hpp"

#include <gtest/gtest.h>

#include "checkers/history/foreign/vocabulary.hpp"

namespace faultrig {
namespace {

std::int64_t nanoseconds_of(const Value& value, TimeUnit unit = TimeUnit::unsaid) {
  const auto time = time_from(value, unit);
  return time ? time->time.count() : -1;
}

TEST(ForeignTimes, numbers_and_texts) {
  EXPECT_EQ(nanoseconds_of(5), 5);
  EXPECT_EQ(nanoseconds_of("5"), 5);
  EXPECT_EQ(nanoseconds_of(5, TimeUnit::milliseconds), 5'000'000);
  EXPECT_EQ(nanoseconds_of(1.5), 1'500'000'000);
  EXPECT_EQ(nanoseconds_of("1.5ms"), 1'500'000);
  EXPECT_EQ(nanoseconds_of("3 s"), 3'000'000'000);
  EXPECT_EQ(nanoseconds_of(1.7e12 + 0.5), 1'700'000'000'000'500'000) << "milliseconds since 1970";
  EXPECT_EQ(nanoseconds_of("soon"), -1);
  EXPECT_EQ(nanoseconds_of(""), -1);
  EXPECT_EQ(nanoseconds_of(std::int64_t{1} << 62, TimeUnit::seconds), -1) << "beyond 64 bits";
}

TEST(ForeignTimes, dates) {
  const std::int64_t day = nanoseconds_of("1970-01-02");
  EXPECT_EQ(day, 86'400'000'000'000);
  EXPECT_EQ(nanoseconds_of("1970-01-02T00:00:01.25Z"), day + 1'250'000'000);
  EXPECT_EQ(nanoseconds_of("1970-01-02 02:00:00,5+0200"), day + 500'000'000);
  EXPECT_EQ(nanoseconds_of("1970-01-01T23:30:00-00:30"), day);
  EXPECT_EQ(nanoseconds_of("00:00:01.5"), 1'500'000'000);
  for (const char* wrong : {"1970-13-01", "1970-01-02T", "1970-01-02T25:00:00", "01/02/1970",
                            "1970-01-02T00:00:01.", "1970-01-02T00:00:01+xx"}) {
    EXPECT_EQ(nanoseconds_of(wrong), -1) << wrong;
  }
}

TEST(ForeignNames, say_their_kind_and_unit) {
  const auto kind = [](const char* name) { return meaning_of(name).kind; };
  EXPECT_EQ(kind("ClientId"), FieldKind::process);
  EXPECT_EQ(kind("jepsen/process"), FieldKind::process);
  EXPECT_EQ(kind("account_id"), FieldKind::key);
  EXPECT_EQ(kind("start-time-unix-nano"), FieldKind::start);
  EXPECT_EQ(meaning_of("startTimeUnixNano").unit, TimeUnit::nanoseconds);
  EXPECT_EQ(meaning_of("end_s").unit, TimeUnit::seconds);
  EXPECT_EQ(kind("return_us"), FieldKind::end);
  EXPECT_EQ(kind("status"), FieldKind::outcome) << "no unit at its end";
  EXPECT_EQ(kind("quux"), FieldKind::unheard);
}

TEST(ForeignOutcomes, words_codes_and_flags) {
  const auto said = [](const char* field, const Value& value) {
    return ending_in(field, meaning_of(field).kind, value);
  };
  EXPECT_EQ(said("status", "OK"), Ending::done);
  EXPECT_EQ(said("status", "timed_out"), Ending::unsure);
  EXPECT_EQ(said("status", "Aborted"), Ending::refused);
  EXPECT_EQ(said("status", "IOException"), Ending::unsure);
  EXPECT_EQ(said("status", "blorp"), Ending::odd);
  EXPECT_EQ(said("status", 200), Ending::done);
  EXPECT_EQ(said("status", 503.0), Ending::unsure);
  EXPECT_EQ(said("status", "HTTP 500"), Ending::unsure);
  EXPECT_EQ(said("status", 202), Ending::unsure) << "somebody will see to it";
  EXPECT_EQ(said("status", "409 Conflict"), Ending::refused);
  EXPECT_EQ(said("status", 404), Ending::absent);
  EXPECT_EQ(said("acked", false), Ending::unsure);
  EXPECT_EQ(said("success", 1), Ending::done);
  EXPECT_EQ(said("timeout", 5000), Ending::unsaid) << "a limit, and no trouble";
  EXPECT_EQ(said("timeout", true), Ending::unsure);
  EXPECT_EQ(said("error", "none"), Ending::unsaid);
  EXPECT_EQ(said("error", "key not found"), Ending::absent);
  EXPECT_EQ(said("found", false), Ending::absent);
}

}  // namespace
}  // namespace faultrig
