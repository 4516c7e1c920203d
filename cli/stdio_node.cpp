// The program `faultrig_stdio`: runs somebody's program, which speaks over its standard input and
// output, as one node on the network (harness/plan/wrapped_commands.hpp has its command line).
//
// It finds out by the answer to `init` which kind it has: a stepped one gets timers, clocks and its
// disk from the host, like the bundled nodes; any other is a program of the Maelstrom protocol,
// which has its own, and only sends and receives.
//
// There are two forms of `init`: the documented one of Maelstrom, and one that also has `stepped`,
// which stepped programs cannot do without and strict readers of plain ones cannot do with. A
// program that ends at the first is started again and gets the other.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/node/maelstrom_services.hpp"
#include "harness/node/planted_bugs.hpp"
#include "live/stepped/protocol.hpp"
#include "live/stepped/stepped_node.hpp"
#include "targets/host/flags.hpp"
#include "targets/host/host.hpp"
#include "targets/host/plain_program.hpp"
#include "targets/host/trace_file.hpp"

namespace faultrig {
namespace {

constexpr std::chrono::seconds time_to_start{60};  // the run itself is less patient
constexpr std::chrono::seconds time_without_remark{5};

enum class InitForm { documented, stepped };

struct Arguments {
  host::HostOptions host;
  InitForm first_form = InitForm::stepped;
  NodeSettings settings;
  live::ProgramCommand command;
};

const std::vector<host::Flag>& flags() {
  static const std::vector<host::Flag> all = {
      {"node", "NAME", "this node's name", true},
      {"peers", "NAME=ADDRESS:PORT,...", "all nodes, this one included", true},
      {"data", "DIR", "folder for persistent data; created if it does not exist", true},
      {"trace", "FILE", "append trace lines to this file", false},
      {"seed", "N", "random seed passed in `init` (0)", false},
      {"bugs", "NAME,...", "planted bugs to switch on", false},
      {"workload", "NAME", "name of the workload", false},
      {"init", "FORM", "which `init` message to send first: documented, or stepped (the default)",
       false},
  };
  return all;
}

// Options may be many, and their values are JSON or plain text.
void add_option(const std::string& text, std::map<std::string, Value>& options) {
  const auto equals = text.find('=');
  if (equals == std::string::npos)
    throw UsageError(fmt::format("`--option {}` must have the form NAME=VALUE", text));
  Value& value = options[text.substr(0, equals)];
  try {
    value = parse_json(text.substr(equals + 1));
  } catch (const JsonError&) {
    value = Value(text.substr(equals + 1));
  }
}

Arguments read_arguments(const std::vector<std::string>& words) {
  Arguments arguments;
  std::vector<std::string> own;
  std::size_t at = 0;
  for (; at < words.size() && words[at] != "--"; ++at) {
    if (words[at] == "--option" && at + 1 < words.size()) {
      add_option(words[++at], arguments.settings.options);
    } else {
      own.push_back(words[at]);
    }
  }
  const host::Flags given(flags(), own);
  if (at + 1 >= words.size()) throw UsageError("the program is missing", "put it last, after --");
  arguments.command.assign(words.begin() + static_cast<std::ptrdiff_t>(at) + 1, words.end());
  arguments.host.self = given.text("node");
  arguments.host.peers = given.peers("peers");
  arguments.host.data_folder = given.text("data");
  arguments.host.trace_file = given.text("trace");
  arguments.host.seed = static_cast<std::uint64_t>(given.integer("seed", 0, INT64_MIN, INT64_MAX));
  arguments.settings.bugs = bug_names_in(given.text("bugs"));
  arguments.settings.workload = given.text("workload");
  if (given.text("init") == "documented") arguments.first_form = InitForm::documented;
  return arguments;
}

// All nodes, n10 behind n9.
std::vector<NodeName> names_of_nodes(const Arguments& arguments) {
  std::vector<NodeName> names;
  for (const auto& [name, address] : arguments.host.peers) names.push_back(name);
  std::ranges::stable_sort(names, {}, &NodeName::size);
  return names;
}

Value names_value(const std::vector<NodeName>& names) {
  return Value(Value::List(names.begin(), names.end()));
}

// With its newline.
std::string init_line(InitForm form, const Arguments& arguments) {
  if (form == InitForm::stepped) {
    Start start;
    start.self = arguments.host.self;
    for (const auto& [name, address] : arguments.host.peers) start.nodes.push_back(name);
    return live::encode_program_input(1, Clocks(NodeTime(0)), start, arguments.settings);
  }
  const Value body = Value::map({{"type", "init"},
                                 {"msg_id", host::init_msg_id},
                                 {"node_id", arguments.host.self},
                                 {"node_ids", names_value(names_of_nodes(arguments))}});
  return to_line({host::init_sender_name, arguments.host.self, body}) + "\n";
}

// A program that runs, and the first that it said.
struct Met {
  std::unique_ptr<live::ProgramProcess> process;
  bool is_stepped = false;
  std::string early_line = {};  // said before init_ok, with its newline; empty: that came first
};

// Kits leave out who sends. Throws SteppedProtocolError for what is no message.
Message first_message(const std::string& line, const NodeName& self) {
  try {
    return message_from_line(line);
  } catch (const JsonError&) {
    const live::ProgramLine said = live::parse_program_line(line, self);
    if (const auto* introduction = std::get_if<live::InitResponse>(&said)) {
      return {self, host::init_sender_name,
              Value::map({{"type", "init_ok"},
                          {"in_reply_to", host::init_msg_id},
                          {"stepped", introduction->is_stepped}})};
    }
    const auto* effect = std::get_if<Effect>(&said);
    const auto* send = effect == nullptr ? nullptr : std::get_if<SendEffect>(effect);
    if (send != nullptr) return send->message;
    throw live::SteppedProtocolError("its first message is not init_ok");
  }
}

Met hear_first_line(std::unique_ptr<live::ProgramProcess> process, const NodeName& self) {
  const std::string line(process->read_line());
  const Message message = first_message(line, self);
  if (!host::answers_init(message)) return {std::move(process), false, line + "\n"};
  const Value* stepped = message.body.find("stepped");
  return {std::move(process), stepped != nullptr && *stepped == Value(true)};
}

Met meet(live::ProgramPool& pool, const Arguments& arguments, InitForm form) {
  std::unique_ptr<live::ProgramProcess> process = pool.acquire(arguments.command);
  process->send_request(init_line(form, arguments), {time_to_start, time_to_start});
  if (!process->wait_for_output(live::ProgramProcess::Clock::now() + time_without_remark)) {
    host::log_line(arguments.host.self,
                   fmt::format("the program has printed nothing for {} s; it must reply to `init` "
                               "with init_ok and flush its output after every line",
                               time_without_remark.count()));
  }
  return hear_first_line(std::move(process), arguments.host.self);
}

bool may_like_the_other_form(const std::exception& failure) {
  return dynamic_cast<const host::InitRefused*>(&failure) != nullptr ||
         (dynamic_cast<const live::ProgramFailure*>(&failure) != nullptr &&
          dynamic_cast<const live::ProgramHangs*>(&failure) == nullptr);
}

// By the form that it can read. Where it can read neither, the first says what is wrong.
Met meet(live::ProgramPool& pool, const Arguments& arguments) {
  const bool begins_documented = arguments.first_form == InitForm::documented;
  try {
    return meet(pool, arguments, arguments.first_form);
  } catch (const std::exception& failure) {
    if (!may_like_the_other_form(failure)) throw;
    host::log_line(arguments.host.self,
                   fmt::format("after `init`: {}; restarting it with an `init` {} `stepped`",
                               failure.what(), begins_documented ? "with" : "without"));
    try {
      return meet(pool, arguments, begins_documented ? InitForm::stepped : InitForm::documented);
    } catch (const std::exception&) {
      // said by the first
    }
    throw;
  }
}

// The neighbours that the run suggests to each node, where it does.
std::vector<std::string> greetings(const Arguments& arguments) {
  const auto asked = arguments.settings.options.find("topology");
  if (asked == arguments.settings.options.end() || !asked->second.is_string()) return {};
  const Value neighbours = topology_of(asked->second.as_string(), names_of_nodes(arguments));
  if (neighbours.is_nil()) return {};
  const Value body = Value::map(
      {{"type", "topology"}, {"msg_id", host::init_msg_id + 1}, {"topology", neighbours}});
  return {to_line({host::init_sender_name, arguments.host.self, body})};
}

int run(const Arguments& arguments) {
  live::ProgramPool pool(live::ProgramProcess::Home::live_node);
  Met met = meet(pool, arguments);
  if (met.is_stepped) {
    met.process.reset();
    auto node = std::make_unique<live::SteppedNode>(pool, arguments.command, arguments.settings);
    host::log_line(arguments.host.self, host::says_ready);
    host::HostOptions options = arguments.host;
    options.stores_text = true;
    return host::run_host(std::move(node), options);
  }
  live::ProgramProcess& process = *met.process;
  host::PlainProgram program{process.input(), process.output(),
                             met.early_line + process.take_received(), met.early_line.empty(),
                             greetings(arguments)};
  program.describe_exit = [&] { return process.how_it_ended("it closed its standard output").how; };
  program.check_health = [&] { process.check_process_count(); };
  return host::run_plain_program(std::move(program), arguments.host);
}

}  // namespace
}  // namespace faultrig

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);
  std::string self = "faultrig_stdio";
  try {
    const faultrig::Arguments arguments = faultrig::read_arguments({argv + 1, argv + argc});
    self = arguments.host.self;
    return faultrig::run(arguments);
  } catch (const std::exception& error) {
    faultrig::host::log_line(self, error.what());
    return 1;
  }
}
