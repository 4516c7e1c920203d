#include "live/node_commands.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <functional>
#include <sstream>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "harness/crash/crash.hpp"
#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/secret.hpp"
#include "harness/random.hpp"
#include "live/host/plain_paths.hpp"
#include "live/node/member_order.hpp"
#include "live/node/node_life.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using Placeholders = std::map<std::string, std::string>;

constexpr const char* runner_program = "faultrig_agent";

std::vector<std::string> names_of(const std::vector<NodePlace>& places) {
  std::vector<std::string> names;
  for (const NodePlace& place : places) names.push_back(place.name);
  return names;
}

std::string did_you_mean(const std::string& word, const std::vector<std::string>& known) {
  const std::string nearest = nearest_word(word, known);
  if (!nearest.empty()) return fmt::format("did you mean `{}`?", nearest);
  return known.empty() ? "there are none" : fmt::format("known: {}", fmt::join(known, ", "));
}

void expect_known(const std::string& kind, const std::string& word,
                  const std::vector<std::string>& known, const std::string& file) {
  if (std::find(known.begin(), known.end(), word) == known.end())
    throw UsageError(fmt::format("unknown {} `{}`", kind, word), did_you_mean(word, known), file);
}

// The bugs planted on one node, of "NAME" (every node) and "NAME@node".
std::vector<std::string> bugs_on(const std::string& node, const RunPlan& plan) {
  std::vector<std::string> bugs;
  for (const std::string& text : plan.bugs) {
    const std::size_t at = text.find('@');
    if (at == std::string::npos || text.substr(at + 1) == node) bugs.push_back(text.substr(0, at));
  }
  return bugs;
}

void check_bugs(const RunPlan& plan, const TargetManifest& manifest,
                const std::vector<std::string>& nodes) {
  std::vector<std::string> known;
  for (const PlantedBug& bug : manifest.bugs) known.push_back(bug.name);
  for (const std::string& text : plan.bugs) {
    const std::size_t at = text.find('@');
    expect_known("planted bug of " + manifest.name, text.substr(0, at), known, plan.file);
    if (at != std::string::npos) expect_known("node", text.substr(at + 1), nodes, plan.file);
  }
}

// {workload:OPTION=DEFAULT}: an option of the workload, as the plan has it.
std::string workload_option(const RunPlan& plan, const std::string& form) {
  const std::size_t equals = form.find('=');
  const auto& options = plan.workload_options.entries();
  const auto option = options.find(form.substr(0, equals));
  if (option != options.end()) return word_of(option->second.value);
  if (equals != std::string::npos) return form.substr(equals + 1);
  throw UsageError(fmt::format("the plan gives no value for {{workload:{}}}", form),
                   fmt::format("write {{workload:{}=DEFAULT}}", form));
}

Placeholders common_placeholders(const RunPlan& plan, const TargetManifest& manifest,
                                 const std::vector<NodePlace>& places, const fs::path& programs) {
  Placeholders values = option_values(plan, manifest);
  std::vector<std::string> peers;
  for (const NodePlace& place : places)
    peers.push_back(fmt::format("{}={}:{}", place.name, place.address.ip, place.address.port));
  values["bin"] = fs::absolute(programs).string();
  values["manifest"] = fs::absolute(manifest.file).parent_path().string();
  values["nodes"] = fmt::format("{}", fmt::join(names_of(places), ","));
  values["peers"] = fmt::format("{}", fmt::join(peers, ","));
  values["workload"] = plan.workload;
  return values;
}

// The 2 of "n2" or "api-2". The only replica of a service has no number in its name.
std::string number_of_node(const std::string& name) {
  if (name.starts_with('n') && whole<unsigned>(name.substr(1))) return name.substr(1);
  const std::string last = name.substr(name.rfind('-') + 1);
  return whole<unsigned>(last) ? last : "1";
}

void add_node_placeholders(Placeholders& values, const NodePlace& place, const RunPlan& plan,
                           bool id_is_option) {
  values["node"] = place.name;
  values["address"] = place.address.ip;
  values["port"] = std::to_string(place.address.port);
  values["data"] = place.data().string();
  values["trace"] = place.trace().string();
  // Below 2^63: many programs read a signed number.
  if (!id_is_option) values["id"] = number_of_node(place.name);
  values["seed"] =
      std::to_string(Random(plan.seed.value_or(0)).fork("node").fork(place.name).next() >> 1);
  values["bugs"] = fmt::format("{}", fmt::join(bugs_on(place.name, plan), ","));
}

