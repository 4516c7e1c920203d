// What one end writes the other reads, and nothing else is taken.
#include "live/agent/requests.hpp"

#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "live/agent/pod_host.hpp"
#include "live/agent/protocol.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {
namespace {

template <typename Request>
AgentMessage there_and_back(const Request& request) {
  return to_message(from_message<Request>(to_message(request)));
}

TEST(AgentRequests, SayTheSameThereAndBack) {
  const SetUpRequest set_up{true,       "n1", 7000, {{"n2", 0x0a000002}}, {}, "10.0.0.2 n2\n",
                            {"b", "c"}, true};
  EXPECT_EQ(there_and_back(set_up), to_message(set_up));
  const StartRequest start{{"/bin/x", "", "a b"}, {"X=y"}, "/tmp/n1", std::chrono::seconds(7)};
  EXPECT_EQ(there_and_back(start), to_message(start));
  const NewsRequest news{{{"log.txt", 11}, {"trace.jsonl", 0}}};
  EXPECT_EQ(there_and_back(news), to_message(news));
  const NewsAnswer answer{{NodeState::exited, "exit 3"}, {{11, "y\n"}, {0, ""}}};
  EXPECT_EQ(there_and_back(answer), to_message(answer));
  const LinkRequest link{LinkRule::Block::reject, FilterSide::to, "c1", {5, 100}};
  EXPECT_EQ(there_and_back(link), to_message(link));
  LinkRule late;
  late.delay = std::chrono::milliseconds(5);
  const ShapeRequest shape{"n2", late};
  EXPECT_EQ(there_and_back(shape), to_message(shape));
  const ProbeRequest probe{std::chrono::milliseconds(5), {{"n2", "10.0.0.2", 7000}}};
  EXPECT_EQ(there_and_back(probe), to_message(probe));
  const MeetRequest meet{std::chrono::milliseconds(5), 7000, "word"};
  EXPECT_EQ(there_and_back(meet), to_message(meet));
  const ArrivalsRequest arrivals{7000, 0x0a000002};
  EXPECT_EQ(there_and_back(arrivals), to_message(arrivals));
}

// An agent of the same version may be installed on a host already.
TEST(AgentRequests, KeepTheirFormat) {
  using namespace std::string_literals;
  PodView view;
  view.links = {true, "n1", 7000, {{"n2", 0x0a000002}}, {}, "names", {"b"}, true};
  view.trusted = {0x0a000003};
  view.logs = {{"db", 2}};
  view.container_id = "id";
  view.is_isolated = true;
  const AgentMessage expected{AgentVerb::set_up,
                              1,
                              0,
                              {"n1", "7000", "n2=10.0.0.2\0"s, "", "names", "b\0"s, "1",
                               "10.0.0.3\0"s, pack({"db", "2"}), "0", "id", "1"}};
  EXPECT_EQ(to_message(view), expected);
  EXPECT_EQ(there_and_back(view), expected);
  EXPECT_EQ(to_message(LinkRequest{LinkRule::Block::reject, FilterSide::to, "c1", {5, 100}}),
            (AgentMessage{AgentVerb::link, 2, 0, {"to", "c1", "5/100"}}));
  EXPECT_EQ(to_message(NewsAnswer{{NodeState::exited, "exit 3"}, {{11, "y"}}}),
            (AgentMessage{AgentVerb::done, 3, 0, {"exit 3", "11", "y"}}));
}

TEST(AgentRequests, AreRefusedWithATextTooFewOrTooMany) {
  AgentMessage message = to_message(SetUpRequest{false, "n1", 7000, {}, {}, "", {}, false});
  message.texts.pop_back();
  EXPECT_THROW(from_message<SetUpRequest>(message), EnvironmentError);
  message.texts.insert(message.texts.end(), {"0", "more"});
  EXPECT_THROW(from_message<SetUpRequest>(message), EnvironmentError);
  EXPECT_THROW(from_message<HelloAnswer>({AgentVerb::done, 0, 0, {"6.1", "x86_64"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<ProbeRequest>({AgentVerb::probe, 1, 0, {"n2", "10.0.0.2"}}),
               EnvironmentError);
}

TEST(AgentRequests, AreRefusedWithPartsThatMeanNothing) {
  EXPECT_THROW(from_message<LinkRequest>({AgentVerb::link, 9, 0, {"from", "n2"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<LinkRequest>({AgentVerb::link, 1, 0, {"beside", "n2"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<MeetRequest>({AgentVerb::meet, 1, 0, {"70000", "word"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<ArrivalsRequest>({AgentVerb::arrivals, 0, 0, {"7000", "10.0.0.256"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<StartRequest>({AgentVerb::start, 0, 0, {"", "", "/tmp", "0"}}),
               EnvironmentError);
  EXPECT_THROW(from_message<NewsAnswer>({AgentVerb::done, 77, 0, {""}}), EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live
