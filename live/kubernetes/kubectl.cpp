#include "live/kubernetes/kubectl.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>

#include <array>
#include <cerrno>
#include <sstream>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "live/spawn/posix.hpp"
#include "live/url_text.hpp"

namespace faultrig::live {
namespace {

// Leaves out warnings and kubectl's log, whose lines begin like "E1227 00:44:38".
std::string essence_of(const std::string& errors) {
  std::istringstream lines(errors);
  std::string essence, last;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty()) continue;
    last = line;
    const bool is_log = line.find_first_not_of("0123456789", 1) == 5 && line[5] == ' ';
    if (is_log || line.starts_with("Warning:")) continue;
    essence += (essence.empty() ? "" : " ") + line;
  }
  return shown(essence.empty() ? last : essence, 1000);
}

}  // namespace

std::vector<std::string> Kubectl::command(const std::vector<std::string>& arguments) const {
  std::vector<std::string> words = {"kubectl", "--context=" + context, "--namespace=" + name_space};
  words.insert(words.end(), arguments.begin(), arguments.end());
  return words;
}

std::string Kubectl::pods_path() const {
  return fmt::format("/api/v1/namespaces/{}/pods", url_encoded(name_space));
}

void Kubectl::expect_own_namespace(const Value& object, const std::string& action) const {
  if (const Value* const items = object.find("items"); items != nullptr && items->is_list()) {
    for (const Value& item : items->as_list()) expect_own_namespace(item, action);
  }
  const Value* const metadata = object.find("metadata");
  if (metadata == nullptr) return;
  const std::string found = metadata->string_or("namespace", name_space);
  if (found == name_space) return;
  throw EnvironmentError(
      action,
      fmt::format("in namespace {} of context {}: kubectl returned {} of namespace {}", name_space,
                  context, shown(metadata->string_or("name", "")), shown(found)),
      0, "check whether the kubectl on PATH is a wrapper that adds flags");
}

Value Kubectl::json(const std::vector<std::string>& arguments, const std::string& action) const {
  const KubectlResult result = KubectlCall(*this, arguments).finish();
  if (!result.has_succeeded) throw failure(action, result.errors);
  try {
    Value object = parse_json(result.output);
    expect_own_namespace(object, action);
    return object;
  } catch (const JsonError& error) {
    throw failure(action, fmt::format("kubectl's output is not valid JSON ({})", error.what()));
  }
}

EnvironmentError Kubectl::failure(const std::string& action, const std::string& errors) const {
  const auto says = [&](const char* words) { return errors.find(words) != std::string::npos; };
  std::string hint;
  if (says("cannot run kubectl")) {
    hint = "install kubectl and put it on PATH";
  } else if (says("PodSecurity")) {
    hint = fmt::format(
        "the agent must be privileged, which this command allows: kubectl --context {} label "
        "--overwrite namespace {} pod-security.kubernetes.io/enforce=privileged",
        context, name_space);
  } else if (says("context") && (says("does not exist") || says("not found"))) {
    hint = "`kubectl config get-contexts` lists the contexts";
  } else if (says("forbidden: User")) {
    hint = "ask for the rights that docs/kubernetes.md lists";
  } else if (says("connect") || says("did not respond")) {
    hint = fmt::format("check the API server with `kubectl --context {} cluster-info`", context);
  }
  return {action, fmt::format("in namespace {} of context {}: {}", name_space, context, errors), 0,
          hint};
}

KubectlCall::KubectlCall(const Kubectl& kubectl, const std::vector<std::string>& arguments,
                         const std::string& input, std::chrono::seconds timeout)
    : output_(memory_file()),
      process_(kubectl.command(arguments), memory_file(input), duplicate_of(output_)),
      timeout_(timeout),
      deadline_(std::chrono::steady_clock::now() + timeout) {}

std::optional<KubectlResult> KubectlCall::poll(std::chrono::milliseconds wait) {
  if (const std::optional<int> code = process_.wait(wait)) {
    return KubectlResult{code == 0, content_of_memory_file(output_), essence_of(process_.errors())};
  }
  if (std::chrono::steady_clock::now() < deadline_) return std::nullopt;
  return KubectlResult{false, "",
                       fmt::format("kubectl did not respond within {} s", timeout_.count())};
}

KubectlResult KubectlCall::finish() {
  while (true) {
    if (std::optional<KubectlResult> result = poll(std::chrono::seconds(1))) return *result;
  }
}

KubectlStream::KubectlStream(const Kubectl& kubectl, const std::vector<std::string>& arguments,
                             std::string what)
    : what_(std::move(what)) {
  auto [their_input, our_input] = make_pipe();
  auto [our_output, their_output] = make_pipe();
  input_ = std::move(our_input);
  output_ = std::move(our_output);
  ::fcntl(input_.get(), F_SETFL, O_NONBLOCK);
  process_.emplace(kubectl.command(arguments), std::move(their_input), std::move(their_output));
}

void KubectlStream::write(std::string_view bytes, std::chrono::milliseconds timeout) {
  while (!bytes.empty()) {
    pollfd room{input_.get(), POLLOUT, 0};
    if (::poll(&room, 1, static_cast<int>(timeout.count())) == 0) throw loss();
    const ssize_t size = ::write(input_.get(), bytes.data(), bytes.size());
    if (size < 0 && errno != EAGAIN && errno != EINTR) throw loss();
    if (size > 0) bytes.remove_prefix(static_cast<std::size_t>(size));
  }
}

std::string KubectlStream::read(std::chrono::milliseconds timeout) {
  pollfd source{output_.get(), POLLIN, 0};
  if (::poll(&source, 1, static_cast<int>(timeout.count())) <= 0) return "";
  std::array<char, 65536> chunk{};
  const ssize_t size = ::read(output_.get(), chunk.data(), chunk.size());
  if (size <= 0) throw loss();
  return {chunk.data(), static_cast<std::size_t>(size)};
}

EnvironmentError KubectlStream::loss() {
  const bool has_ended = process_->wait(std::chrono::milliseconds(500)).has_value();
  std::string why = essence_of(process_->errors());
  if (why.empty()) why = has_ended ? "kubectl has exited" : "it stopped responding";
  return {"lost the connection to", fmt::format("{}: {}", what_, why), 0,
          "faults heal by themselves, and `faultrig clean` removes any agent pod that is left"};
}

}  // namespace faultrig::live