// Whatever of the command and its environment is a file must stay visible in the node.
std::vector<std::string> visible_paths(const NodeProgram& program, const Placeholders& values) {
  std::vector<std::string> paths{program.folder, values.at("bin"), values.at("manifest")};
  std::error_code no_link;  // as with_reference_nodes makes them
  const fs::path runner = fs::read_symlink(fs::path(values.at("bin")) / runner_program, no_link);
  if (runner.is_absolute()) paths.push_back(runner.parent_path());
  if (!values.at("packages").empty()) paths.push_back(values.at("packages"));
  for (const fs::path& linked : programs_on_host(values.at("packages"))) {
    const fs::path folder = fs::weakly_canonical(linked).parent_path();
    paths.push_back(linked);
    paths.push_back(folder.string().ends_with("bin") ? folder.parent_path() : folder);
  }
  const auto add_if_path = [&](const std::string& text) {
    if (text.rfind('/', 0) != 0 || ::access(text.c_str(), F_OK) != 0) return;
    // A program of a Python virtual environment needs all of that environment.
    const fs::path environment = fs::path(text).parent_path().parent_path();
    const bool is_in_environment = environment.parent_path() != environment.root_path() &&
                                   ::access((environment / "pyvenv.cfg").c_str(), F_OK) == 0;
    const std::string path = is_in_environment ? environment.string() : text;
    // A link may lead to a part of /tmp that the node does not see otherwise.
    std::error_code missing;
    const std::string target = fs::canonical(path, missing);
    if (target != path && target.starts_with("/tmp/")) paths.push_back(target);
    paths.push_back(path);
  };
  for (const auto* words : {&program.command, &program.words_within}) {
    for (const std::string& argument : *words) {
      add_if_path(argument);
      add_if_path(argument.substr(argument.find('=') + 1));
      add_if_path(find_program(argument));
    }
  }
  for (const std::string& entry : program.environment) {
    const std::string value = entry.substr(entry.find('=') + 1);
    add_if_path(value);
    if (!strings::contains(value, ":")) continue;
    // A search path, such as PYTHONPATH. All of /tmp must not become visible because of one.
    for (const std::string_view part : strings::split(value, ':')) {
      if (part.starts_with("/tmp/") && part.size() > 5) add_if_path(std::string(part));
    }
  }
  return paths;
}

// A build that an option names, by its program or by its bin folder, needs the lib and share
// folders beside that one.
void add_builds(const TargetManifest& manifest, const Placeholders& values,
                std::vector<std::string>& visible) {
  for (const auto& option : manifest.options.entries()) {
    const std::string& text = values.at(option.first);
    std::error_code missing;
    fs::path folder = text.starts_with('/') ? fs::canonical(text, missing) : fs::path();
    if (!fs::is_directory(folder, missing)) folder = folder.parent_path();
    if (folder.filename() != "bin" && folder.filename() != "sbin") continue;
    // All of /tmp must not become visible because of /tmp/bin.
    const fs::path build = folder.parent_path();
    if (build.parent_path() != build.root_path()) visible.push_back(build);
  }
}

using FillIn = PlaceholderFiller;

Value filled_request(const Value& request, const FillIn& fill_in) {
  return filled_in(request, [&](const std::string& text) { return fill_in.argument(text); });
}

// The file that says that the node was set up.
fs::path mark_of(const NodePlace& place) { return place.folder / "set-up"; }

NodeLife life_of(const TargetManifest& manifest, const NodePlace& place, const FillIn& fill_in) {
  NodeLife life;
  life.mark = mark_of(place);
  life.folder = place.data();
  life.directory = fill_in.argument(manifest.directory);
  for (const NodeFile& file : manifest.files) {
    life.files.emplace_back(fill_in.argument(file.path), fill_in.text(file.text));
  }
  life.setup = fill_in.command(manifest.setup);
  life.setup_within = manifest.setup_within;
  for (const NodeCommand& process : manifest.processes) {
    life.processes.push_back({process.name, fill_in.command(process.command)});
  }
  if (life.processes.empty()) {
    life.processes.push_back({manifest.name, fill_in.command(manifest.command)});
  }
  life.user = manifest.user;
  life.ready = fill_in.command(manifest.ready_command);
  life.leader = fill_in.command(manifest.leader_command);
  life.position = fill_in.command(manifest.catch_up.command);
  return life;
}

