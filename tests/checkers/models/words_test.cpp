// Which model the operations of a history tell, and their words as that model has them.
#include "checkers/models/words.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

struct Call {
  std::string f;
  Value input;
  Value output;
};

History history_with(const std::vector<Call>& calls) {
  std::vector<Event> events;
  for (const Call& call : calls) {
    Event event;
    event.f = call.f;
    event.value = call.input;
    event.index = static_cast<std::int64_t>(events.size());
    events.push_back(event);
    event.type = EventType::ok;
    event.value = call.output;
    ++event.index;
    events.push_back(event);
  }
  return history_from(events);
}

using Models = std::vector<std::string>;

TEST(ModelWords, one_model_may_be_meant) {
  const Value both = Value::list({1, 2});
  EXPECT_EQ(models_for(history_with({{"write", 1, {}}, {"read", {}, 1}})), Models{"cas-register"});
  EXPECT_EQ(models_for(history_with({{"SET", 1, {}}, {"GET", {}, 1}})), Models{"kv-map"});
  EXPECT_EQ(models_for(history_with({{"store", 1, {}}, {"load", {}, 1}})), Models{"cas-register"});
  EXPECT_EQ(models_for(history_with({{"add", 1, {}}, {"read", {}, 1}})), Models{"counter"});
  EXPECT_EQ(models_for(history_with({{"add", 1, {}}, {"read", {}, both}})), Models{"set"});
  EXPECT_EQ(models_for(history_with({{"write", 1, {}}, {"write", 2, {}}, {"read", {}, both}})),
            Models{"set"})
      << "rows";
  EXPECT_EQ(models_for(history_with({{"write", 1, {}}, {"read", {}, Value::list({"id", 1})}})),
            Models{"cas-register"})
      << "nobody wrote the first";
  EXPECT_EQ(models_for(history_with({{"offer", 1, {}}, {"poll", {}, 1}})),
            (Models{"fifo-queue", "unordered-queue"}));
  EXPECT_TRUE(models_for(history_with({{"dance", 1, {}}})).empty());
}

TEST(ModelWords, are_those_of_the_model) {
  const auto named = [](std::string_view model, const std::vector<Call>& calls) {
    std::string all;
    const History history = rename_for_model(model, history_with(calls));
    for (const Operation& operation : history.operations()) all += operation.f + " ";
    return all;
  };
  EXPECT_EQ(named("kv-map", {{"SET", 1, {}}, {"GET", {}, 1}}), "put get ");
  EXPECT_EQ(named("register", {{"set", 1, {}}, {"get", {}, 1}}), "write read ");
  EXPECT_EQ(named("fifo-queue", {{"publish", 1, {}}, {"fetch", {}, 1}}), "enqueue dequeue ");
  EXPECT_EQ(named("fifo-queue", {{"publish", 1, {}}, {"dance", {}, 1}}), "publish dance ");
}

}  // namespace
}  // namespace faultrig
