// [membership] of a manifest: how a system is told who belongs to it.
#include <gtest/gtest.h>

#include "harness/plan/manifest.hpp"

namespace faultrig {
namespace {

const std::string beginning =
    "name = 'x'\nworkloads = ['register']\n[node]\ncommand = ['run']\n[membership]\n";

TargetManifest with_membership(const std::string& lines) {
  return read_manifest(beginning + lines, "target.toml");
}

std::string why_refused(const std::string& lines) {
  try {
    with_membership(lines);
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

TEST(Membership, is_told_by_commands_or_requests) {
  const Membership commands =
      with_membership("add = ['ctl', 'add', '{node}']\nremove = ['ctl', 'remove', '{id}']\n")
          .membership;
  EXPECT_TRUE(commands.is_given());
  EXPECT_EQ(commands.add.command.size(), 3u);
  EXPECT_TRUE(commands.add.request.is_nil());
  const Membership requests = with_membership(
                                  "add = { type = 'add', node = '{node}' }\n"
                                  "remove = { type = 'remove', node = '{node}', force = true }\n"
                                  "keep_data = true\n")
                                  .membership;
  EXPECT_TRUE(requests.is_given() && requests.keeps_data);
  const Value filled = filled_in(requests.remove.request, [](const std::string& text) {
    return substitute(text, {{"node", "n3"}});
  });
  EXPECT_EQ(filled.to_string(), R"({"force":true,"node":"n3","type":"remove"})");
}

TEST(Membership, fills_in_nested_placeholders_and_keeps_other_braces) {
  const Membership requests =
      with_membership(
          "add = { type = 'add', voters = [{ name = '{node}' }, '{x}', '{{.Id}}', '{', 7] }\n"
          "remove = { type = 'remove' }\n")
          .membership;
  const Value filled = filled_in(requests.add.request, [](const std::string& text) {
    return substitute(text, {{"node", "n3"}});
  });
  EXPECT_EQ(filled.field_or_nil("voters").to_string(), R"([{"name":"n3"},"{x}","{{.Id}}","{",7])");
}

TEST(Membership, refuses_what_cannot_be_meant_with_its_line) {
  const auto expect = [](const std::string& lines, const std::string& words) {
    const std::string why = why_refused(lines);
    EXPECT_NE(why.find(words), std::string::npos) << lines << "\n" << why;
    EXPECT_NE(why.find("target.toml:"), std::string::npos) << why;
  };
  expect("add = ['ctl']\n", "`membership.remove` is missing");
  expect("add = { node = '{node}' }\nremove = ['ctl']\n", "has no `type`");
  expect("add = { type = 'add', node = '{nod}' }\nremove = ['ctl']\n", "{nod}");
  expect("ad = ['ctl']\n", "ad");
}

}  // namespace
}  // namespace faultrig