// A request is sent by the runner itself, like that of an operator.
std::vector<std::string> status_query(const MemberOrder& query, const NodePlace& place,
                                      const fs::path& programs, const FillIn& fill_in) {
  if (query.request.is_nil()) return fill_in.command(query.command);
  MemberOrderThere there;
  there.request = filled_request(query.request, fill_in);
  there.peers = {{place.name, place.address.ip, place.address.port}};
  there.is_single_attempt = true;
  return {(fs::absolute(programs) / runner_program).string(), "members", to_text(there)};
}

void add_bootstrap(NodeLife& life, const TargetManifest& manifest,
                   const std::vector<NodePlace>& places, const FillIn& fill_in) {
  life.bootstrap = fill_in.command(manifest.bootstrap);
  if (life.bootstrap.empty() || !manifest.ready_when_port_accepts) return;
  for (const NodePlace& place : places) {
    life.awaited.push_back(fmt::format("{}:{}", place.address.ip, place.address.port));
  }
}

// One program a node, whose command `make` says.
using MakeCommand = std::function<void(NodeProgram&, const NodePlace&, const FillIn&)>;
std::vector<NodeProgram> programs_by(const RunPlan& plan, const TargetManifest& manifest,
                                     const std::vector<NodePlace>& places, const fs::path& programs,
                                     const MakeCommand& make, Placeholders values = {}) {
  check_bugs(plan, manifest, names_of(places));
  values.merge(common_placeholders(plan, manifest, places, programs));
  const BackendTraits traits = traits_of(plan.backend);
  const bool runs_on_this_host = !traits.runs_in_containers && !traits.uses_remote_hosts;
  std::vector<NodeProgram> all;
  for (const NodePlace& place : places) {
    add_node_placeholders(values, place, plan, manifest.options.has("id"));
    NodeProgram program;
    program.name = place.name;
    program.folder = place.data().string();
    const FormedValue formed = [&](const std::string& name, const std::string& form) {
      if (name == "workload") return std::optional(workload_option(plan, form));
      return formed_value(name, form, places, place.name);
    };
    const FillIn fill_in(values, formed, runs_on_this_host);
    make(program, place, fill_in);
    for (const auto& [key, value] : manifest.environment)
      program.environment.push_back(key + "=" + fill_in.variable(value));
    const std::string libraries = library_path(manifest.packages_folder);
    if (!libraries.empty() && !manifest.environment.contains("LD_LIBRARY_PATH")) {
      program.environment.push_back("LD_LIBRARY_PATH=" + libraries);
    }
    program.visible = visible_paths(program, values);
    add_builds(manifest, values, program.visible);
    program.visible.push_back(place.folder.string());
    keep_aliases_visible(program.visible);
    all.push_back(std::move(program));
  }
  return all;
}

// The program becomes a runner, which starts what the manifest says.
void live_through_runner(NodeProgram& program, const NodeLife& life, const fs::path& programs) {
  const auto mention = [&](const std::vector<std::string>& words) {
    program.words_within.insert(program.words_within.end(), words.begin(), words.end());
  };
  for (const NodeLife::Process& process : life.processes) mention(process.command);
  mention(life.setup);
  mention(life.bootstrap);
  mention(life.ready);
  mention(life.leader);
  mention(life.position);
  mention(life.status);
  if (!life.directory.empty()) mention({life.directory});
  program.command = {(fs::absolute(programs) / runner_program).string(), "live", to_text(life)};
}

// The program that sends `order` once to `host`. Its placeholders are those of `subject`.
NodeProgram single_attempt(const RunPlan& plan, const TargetManifest& manifest,
                           const std::vector<NodePlace>& places, const fs::path& programs,
                           const MemberOrder& order, const NodePlace& host,
                           const NodePlace& subject, Placeholders more) {
  const MakeCommand make = [&](NodeProgram& program, const NodePlace&, const FillIn& fill_in) {
    MemberOrderThere there;
    there.folder = program.folder = host.data();
    there.command = program.words_within = fill_in.command(order.command);
    there.request = filled_request(order.request, fill_in);
    there.peers = {{host.name, host.address.ip, host.address.port}};
    there.is_single_attempt = true;
    program.command = {(fs::absolute(programs) / runner_program).string(), "members",
                       to_text(there)};
  };
  std::vector<NodeProgram> all =
      programs_by(plan, manifest, places, programs, make, std::move(more));
  return std::move(*std::ranges::find(all, subject.name, &NodeProgram::name));
}

