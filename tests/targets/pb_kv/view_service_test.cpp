// The rules of the view service, one by one, and under random failures.
#include "targets/pb_kv/pb_node.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/random.hpp"

namespace faultrig::pb_kv {
namespace {

using std::chrono::milliseconds;

// Servers a, b, c ... that ping every 10 ms while they live; silent ones are dead after 50 ms.
class Servers {
 public:
  // The primary says that its backup has everything as soon as it hears of the view.
  void pass(int ticks, const std::string& alive, bool is_complete = true) {
    for (int i = 0; i < ticks; ++i) {
      now_ += milliseconds(10);
      for (const char name : alive) {
        const Place server = place_of(name);
        const bool says_so = is_complete && service.view().primary == server;
        service.ping(server, lives_[server] + 1, says_so ? service.view().number : 0, now_);
      }
      service.tick(now_);
    }
  }
  void restart(char server) { ++lives_[place_of(server)]; }
  std::string view() const {
    const View& view = service.view();
    std::string text = fmt::format("{}:", view.number);
    for (const Place server : {view.primary, view.backup}) {
      if (server != nobody) text += {' ', name_of(server)};
    }
    return text;
  }
  NodeTime now() const { return now_; }

  static Place place_of(char server) { return server - 'a'; }
  static char name_of(Place server) { return static_cast<char>('a' + server); }

  ViewService service{milliseconds(50), {}};

 private:
  NodeTime now_{};
  std::map<Place, std::int64_t> lives_;
};

TEST(ViewService, TheFirstServerIsPrimaryAndTheNextBackup) {
  Servers servers;
  EXPECT_EQ(servers.view(), "0:");
  servers.pass(1, "a");
  EXPECT_EQ(servers.view(), "1: a");
  servers.pass(3, "abc");
  EXPECT_EQ(servers.view(), "2: a b");
}

TEST(ViewService, TheBackupTakesOverAndAReserveMovesUp) {
  Servers servers;
  servers.pass(3, "abc");
  servers.pass(10, "bc");
  EXPECT_EQ(servers.view(), "3: b c");
  servers.pass(3, "abc");
  EXPECT_EQ(servers.view(), "3: b c") << "who comes back waits in reserve";
  servers.pass(10, "ab");
  EXPECT_EQ(servers.view(), "4: b a");
  servers.pass(10, "b");
  EXPECT_EQ(servers.view(), "5: b");
}

TEST(ViewService, ABackupThatDoesNotHaveEverythingNeverTakesOver) {
  Servers servers;
  servers.pass(3, "ab", false);
  servers.pass(50, "bc", false);
  EXPECT_EQ(servers.view(), "2: a b");
  servers.pass(3, "abc");
  servers.pass(10, "bc");
  EXPECT_EQ(servers.view(), "3: b c");
}

TEST(ViewService, AServerThatStartsAgainNeedsANewView) {
  Servers servers;
  servers.pass(3, "abc");
  for (const auto& [server, expected] :
       {std::pair('a', "3: a b"), std::pair('b', "4: a b"), std::pair('c', "4: a b")}) {
    servers.restart(server);
    servers.pass(2, "abc");
    EXPECT_EQ(servers.view(), expected) << server;
  }
}

TEST(ViewService, ARestartOfTheServiceRemembersTheView) {
  Servers servers;
  servers.pass(3, "abc");
  servers.service = ViewService(milliseconds(50), {}, servers.service.state(), servers.now());
  servers.pass(3, "abc");
  EXPECT_EQ(servers.view(), "2: a b");
  servers.pass(10, "bc");
  EXPECT_EQ(servers.view(), "3: b c");
}

// Whatever fails: numbers grow by one, and nobody becomes primary who was not the backup of a
// primary that had called it complete.
TEST(ViewService, OnlyACompleteBackupEverBecomesPrimary) {
  Random random(1);
  std::set<Place> primaries;
  for (int run = 0; run < 200; ++run) {
    Servers servers;
    servers.pass(2, "a");
    View before = servers.service.view();
    bool was_complete = false;
    for (int i = 0; i < 300; ++i) {
      std::string alive;
      for (const char name : {'a', 'b', 'c'}) {
        if (random.chance({4, 5})) alive += name;
        if (random.chance({1, 100})) servers.restart(name);
      }
      const bool is_complete = random.chance({1, 2});
      for (std::uint64_t ticks = 1 + random.below(8); ticks > 0; --ticks) {
        const bool speaks = alive.find(Servers::name_of(before.primary)) != std::string::npos;
        servers.pass(1, alive, is_complete);
        const View& view = servers.service.view();
        primaries.insert(view.primary);
        if (view.number == before.number) {
          was_complete = was_complete || (speaks && is_complete);
          continue;
        }
        if (view.primary != before.primary) {
          ASSERT_EQ(view.primary, before.backup);
          ASSERT_TRUE(was_complete || (speaks && is_complete));
        }
        ASSERT_NE(view.primary, view.backup);
        before = view;
        // Its primary may have spoken after it began, within the same pass.
        was_complete =
            is_complete && alive.find(Servers::name_of(view.primary)) != std::string::npos;
      }
    }
  }
  EXPECT_EQ(primaries.size(), 3u);
}

}  // namespace
}  // namespace faultrig::pb_kv
