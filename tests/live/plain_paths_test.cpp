// Which paths get an alias, and where in a command.
#include "live/host/plain_paths.hpp"

#include <gtest/gtest.h>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::live {
namespace {

class PlainPaths : public testing::Test {
 protected:
  PlainPaths() { std::filesystem::create_directories(odd_); }

  end_to_end::ScratchFolder scratch_;
  std::string odd_ = scratch_.path() / "a b$'\"#é:,\n" / "below";
  std::map<std::string, std::string> values_ = {{"manifest", odd_}, {"args", "/etc/hosts -x"}};
};

TEST_F(PlainPaths, an_alias_is_plain_and_leads_to_the_same_folder) {
  for (const std::filesystem::path& alias : {link_alias(odd_), mount_alias(odd_)}) {
    EXPECT_TRUE(is_plain_path(alias.string())) << alias;
    EXPECT_TRUE(std::filesystem::equivalent(alias, odd_)) << alias;
  }
  EXPECT_EQ(link_alias(odd_).filename(), "below");
  EXPECT_EQ(link_alias("/usr/lib/g++-12_x.y"), "/usr/lib/g++-12_x.y");
}

TEST_F(PlainPaths, only_scripts_and_texts_get_the_alias) {
  using Command = std::vector<std::string>;
  const PlaceholderFiller filler(values_);
  const std::string alias = link_alias(odd_);
  EXPECT_EQ(filler.command({"bash", "-ec", "--", "{manifest}/run", "{manifest}"}),
            (Command{"bash", "-ec", "--", alias + "/run", odd_}));
  EXPECT_EQ(filler.command({"java", "-cp", "{manifest}/my app.jar", "--then=cd {manifest}"}),
            (Command{"java", "-cp", odd_ + "/my app.jar", "--then=cd " + alias}));
  EXPECT_EQ(filler.variable("{manifest}:/usr/lib"), alias + ":/usr/lib");
  EXPECT_EQ(filler.text("{manifest} {args}"), alias + " /etc/hosts -x");
  EXPECT_EQ(PlaceholderFiller(values_, {}, false).text("cd {manifest}"), "cd " + odd_);
}

}  // namespace
}  // namespace faultrig::live
