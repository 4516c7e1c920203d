#include "live/node/service_desk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <netinet/tcp.h>

#include <algorithm>
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <condition_variable>
#include <future>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/node/maelstrom_services.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;
using std::chrono::milliseconds;

constexpr milliseconds connect_timeout{400};
constexpr milliseconds before_next_try{50};
constexpr milliseconds between_greetings{250};
constexpr int unacknowledged_ms = 1'000;  // then the connection is given up
constexpr milliseconds final_timeout{500};
constexpr std::size_t longest_request = std::size_t{64} << 20;

// What was heard of the nodes, by whoever asks.
class Reports {
 public:
  void take(const std::string& node, NodeHostReport state) {
    const std::lock_guard lock(mutex_);
    const std::int64_t life = state.life;
    lives_[node][life] = std::move(state);
    ++heard_[node];
    has_heard_.notify_all();
  }
  std::map<std::string, std::uint64_t> heard() {
    const std::lock_guard lock(mutex_);
    return heard_;
  }
  // Until each of these nodes has reported again.
  void await_next(const std::vector<std::string>& nodes,
                  const std::map<std::string, std::uint64_t>& before) {
    std::unique_lock lock(mutex_);
    has_heard_.wait_for(lock, final_timeout, [&] {
      return std::ranges::all_of(nodes, [&](const std::string& node) {
        const auto at = before.find(node);
        return heard_[node] > (at == before.end() ? 0 : at->second);
      });
    });
  }
  MessageCounts counts() {
    const std::lock_guard lock(mutex_);
    MessageCounts all;
    for (const auto& [node, lives] : lives_) {
      for (const auto& [life, state] : lives) all += state.counts;
    }
    return all;
  }
  // Each remark once, with the nodes that it was made of.
  std::map<std::string, std::vector<std::string>> remarks() {
    const std::lock_guard lock(mutex_);
    std::map<std::string, std::vector<std::string>> all;
    for (const auto& [node, lives] : lives_) {
      for (const auto& [life, state] : lives) {
        for (const std::string& remark : state.remarks) {
          std::vector<std::string>& nodes = all[remark];
          if (nodes.empty() || nodes.back() != node) nodes.push_back(node);
        }
      }
    }
    return all;
  }

 private:
  std::mutex mutex_;
  std::condition_variable has_heard_;
  std::map<std::string, std::map<std::int64_t, NodeHostReport>> lives_;  // by node
  std::map<std::string, std::uint64_t> heard_;                           // reports of each
};

// The connection with one node, made again whenever it breaks. Handlers of an earlier one find
// another `life_` and do nothing.
class DeskLine : public std::enable_shared_from_this<DeskLine> {
 public:
  DeskLine(asio::io_context& loop, ClientNetwork& network, MaelstromServices& services,
           Reports& reports, std::string node)
      : network_(network),
        services_(services),
        reports_(reports),
        node_(std::move(node)),
        socket_(loop),
        timer_(loop) {}

  void connect() {
    const std::uint64_t life = ++life_;
    is_connected_ = is_writing_ = false;
    received_.clear();
    waiting_.clear();
    error_code ignored;
    static_cast<void>(socket_.close(ignored));
    try {
      const NodeAddress address = network_.address_of(node_);
      socket_.assign(tcp::v4(), network_.open_client_socket(0));
      const tcp::endpoint endpoint(asio::ip::make_address_v4(address.ip), address.port);
      socket_.async_connect(endpoint, [self = shared_from_this(), life](error_code error) {
        if (life != self->life_) return;
        if (error) return self->connect_later(before_next_try);
        self->on_connected();
      });
      connect_later(connect_timeout);
    } catch (const std::exception&) {  // the machine may do better in a moment; else clients tell
      connect_later(before_next_try);
    }
  }

  // Also shows whether the connection still leads anywhere.
  void ask() {
    if (is_connected_) send(greeting_from(runner_name, node_));
  }
  bool is_connected() const { return is_connected_; }
  const std::string& node() const { return node_; }

 private:
  // One thing at a time: the next takes the place of what was to come.
  void after(milliseconds time, void (DeskLine::*what)()) {
    timer_.expires_after(time);
    timer_.async_wait([self = shared_from_this(), what, turn = ++turn_](error_code error) {
      if (!error && turn == self->turn_) (self.get()->*what)();
    });
  }
  void connect_later(milliseconds time) { after(time, &DeskLine::connect); }
  void ask_again() {
    ask();
    after(between_greetings, &DeskLine::ask_again);
  }

  void on_connected() {
    is_connected_ = true;
    error_code ignored;
    static_cast<void>(socket_.set_option(tcp::no_delay(true), ignored));
    using UserTimeout = asio::detail::socket_option::integer<IPPROTO_TCP, TCP_USER_TIMEOUT>;
    static_cast<void>(socket_.set_option(UserTimeout(unacknowledged_ms), ignored));
    for (const std::string_view name : maelstrom_service_names) {
      send(greeting_from(std::string(name), node_));
    }
    ask_again();
    read();
  }

