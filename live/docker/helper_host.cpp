#include "live/docker/helper_host.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

#include "harness/errors.hpp"
#include "live/agent/followed_file.hpp"
#include "live/agent/requests.hpp"
#include "live/agent/serving.hpp"
#include "live/docker/meeting.hpp"
#include "live/docker/open_folder.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

std::string meet(const MeetRequest& request) {
  return meet_client(request.port, request.word, request.patience);
}

std::vector<std::string> arrivals_of(const ArrivalsRequest& request) {
  return arrivals(request.port, request.from_address);
}

// The file is the engine's, bound in: it cannot be replaced, only written to.
void add_names(const fs::path& hosts, const std::string& lines) {
  std::ofstream file(hosts, std::ios::app);
  file << lines;
  if (!file.flush()) throw EnvironmentError("cannot write", hosts.string(), errno);
}

}  // namespace

AgentMessage HelperHost::handle(const AgentMessage& request) {
  return answer_or_refusal([&] { return answer(request); });
}

AgentMessage HelperHost::answer(const AgentMessage& request) {
  switch (request.verb) {
    case AgentVerb::hello:
      return to_message(hello());
    case AgentVerb::set_up:
      return to_message(set_up(from_message<SetUpRequest>(request)));
    case AgentVerb::meet:
      return {AgentVerb::done, 0, 0, {meet(from_message<MeetRequest>(request))}};
    case AgentVerb::arrivals:
      return {AgentVerb::done, 0, 0, arrivals_of(from_message<ArrivalsRequest>(request))};
    case AgentVerb::news:
      return to_message(news(from_message<NewsRequest>(request)));
    case AgentVerb::link:
    case AgentVerb::shape:
    case AgentVerb::counters:
    case AgentVerb::heal:
    case AgentVerb::probe:
      return links_.answer(request, node_);
    case AgentVerb::end:
      links_.undo();
      return {};
    case AgentVerb::start:
    case AgentVerb::kill:
    case AgentVerb::pause:
    case AgentVerb::resume:
    case AgentVerb::clock:
    case AgentVerb::clock_offset:
    case AgentVerb::remarks:
    case AgentVerb::tell:
    case AgentVerb::told:
    case AgentVerb::power_off:
    case AgentVerb::done:
    case AgentVerb::refused:
      break;
  }
  throw EnvironmentError("cannot understand", "a request that the helper does not support", EPROTO);
}

HelloAnswer HelperHost::hello() const {
  HelloAnswer hello;
  hello.no_filter = PacketFilter::obstacle(table_);
  return hello;
}

SetUpAnswer HelperHost::set_up(const SetUpRequest& request) {
  node_ = request.node;
  for (const fs::path& folder : {folder_, folder_ / "data"}) make_open_folder(folder);
  add_names(hosts_, request.names);
  SetUpAnswer answer;
  answer.no_packet = "links cannot be cut";
  if (request.cuts_links) {
    const FilterPlan plan{table_, request.peers, request.clients, request.port, std::nullopt};
    answer.no_packet = links_.set_up(plan, ShaperTrial::here);
  }
  return answer;
}

// The engine, not the helper, knows the state of the node.
NewsAnswer HelperHost::news(const NewsRequest& request) const {
  return {NodeStatus{}, news_of(request, folder_)};
}

}  // namespace faultrig::live