// The program that an option names is somebody else's, and the summary may say where to get it.
std::string how_to_get_program(const TargetManifest& manifest) {
  for (const auto& [name, entry] : manifest.options.entries()) {
    if (manifest.command.empty() || manifest.command.front() != "{" + name + "}") continue;
    return fmt::format("install it, or name it with --set target.{}=PATH{}{}", name,
                       manifest.summary.empty() ? "" : ". The target: ", manifest.summary);
  }
  return fmt::format("build it, or correct `command` in {}", manifest.file);
}

}  // namespace

std::string library_path(const fs::path& packages) {
  if (packages.empty()) return "";
  std::vector<std::string> folders;
  for (const fs::path& parent : {packages / "usr/lib", packages / "lib"}) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(parent, error)) {
      if (entry.path().filename().string().ends_with("-linux-gnu")) folders.push_back(entry.path());
    }
    if (!error) folders.push_back(parent);
  }
  return fmt::format("{}", fmt::join(folders, ":"));
}

std::vector<fs::path> programs_on_host(const fs::path& packages) {
  std::vector<fs::path> programs;
  if (packages.empty()) return programs;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(packages / "programs", missing)) {
    const fs::path target = fs::read_symlink(entry, missing);
    if (target.is_absolute()) programs.push_back(target);
  }
  return programs;
}

std::string word_of(const Value& value) {
  return value.is_string() ? value.as_string() : value.to_string();
}

std::optional<std::string> formed_value(const std::string& name, const std::string& form,
                                        const std::vector<NodePlace>& places,
                                        const std::string& self) {
  if (name == "address") {
    for (const NodePlace& place : places) {
      if (place.name == form) return place.address.ip;
    }
    throw UsageError(fmt::format("{{address:{}}} names no node of this run or this service", form),
                     "for another service, write {SERVICE.address} or {SERVICE.addresses}");
  }
  if (name != "peers" && name != "others") return std::nullopt;
  const bool has_own_separator = !form.empty() && (form.back() == ' ' || form.back() == '\n');
  std::string text;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (name == "others" && places[i].name == self) continue;
    if (!text.empty() && !has_own_separator) text += ",";
    std::string one = strings::replace_all(form, "NAME", places[i].name);
    one = strings::replace_all(one, "ADDRESS", places[i].address.ip);
    one = strings::replace_all(one, "PORT", std::to_string(places[i].address.port));
    text += strings::replace_all(one, "ID", std::to_string(i + 1));
  }
  return text;
}

std::vector<NodeProgram> node_programs(const RunPlan& plan, const TargetManifest& manifest,
                                       const std::vector<NodePlace>& places,
                                       const fs::path& programs) {
  if (manifest.command.empty())
    throw UsageError("the manifest has no `command`", "", manifest.file);
  return programs_by(
      plan, manifest, places, programs,
      [&](NodeProgram& program, const NodePlace& place, const FillIn& fill_in) {
        if (has_life(manifest)) {
          NodeLife life = life_of(manifest, place, fill_in);
          life.setup_within *= clock_speed(plan);  // it holds in real time
          if (place.name == places.front().name) add_bootstrap(life, manifest, places, fill_in);
          life.status = status_query(manifest.status.query, place, programs, fill_in);
          live_through_runner(program, life, programs);
        } else {
          program.command = fill_in.command(manifest.command);
        }
        if (manifest.environment.contains(sdk_output_variable)) return;
        program.environment.push_back(
            fmt::format("{}={}", sdk_output_variable, (place.folder / sdk_output_file).string()));
      });
}

