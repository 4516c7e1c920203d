// What a confined program can and cannot do; every file and server here is the test's own.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>

#include "harness/errors.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/spawn/control_group.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::Result;
using end_to_end::ScratchFolder;

class Confined : public ::testing::Test {
 protected:
  Confined() {
    fs::create_directories(folder_.path() / "own");
    limits_.folder = (folder_.path() / "own").string();
    limits_.processes = 40;
    limits_.disk_mb = 2;
  }

  Result python(const std::string& script) const {
    return end_to_end::run(command({"/usr/bin/python3", "-c", script}), folder_.path());
  }
  std::vector<std::string> command(const std::vector<std::string>& own) const {
    return confined_command(end_to_end::program(confining_program), limits_, own);
  }

  ScratchFolder folder_;
  Confinement limits_;
};

TEST_F(Confined, sees_its_folder_and_no_other) {
  folder_.write("own/mine.txt", "hello");
  const fs::path secret = folder_.write("secret.txt", "the seeds");
  EXPECT_EQ(python("print(open('mine.txt').read(), end='')").output, "hello");
  const Result spied = python("open('" + secret.string() + "')");
  EXPECT_NE(spied.output.find("FileNotFoundError"), std::string::npos) << spied.output;
}

TEST_F(Confined, writes_only_where_it_may) {
  const std::string write = "open('out.txt', 'w').write('x')";
  EXPECT_NE(python(write).exit_code, 0);
  EXPECT_FALSE(fs::exists(folder_.path() / "own/out.txt"));
  // It is another user where we are root.
  fs::permissions(folder_.path() / "own", fs::perms::all);
  limits_.may_write = true;
  EXPECT_EQ(python(write).exit_code, 0);
  EXPECT_TRUE(fs::exists(folder_.path() / "own/out.txt"));
}

TEST_F(Confined, fills_its_own_tmp_at_most) {
  const Result full = python("open('/tmp/big', 'wb').write(bytes(8 << 20))");
  EXPECT_NE(full.exit_code, 0) << full.output;
}

TEST_F(Confined, has_so_many_processes_and_no_more) {
  const Result forked = python(R"(
import os, signal
children = []
try:
    for _ in range(200):
        child = os.fork()
        if child == 0:
            signal.pause()
        children.append(child)
except OSError:
    print('refused after', len(children) < 41)
for child in children:
    os.kill(child, signal.SIGKILL)
)");
  EXPECT_EQ(forked.output, "refused after True\n");
}

// Where we may make control groups is for whoever runs the tests to say.
const char* place_for_groups() { return std::getenv("FAULTRIG_CONTROL_GROUP"); }

// Each of the four may have what it takes; together they may not.
TEST_F(Confined, has_so_much_memory_for_all_its_processes_together) {
  if (place_for_groups() == nullptr) GTEST_SKIP() << "FAULTRIG_CONTROL_GROUP names no group";
  fs::path folder;
  {
    const live::ControlGroup group(place_for_groups(), 100);
    folder = group.folder();
    limits_.group = folder.string();
    const std::string hungry = R"(
import os, signal, time
children = []
for _ in range(4):
    child = os.fork()
    if child == 0:
        held = b"x" * (50 << 20)
        time.sleep(60)
    children.append(child)
print(os.waitpid(-1, 0)[1] == signal.SIGKILL, flush=True)
for child in children:
    try:
        os.kill(child, signal.SIGKILL)
    except ProcessLookupError:
        pass
)";
    EXPECT_EQ(python(hungry).output, "True\n");
  }
  EXPECT_FALSE(fs::exists(folder));
}

TEST(ControlGroups, of_a_process_that_was_killed_are_removed_by_the_next_one) {
  if (place_for_groups() == nullptr) GTEST_SKIP() << "FAULTRIG_CONTROL_GROUP names no group";
  const fs::path left = fs::path(place_for_groups()) / "faultrig-left";
  fs::create_directory(left);
  const live::ControlGroup first(place_for_groups(), 100), second(place_for_groups(), 100);
  EXPECT_FALSE(fs::exists(left));
  EXPECT_TRUE(fs::exists(first.folder()));
}