  void read() {
    socket_.async_read_some(asio::buffer(chunk_), [self = shared_from_this(), life = life_](
                                                      error_code error, std::size_t size) {
      if (life != self->life_) return;
      self->received_.append(self->chunk_.data(), size);
      self->take_lines();
      if (error || self->received_.size() > longest_request) {
        return self->connect_later(before_next_try);
      }
      self->read();
    });
  }

  void take_lines() {
    std::size_t begin = 0;
    for (std::size_t end; (end = received_.find('\n', begin)) != received_.npos; begin = end + 1) {
      take(std::string_view(received_).substr(begin, end - begin));
    }
    received_.erase(0, begin);
  }

  void take(std::string_view line) {
    try {
      const Message message = message_from_line(line);
      if (auto state = parse_host_report(message)) {
        reports_.take(node_, *std::move(state));
      } else if (is_maelstrom_service(message.dest)) {
        send(services_.answer(message));
      }
    } catch (const JsonError&) {
      // The host of a node writes no such line; whatever else is at its address may.
    }
  }

  void send(const Message& message) {
    waiting_ += to_line(message) + "\n";
    write();
  }

  void write() {
    if (is_writing_ || waiting_.empty()) return;
    is_writing_ = true;
    writing_ = std::exchange(waiting_, {});
    asio::async_write(socket_, asio::buffer(writing_),
                      [self = shared_from_this(), life = life_](error_code error, std::size_t) {
                        if (life != self->life_) return;
                        self->is_writing_ = false;
                        if (!error) self->write();  // reading tells of the end
                      });
  }

  ClientNetwork& network_;
  MaelstromServices& services_;
  Reports& reports_;
  const std::string node_;
  tcp::socket socket_;
  asio::steady_timer timer_;
  std::uint64_t life_ = 0;
  std::uint64_t turn_ = 0;  // of the timer
  bool is_connected_ = false;
  bool is_writing_ = false;
  std::string received_, waiting_, writing_;
  std::array<char, 65'536> chunk_{};
};

// Partitions between nodes that never talk show nothing, and say so of themselves; what would show
// something is for us to say.
void note_idle_links(RunRecord& record) {
  const bool had_no_effect = std::ranges::any_of(record.faults, [](const FaultRecord& fault) {
    return fault.family == "partition" && !fault.took_effect;
  });
  if (!had_no_effect || record.messages->nodes > 0) return;
  record.hints.emplace_back(
      "the nodes never sent each other a message, so partitions between them have no effect; use "
      "--faults partition-clients to cut off clients");
}

}  // namespace

class MaelstromServiceHost::Implementation {
 public:
  Implementation(ClientNetwork& network, std::uint64_t seed)
      : network_(network), services_(Random(seed).fork("services")) {}
  ~Implementation() { close(); }

  void open(const std::vector<std::string>& nodes) {
    for (const std::string& node : nodes) {
      lines_.push_back(std::make_shared<DeskLine>(loop_, network_, services_, reports_, node));
      lines_.back()->connect();
    }
    thread_ = std::thread([this] { loop_.run(); });
  }

  void close() {
    loop_.stop();
    if (thread_.joinable()) thread_.join();
  }

  // The last word of every node that can still be asked.
  void ask_all() {
    const auto before = reports_.heard();
    std::promise<std::vector<std::string>> promised;
    asio::post(loop_, [&] {
      std::vector<std::string> asked;
      for (const auto& line : lines_) {
        if (!line->is_connected()) continue;
        line->ask();
        asked.push_back(line->node());
      }
      promised.set_value(std::move(asked));
    });
    reports_.await_next(promised.get_future().get(), before);
  }

  void note_in(RunRecord& record) {
    close();
    record.messages = reports_.counts();
    note_idle_links(record);
    for (const auto& [remark, nodes] : reports_.remarks()) {
      record.warnings.push_back(fmt::format("{}: {}", fmt::join(nodes, ", "), remark));
    }
  }

 private:
  ClientNetwork& network_;
  MaelstromServices services_;
  Reports reports_;
  asio::io_context loop_{1};
  std::vector<std::shared_ptr<DeskLine>> lines_;
  std::thread thread_;
};

MaelstromServiceHost::MaelstromServiceHost(ClientNetwork& network, std::uint64_t seed)
    : implementation_(std::make_unique<Implementation>(network, seed)) {}

MaelstromServiceHost::~MaelstromServiceHost() = default;

RunHooks MaelstromServiceHost::attach(RunParts& parts) {
  implementation_->open(parts.cluster.nodes());
  return {.on_progress = true};
}

void MaelstromServiceHost::on_progress(const RunProgress& progress) {
  if (progress.phase == RunPhase::stopping) implementation_->ask_all();
}

void MaelstromServiceHost::note_in(RunRecord& record) { implementation_->note_in(record); }

}  // namespace faultrig::live