std::vector<NodeProgram> member_programs(const RunPlan& plan, const TargetManifest& manifest,
                                         const std::vector<NodePlace>& places,
                                         const fs::path& programs, MemberChange change) {
  const bool joins = change == MemberChange::add;
  const MemberOrder& order = joins ? manifest.membership.add : manifest.membership.remove;
  return programs_by(plan, manifest, places, programs,
                     [&](NodeProgram& program, const NodePlace& place, const FillIn& fill_in) {
                       const bool is_new = joins && !manifest.membership.keeps_data;
                       MemberOrderThere there{
                           place.data().string(), is_new, {mark_of(place).string()}, {}, {}, {}};
                       there.command = fill_in.command(order.command);
                       there.request = filled_request(order.request, fill_in);
                       for (const NodePlace& other : places) {
                         there.peers.push_back({other.name, other.address.ip, other.address.port});
                       }
                       program.words_within = there.command;
                       program.command = {(fs::absolute(programs) / runner_program).string(),
                                          "members", to_text(there)};
                     });
}

NodeProgram action_program(const RunPlan& plan, const TargetManifest& manifest,
                           const std::vector<NodePlace>& places, const fs::path& programs,
                           const ManifestAction& action, const NodePlace& node,
                           const NodePlace& other) {
  MemberOrder order = action.order;
  // By default, curl exits with 0 whatever the server responds.
  std::vector<std::string>& words = order.command;
  const auto is_about_failure = [](const std::string& word) {
    return word.starts_with("--fail") || word == "--no-fail";
  };
  if (!words.empty() && fs::path(words.front()).filename() == "curl" &&
      std::ranges::none_of(words, is_about_failure)) {
    words.emplace_back("--fail");
  }
  return single_attempt(plan, manifest, places, programs, order, node, node,
                        {{"other", other.name},
                         {"other_id", other.name.substr(1)},
                         {"other_address", other.address.ip}});
}

NodeProgram removal_program(const RunPlan& plan, const TargetManifest& manifest,
                            const std::vector<NodePlace>& places, const fs::path& programs,
                            const NodePlace& node, const NodePlace& other) {
  return single_attempt(plan, manifest, places, programs, manifest.membership.remove, node, other,
                        {});
}

std::map<std::string, std::string> option_values(const RunPlan& plan,
                                                 const TargetManifest& manifest) {
  const Options options = revealed_target_options(plan, manifest);
  Placeholders values;
  for (const auto& [name, entry] : options.entries()) {
    // It may say where a program is, and by default that is among the packages.
    values[name] =
        strings::replace_all(word_of(entry.value), "{packages}", manifest.packages_folder);
  }
  values.try_emplace("packages", manifest.packages_folder);
  return values;
}

bool has_life(const TargetManifest& manifest) {
  return !manifest.processes.empty() || !manifest.files.empty() || !manifest.setup.empty() ||
         manifest.user != 0 || !manifest.ready_command.empty() || !manifest.bootstrap.empty() ||
         !manifest.leader_command.empty() || !manifest.catch_up.command.empty() ||
         manifest.status.query.is_given() || !manifest.directory.empty() ||
         std::ranges::any_of(manifest.services, has_life, &Service::node);
}

std::string find_program(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  const char* path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "/usr/bin:/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    const std::string file = folder + "/" + name;
    std::error_code error;
    if (::access(file.c_str(), X_OK) == 0 && !fs::is_directory(file, error)) return file;
  }
  return "";
}

void expect_executable(const NodeProgram& program, const TargetManifest& manifest) {
  const std::string& name = program.command[0];
  const std::string object =
      fmt::format("{}, the program of target {} (node {})", name, manifest.name, program.name);
  const std::string hint = how_to_get_program(manifest);
  const std::string file = find_program(name);
  if (file.empty()) throw EnvironmentError("cannot find", object + " in PATH", 0, hint);
  if (file.front() != '/') {
    throw EnvironmentError("cannot run", object, ENOENT,
                           "refer to a program next to the manifest as {manifest}/NAME");
  }
  struct stat about {};
  if (::stat(file.c_str(), &about) != 0) throw EnvironmentError("cannot run", object, errno, hint);
  if (S_ISDIR(about.st_mode)) throw EnvironmentError("cannot run", object, EISDIR, hint);
  if (::access(file.c_str(), X_OK) != 0) {
    throw EnvironmentError("cannot run", object, errno,
                           fmt::format("make it executable with `chmod +x {}`", file));
  }
}

}  // namespace faultrig::live
