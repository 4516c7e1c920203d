#include "checkers/kafka/kafka.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

std::string kafka_call(int process, const char* f, const std::string& input,
                       const std::string& output, const char* type = "ok", const char* more = "") {
  return fmt::format(
      "{{:process {0} :type :invoke :f :{1} :value {2} {5}}}\n"
      "{{:process {0} :type :{4} :f :{1} :value {3} {5}}}\n",
      process, f, input, output, type, more);
}

// Message 10 + n goes to offset n, unless another one is given.
std::string sent(int offset, int message = 0, const char* type = "ok") {
  if (message == 0) message = 10 + offset;
  return kafka_call(0, "send", fmt::format("[[:send 4 {}]]", message),
                    fmt::format("[[:send 4 [{} {}]]]", offset, message), type);
}

std::string polled(int process, const std::vector<int>& offsets) {
  std::string pairs;
  for (const int offset : offsets) pairs += fmt::format("[{} {}]", offset, 10 + offset);
  return kafka_call(process, "poll", "[[:poll]]", "[[:poll {4 [" + pairs + "]}]]");
}

std::string assigned(int process, const char* f = "assign", const char* more = "") {
  return kafka_call(process, f, "[4]", "[4]", "ok", more);
}

std::string kafka_outcome(const std::string& text) {
  const Verdict verdict = check_kafka_consumers(read_any_history(text, "h").history);
  const auto* broken = std::get_if<BrokenProperties>(&verdict.evidence);
  return broken != nullptr ? broken->findings[0].property
                           : std::string(to_string(verdict.validity));
}

TEST(KafkaConsumers, offsets_and_messages_match_one_to_one) {
  EXPECT_EQ(kafka_outcome(sent(0) + sent(5) + polled(1, {0, 5})), "valid")
      << "offsets may have gaps";
  EXPECT_EQ(kafka_outcome(sent(0) + sent(0, 99)), "reordered");
  EXPECT_EQ(kafka_outcome(sent(1) + sent(0)), "reordered");
  EXPECT_EQ(kafka_outcome(sent(0, 11) + polled(1, {1})), "duplicated");
  EXPECT_EQ(kafka_outcome(sent(0) + polled(1, {0, 1})), "unexpected");
  EXPECT_EQ(kafka_outcome(sent(0, 0, "fail") + polled(1, {0})), "unexpected");
  EXPECT_EQ(kafka_outcome(sent(0, 0, "info") + polled(1, {0})), "valid");
}

TEST(KafkaConsumers, a_consumer_goes_on_where_it_was) {
  const std::string log = sent(0) + sent(1) + sent(2) + polled(9, {0, 1, 2}) + polled(1, {0});
  EXPECT_EQ(kafka_outcome(log + polled(1, {1, 2}) + polled(2, {2})), "valid");
  EXPECT_EQ(kafka_outcome(log + polled(1, {2})), "skipped");
  EXPECT_EQ(kafka_outcome(log + polled(1, {0})), "reordered");
  EXPECT_EQ(kafka_outcome(log + assigned(1) + polled(1, {0})), "valid");
  EXPECT_EQ(kafka_outcome(log + assigned(1, "subscribe") + polled(1, {2})), "valid");
  EXPECT_EQ(kafka_outcome(log + assigned(2, "subscribe") + polled(2, {0, 2})), "skipped");
}

TEST(KafkaConsumers, a_message_is_lost_only_if_a_consumer_went_past_it) {
  const std::string log = sent(0) + sent(1);
  const std::string rewind = assigned(1, "assign", ":seek-to-beginning? true");
  EXPECT_EQ(kafka_outcome(log + polled(1, {1})), "lost");
  EXPECT_EQ(kafka_outcome(log + polled(1, {0}) + polled(1, {})), "unknown");
  EXPECT_EQ(kafka_outcome(log + rewind + polled(1, {0})), "unknown");
  EXPECT_EQ(kafka_outcome(log + rewind + polled(1, {0}) + polled(1, {})), "lost");
  const std::string unrecorded = kafka_call(1, "poll", "[[:poll]]", "[[:poll]]");
  EXPECT_EQ(kafka_outcome(log + rewind + unrecorded), "unknown");
  std::string longer;
  for (int offset = 0; offset < 10; ++offset) longer += sent(offset) + polled(2, {offset});
  EXPECT_EQ(kafka_outcome(longer + sent(10) + rewind + unrecorded), "valid");
  EXPECT_EQ(kafka_outcome(longer + sent(10)), "unknown") << "nobody looked for the last one";
}

