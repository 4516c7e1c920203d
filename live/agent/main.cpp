// faultrig_agent: started on a remote host by a run, over ssh; see agent.hpp.
//   faultrig_agent --folder FOLDER --table TABLE [--keep] [--disposable] [--unit UNIT]...
//   faultrig_agent --guard ...   with the same: started by that one through systemd; see undo.hpp
//   faultrig_agent live LIFE     the program of a node; see live/runner/node_life.hpp
//   faultrig_agent members ORDER   tells a system who belongs to it; live/runner/member_order.hpp
//   faultrig_agent kubernetes ...  in an agent pod; see pod_programs.hpp
#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>
#include <string>
#include <vector>

#include "harness/errors.hpp"
#include "harness/plan/unit_name.hpp"
#include "live/agent/agent.hpp"
#include "live/agent/pod_programs.hpp"
#include "live/agent/protocol.hpp"
#include "live/node/member_order.hpp"
#include "live/node/node_life.hpp"

namespace faultrig::live {
namespace {

int serve_on_standard(const AgentPlace& place, ClockState& clock) {
  return serve_agent(place, clock, 0, 1);
}

int run(const std::vector<std::string>& arguments) {
  if (arguments.size() == 2 && arguments[0] == "live") return live_as(node_life_from(arguments[1]));
  if (arguments.size() == 2 && arguments[0] == "members") {
    const MemberOrderThere order = member_order_from(arguments[1]);
    if (order.is_single_attempt) ::alarm(static_cast<unsigned>(single_attempt_timeout.count()));
    return tell_system(order) ? 0 : 1;
  }
  if (!arguments.empty() && arguments[0] == "kubernetes") {
    return run_pod_program({arguments.begin() + 1, arguments.end()});
  }
  AgentPlace place;
  bool is_guard = false;
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& word = arguments[i];
    const bool has_value = i + 1 < arguments.size();
    if (word == "--folder" && has_value) {
      place.folder = arguments[++i];
    } else if (word == "--table" && has_value) {
      place.table = arguments[++i];
    } else if (word == "--unit" && has_value && !unit_name(arguments[i + 1]).empty()) {
      place.units.push_back(unit_name(arguments[++i]));
    } else if (word == "--guard") {
      is_guard = true;
    } else if (word == "--keep") {
      place.keep_folder = true;
    } else if (word == "--disposable") {
      place.disposable = true;
    } else if (word == "--version") {
      fmt::print("faultrig_agent {}\n", agent_version);
      return 0;
    } else {
      fmt::print(stderr, "faultrig_agent: unknown argument {}\n", word);
      return 254;
    }
  }
  // What is removed at the end must be what a run made.
  if (place.folder.filename().string().find("faultrig-") != 0 || place.table.empty()) {
    fmt::print(stderr, "faultrig_agent: it is started by `faultrig run`, not by hand\n");
    return 254;
  }
  if (!place.units.empty() && ::geteuid() != 0) {
    fmt::print(stderr, "faultrig_agent: only root can kill and start units\n");
    return 254;
  }
  if (is_guard) {
    guard(place);
    return 0;
  }
  gain_namespace_rights();
  return run_watched(place, serve_on_standard);
}

}  // namespace
}  // namespace faultrig::live

int main(int count, char** arguments) {
  try {
    return faultrig::live::run({arguments + 1, arguments + count});
  } catch (const std::exception& error) {
    fmt::print(stderr, "faultrig_agent: {}\n", error.what());
  }
  return 255;
}