TEST(ControlGroups, are_refused_where_there_are_none) {
  const end_to_end::ScratchFolder folder;
  EXPECT_THROW(live::ControlGroup(folder.path(), 100), EnvironmentError);
  EXPECT_TRUE(fs::is_empty(folder.path()));
  EXPECT_THROW(live::ControlGroup(folder.path() / "nowhere", 100), EnvironmentError);
}

TEST_F(Confined, reaches_no_server) {
  const int server = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = ::htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  ASSERT_EQ(::bind(server, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(::listen(server, 1), 0);
  ASSERT_EQ(::getsockname(server, reinterpret_cast<sockaddr*>(&address), &size), 0);
  const std::string port = std::to_string(::ntohs(address.sin_port));
  const std::string connect =
      "import socket; socket.create_connection(('127.0.0.1', " + port + "), 2)";
  EXPECT_EQ(end_to_end::run({"/usr/bin/python3", "-c", connect}, folder_.path()).exit_code, 0);
  const Result confined = python(connect);
  EXPECT_NE(confined.exit_code, 0) << confined.output;
  ::close(server);
}

TEST_F(Confined, says_how_it_ended) {
  EXPECT_EQ(python("raise SystemExit(7)").exit_code, 7);
  EXPECT_EQ(python("import os; os.abort()").exit_code, 128 + SIGABRT);
  const Result missing = end_to_end::run(command({"no-such-language"}), folder_.path());
  EXPECT_NE(missing.output.find(confinement_error_prefix()), std::string::npos) << missing.output;
  const Result not_built = end_to_end::run(command({"./not-built"}), folder_.path());
  EXPECT_EQ(not_built.output.find(confinement_error_prefix()), std::string::npos)
      << not_built.output;
  EXPECT_EQ(not_built.exit_code, 127);
}

TEST_F(Confined, never_sees_the_mark_of_what_the_machine_refuses) {
  ::setenv(confinement_token_variable, "4711", 1);
  const Result missing = end_to_end::run(command({"no-such-language"}), folder_.path());
  const Result spied = python(R"(
import glob
for name in glob.glob('/proc/[0-9]*/environ') + glob.glob('/proc/[0-9]*/cmdline'):
    try:
        print(name, '47' '11' in open(name).read())
    except OSError:
        print(name, False)
)");
  ::unsetenv(confinement_token_variable);
  EXPECT_NE(missing.output.find("faultrig_confine[4711] cannot find"), std::string::npos)
      << missing.output;
  EXPECT_NE(spied.output.find("cmdline False"), std::string::npos) << spied.output;
  EXPECT_EQ(spied.output.find("True"), std::string::npos) << spied.output;
}

// Within a confined program no namespaces can be made, as in most containers.
TEST_F(Confined, has_limits_where_namespaces_are_forbidden) {
  fs::copy_file(end_to_end::program(confining_program), folder_.path() / "own/confine");
  Confinement inner = limits_;
  inner.folder = "/submission";
  const auto again = confined_command(
      "./confine", inner, {"/usr/bin/python3", "-c", "import socket; print(1); socket.socket()"});
  const Result limited = end_to_end::run(command(again), folder_.path());
  EXPECT_TRUE(limited.output.ends_with("1\n")) << limited.output;
  EXPECT_NE(limited.output.find("PermissionError"), std::string::npos) << limited.output;
  std::vector<std::string> told = confined_command("./confine", inner, {});
  told.insert(told.begin() + 1, "--tell");
  const Result how = end_to_end::run(command(told), folder_.path());
  EXPECT_TRUE(how.output.starts_with("with limits only")) << how.output;
}

}  // namespace
}  // namespace faultrig