// Sends 10 to key 4 and 20 to key 5.
std::string two_keys(const char* type, const char* result = "[[:send 4 [0 10]] [:send 5 [0 20]]]") {
  return kafka_call(7, "txn", "[[:send 4 10] [:send 5 20]]", result, type);
}

TEST(KafkaConsumers, an_indeterminate_transaction_that_was_seen_has_committed) {
  const std::string next = kafka_call(2, "send", "[[:send 5 21]]", "[[:send 5 [1 21]]]");
  const auto poll = [](const std::string& records) {
    return kafka_call(3, "poll", "[[:poll]]", "[[:poll {5 [" + records + "]}]]");
  };
  const std::string seen = polled(1, {0});
  EXPECT_EQ(kafka_outcome(two_keys("info") + next + seen + poll("[1 21]")), "lost");
  EXPECT_EQ(kafka_outcome(two_keys("info") + next + seen + poll("[0 20] [1 21]")), "valid");
  EXPECT_EQ(kafka_outcome(two_keys("info") + next + poll("[1 21]")), "valid") << "it aborted";
  EXPECT_EQ(kafka_outcome(two_keys("info") + seen), "unknown") << "nobody polled key 5";
  EXPECT_EQ(kafka_outcome(two_keys("info") + seen + poll("[3 20]")), "duplicated");
  EXPECT_EQ(kafka_outcome(two_keys("fail") + next + seen + poll("[1 21]")), "unexpected");
  EXPECT_EQ(kafka_outcome(two_keys("info") + sent(0) + next + seen + poll("[1 21]")), "valid")
      << "the poll may have seen the second attempt";

  const std::string no_offsets = two_keys("info", "[[:send 4 10] [:send 5 20]]");
  EXPECT_EQ(kafka_outcome(no_offsets + seen + next + poll("[1 21]")), "lost");
  EXPECT_EQ(kafka_outcome(no_offsets + next + seen + poll("[1 21]")), "unknown")
      << "20 may follow 21";
  const std::string rewind =
      kafka_call(3, "assign", "[5]", "[5]", "ok", ":seek-to-beginning? true");
  EXPECT_EQ(kafka_outcome(no_offsets + seen + rewind + poll("")), "lost");
  EXPECT_EQ(kafka_outcome(no_offsets + rewind + poll("") + seen), "unknown")
      << "it may have committed after the scan";
  const char* one_key = "[[:send 4 10] [:send 4 11]]";
  EXPECT_EQ(kafka_outcome(kafka_call(7, "txn", one_key, one_key, "info") + polled(1, {1})), "lost");
}

TEST(KafkaConsumers, an_indeterminate_transaction_may_have_consumed_what_it_polled) {
  const std::string consumed = kafka_call(5, "txn", "[[:poll]]", "[[:poll {4 [[1 11]]}]]", "info");
  const std::string log = sent(0) + sent(1) + sent(2) + consumed;
  EXPECT_EQ(kafka_outcome(log + polled(1, {0}) + polled(2, {2})), "unknown");
  EXPECT_EQ(kafka_outcome(log + polled(1, {0, 2})), "skipped");
}

