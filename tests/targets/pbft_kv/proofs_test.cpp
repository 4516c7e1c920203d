#include "targets/pbft_kv/proofs.hpp"

#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"

namespace faultrig::pbft_kv {

SimulatedTarget simulated_target();

namespace {

constexpr std::size_t three = 3;

Request request_for(std::int64_t value) {
  return signed_request(1, value, Value::map({{"type", "write"}, {"key", 1}, {"value", value}}));
}

Certificate certified_by(const std::vector<Place>& voters, bool is_commit, std::int64_t view,
                         Slot slot, const Request& request) {
  Certificate certified{is_commit, view, slot, request, {}};
  for (const Place voter : voters) {
    certified.seals[voter] = signed_vote(voter, is_commit, view, slot, digest_of(request)).seal;
  }
  return certified;
}

TEST(PbftProofs, a_certificate_needs_the_votes_of_a_quorum_for_this_request) {
  const Certificate good = certified_by({0, 1, 2}, false, 0, 1, request_for(5));
  EXPECT_TRUE(is_sound(good, three));
  EXPECT_FALSE(is_sound(certified_by({0, 1}, false, 0, 1, request_for(5)), three));
  Certificate other = good;
  other.request = request_for(6);
  EXPECT_FALSE(is_sound(other, three)) << "they have voted for another one";
  Certificate forged = good;
  forged.request.body = Value::map({{"type", "write"}, {"key", 1}, {"value", 99}});
  EXPECT_FALSE(is_sound(forged, three)) << "no client has said that";
}

TEST(PbftProofs, a_new_view_takes_over_what_was_prepared_last) {
  const std::vector<Place> all = {0, 1, 2};
  const auto change_of = [&](Place node, std::optional<Certificate> last,
                             std::vector<Certificate> prepared) {
    return signed_view_change({4, node, std::move(last), std::move(prepared), 0});
  };
  const NewView view{4,
                     {change_of(0, certified_by(all, true, 1, 2, request_for(2)), {}),
                      change_of(1, {},
                                {certified_by(all, false, 1, 2, request_for(8)),
                                 certified_by(all, false, 1, 4, request_for(4))}),
                      change_of(2, {}, {certified_by(all, false, 3, 4, request_for(5))})}};
  EXPECT_TRUE(is_sound(view, three));
  const NewViewLog beginning = new_view_log(view.changes);
  EXPECT_EQ(beginning.base, 2) << "somebody has executed that far";
  ASSERT_EQ(beginning.requests.size(), 2u);
  EXPECT_EQ(beginning.requests.at(3).number, 0) << "a hole";
  EXPECT_EQ(beginning.requests.at(4).number, 5) << "of the later view";

  NewView twice = view;
  twice.changes[2] = twice.changes[1];
  EXPECT_FALSE(is_sound(twice, three)) << "one node counts once";
}

TEST(PbftTarget, refuses_more_liars_than_the_nodes_stand) {
  const SimulatedTarget target = simulated_target();
  NodeSettings settings;
  settings.options = {{"silent", 1}, {"forges", 2}};
  target.check(settings, {7, {}});
  EXPECT_THROW(target.check(settings, {6, {}}), UsageError);
  settings.options = {{"silent", 9}};
  EXPECT_THROW(target.check(settings, {7, {}}), UsageError);
}

}  // namespace
}  // namespace faultrig::pbft_kv
