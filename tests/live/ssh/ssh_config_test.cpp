#include "live/ssh/deployment.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/ssh/ssh_config.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

SshHost host_called(const std::string& address) {
  SshHost host;
  host.address = address;
  host.ssh_config = true;
  return host;
}

const char* const answer = R"(host lab1
user student
hostname 10.0.0.1
port 2200
stricthostkeychecking accept-new
identityfile ~/.ssh/lab
identityfile ~/.ssh/other
certificatefile ~/.ssh/lab.pub
userknownhostsfile /home/me/.ssh/known_hosts /home/me/.ssh/known_hosts2
proxyjump none
)";

TEST(ssh_config, fills_in_what_the_hosts_file_leaves_open) {
  const SshHost host = apply_ssh_config_output(host_called("lab1"), answer);
  EXPECT_EQ(host.real_name(), "10.0.0.1");
  EXPECT_EQ(host.user, "student");
  EXPECT_EQ(host.port, 2200);
  EXPECT_EQ(host.known_hosts, "/home/me/.ssh/known_hosts");
  EXPECT_TRUE(host.accept_new_host);
  EXPECT_EQ(host.identities, (std::vector<std::string>{"~/.ssh/lab", "~/.ssh/other"}));
  EXPECT_EQ(host.certificates, std::vector<std::string>{"~/.ssh/lab.pub"});
  EXPECT_EQ(proxy_command(host), "");
}

TEST(ssh_config, never_goes_before_the_hosts_file) {
  const auto said = read_ssh_hosts(
      "[[hosts]]\naddress = \"lab1\"\nssh_config = true\nuser = \"root\"\nport = 22\n"
      "known_hosts = \"/k\"\nhost_keys = \"strict\"\njump = \"gate\"\n",
      "/hosts.toml");
  const SshHost host =
      apply_ssh_config_output(said.at(0), std::string(answer) + "proxyjump other\n");
  EXPECT_EQ(host.user, "root");
  EXPECT_EQ(host.port, 22) << "also where it is the usual one";
  EXPECT_EQ(host.known_hosts, "/k");
  EXPECT_FALSE(host.accept_new_host);
  EXPECT_NE(proxy_command(host).find(" gate"), std::string::npos) << proxy_command(host);
}

TEST(ssh_config, jumps_ask_nobody_and_outlive_a_ctrl_c) {
  const auto proxy = [](const std::string& line) {
    return proxy_command(apply_ssh_config_output(host_called("a"), line + "\n"));
  };
  EXPECT_EQ(proxy("proxyjump gate"), "setsid ssh -o BatchMode=yes -W %h:%p 'gate'");
  EXPECT_EQ(proxy("proxyjump a,me@gate:2200"),
            "setsid ssh -o BatchMode=yes -J 'a' -W %h:%p 'ssh://me@gate:2200'");
  EXPECT_EQ(proxy("proxycommand nc -X 5 '%h' %p"), R"(setsid sh -c 'nc -X 5 '\''%h'\'' %p')");
}

TEST(ssh_config, a_file_may_be_named_in_place_of_the_usual_ones) {
  const auto hosts = read_ssh_hosts(
      "ssh_config = \"lab.config\"\n[[hosts]]\naddress = \"a\"\n[[hosts]]\naddress = \"b\"\n"
      "ssh_config = false\n",
      "/etc/lab/hosts.toml");
  EXPECT_TRUE(hosts.at(0).ssh_config);
  EXPECT_EQ(hosts.at(0).ssh_config_file, "/etc/lab/lab.config");
  EXPECT_FALSE(hosts.at(1).ssh_config);
}

// Patterns that come after `HostName` still mean the alias, which is why ssh itself is asked.
TEST(ssh_config, means_what_it_means_to_ssh) {
  if (::system("command -v ssh >/dev/null") != 0) GTEST_SKIP() << "NOT TESTED, it needs ssh";
  const ScratchFolder scratch;
  write_file(scratch.path() / "config",
             "Host lab1\n HostName 10.0.0.1\nHost lab*\n User student\n Port 2200\n");
  SshHost host = host_called("lab1");
  host.ssh_config_file = scratch.path() / "config";
  host.port = 22;
  host.has_own_port = true;
  const SshHost found = with_ssh_config(host);
  EXPECT_EQ(found.real_name(), "10.0.0.1");
  EXPECT_EQ(found.user, "student");
  EXPECT_EQ(found.port, 22);

  write_file(scratch.path() / "config", "Hots lab1\n");
  try {
    with_ssh_config(host);
    ADD_FAILURE() << "it cannot be read";
  } catch (const EnvironmentError& error) {
    EXPECT_NE(std::string(error.what()).find("line 1: Bad configuration option"), std::string::npos)
        << error.what();
  }
}

}  // namespace
}  // namespace faultrig::live