TEST(KafkaConsumers, a_subscriber_may_be_rebalanced_within_a_transaction) {
  const std::string log = sent(0) + sent(1) + sent(2) + polled(9, {0, 1, 2});
  const auto two_polls = [](const char* second, const char* more = ":rebalance-log [{:keys [4]}]") {
    return kafka_call(1, "poll", "[[:poll] [:poll]]",
                      fmt::format("[[:poll {{4 [[0 10]]}}] [:poll {{4 [{}]}}]]", second), "ok",
                      more);
  };
  const std::string subscribed = log + assigned(1, "subscribe");
  EXPECT_EQ(kafka_outcome(subscribed + two_polls("[0 10] [1 11]")), "valid");
  EXPECT_EQ(kafka_outcome(subscribed + two_polls("[2 12]")), "valid");
  EXPECT_EQ(kafka_outcome(subscribed + two_polls("[2 12]", "")), "skipped");
  EXPECT_EQ(kafka_outcome(subscribed + two_polls("[0 10]", ":rebalance-log []")), "reordered");
  EXPECT_EQ(kafka_outcome(subscribed + two_polls("[1 11] [0 10]")), "reordered");
  EXPECT_EQ(kafka_outcome(log + assigned(1) + two_polls("[0 10] [1 11]")), "reordered");
  EXPECT_EQ(kafka_outcome(log + assigned(1) + two_polls("[2 12]")), "skipped");
}

TEST(KafkaConsumers, a_transaction_may_poll_and_send_but_not_poll_its_own_message) {
  const std::string forward =
      kafka_call(1, "txn", "[[:poll] [:send 5 20]]", "[[:poll {4 [[0 10]]}] [:send 5 [0 20]]]");
  const std::string last = kafka_call(2, "poll", "[[:poll]]", "[[:poll {5 [[0 20]]}]]");
  EXPECT_EQ(kafka_outcome(sent(0) + forward + last), "valid");
  EXPECT_EQ(kafka_outcome(kafka_call(0, "txn", "[[:send 4 10] [:poll]]",
                                     "[[:send 4 [0 10]] [:poll {4 [[0 10]]}]]")),
            "precommitted-read");
}

std::string kafka_event(int process, const char* type, const char* value) {
  return fmt::format("{{:process {} :type :{} :f :txn :value [{}]}}\n", process, type, value);
}

TEST(KafkaConsumers, transactions_may_not_poll_each_other) {
  const std::string begun = kafka_event(0, "invoke", "[:send 4 10] [:poll]") +
                            kafka_event(1, "invoke", "[:send 5 20] [:poll]") +
                            kafka_event(0, "ok", "[:send 4 [0 10]] [:poll {5 [[0 20]]}]");
  const char* cyclic = "[:send 5 [0 20]] [:poll {4 [[0 10]]}]";
  EXPECT_EQ(kafka_outcome(begun + kafka_event(1, "ok", cyclic)), "G1c");
  EXPECT_EQ(kafka_outcome(begun + kafka_event(1, "info", cyclic) + polled(2, {0})), "valid");
  EXPECT_EQ(
      kafka_outcome(begun + kafka_event(1, "ok", "[:send 5 [0 20]] [:poll {}]") + polled(2, {0})),
      "valid");
}

TEST(KafkaConsumers, a_cycle_may_need_real_time) {
  // Process 1 polls message 10 only after process 2 has seen its message 20.
  EXPECT_EQ(kafka_outcome(kafka_event(1, "invoke", "[:send 5 20] [:poll]") +
                          kafka_call(2, "poll", "[[:poll]]", "[[:poll {5 [[0 20]]}]]") + sent(0) +
                          kafka_event(1, "ok", "[:send 5 [0 20]] [:poll {4 [[0 10]]}]")),
            "G1c");
}

TEST(KafkaConsumers, the_sends_of_transactions_may_interleave) {
  EXPECT_EQ(kafka_outcome(kafka_event(0, "invoke", "[:send 4 10] [:send 4 12]") +
                          kafka_event(1, "invoke", "[:send 4 11]") +
                          kafka_event(0, "ok", "[:send 4 [0 10]] [:send 4 [2 12]]") +
                          kafka_event(1, "ok", "[:send 4 [1 11]]") + polled(2, {0, 1, 2})),
            "valid");
}

}  // namespace
}  // namespace faultrig
