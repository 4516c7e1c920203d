// The requests of protocol.hpp and their answers as structs. Each lists its fields once, and that
// list drives both to_message and from_message, so both ends agree on what a record holds.
//
// from_message reads what another program wrote and trusts nothing: it throws EnvironmentError
// (EPROTO) for a text too many, too few, or of another form. Texts named `no_...` say why something
// cannot be done; they are empty where it can. Requests without fields (kill, pause, heal ...) need
// no struct.
#pragma once

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "live/agent/packet_filter.hpp"
#include "live/agent/protocol.hpp"

namespace faultrig::live {

// Copies the fields of a record into a message, or out of one.
class RecordCodec {
 public:
  RecordCodec() = default;  // writes
  explicit RecordCodec(AgentMessage message) : message_(std::move(message)), is_reading_(true) {}

  // The field that is the message's number.
  void number(std::int64_t& field);
  void number(bool& field);
  void number(std::chrono::milliseconds& field);
  void number(LinkRule::Block& field);
  void number(NodeState& field);
  // Each of these fields is one text.
  template <typename... Fields>
  void texts(Fields&... fields) {
    (text(fields), ...);
  }
  // All remaining texts; each item has one for each of `members`.
  template <typename Item, typename... Members>
  void items(std::vector<Item>& all, Members... members) {
    for (std::size_t i = 0; is_reading_ ? !is_at_end() : i < all.size(); ++i) {
      Item& item = is_reading_ ? all.emplace_back() : all[i];
      texts(item.*members...);
    }
  }
  // The texts of protocol.hpp.
  void shape(LinkRule& rule);

  bool is_at_end() const { return is_reading_ && next_ == message_.texts.size(); }
  // Throws if some texts have not been read.
  AgentMessage finish();

 private:
  void text(std::string& field);
  void text(bool& field);
  void text(std::int64_t& field);
  void text(std::uint16_t& port);
  void text(Ipv4& address);
  void text(std::chrono::seconds& field);
  void text(FilterSide& field);
  void text(Ratio& field);
  void text(std::vector<std::string>& field);
  void text(std::vector<Ipv4>& field);
  void text(std::vector<NamedAddress>& field);
  void text(std::map<std::string, std::int64_t>& field);
  // Writes `written`, or sets the field to what `parse` makes of the next text.
  template <typename Field, typename Parse>
  void convert(Field& field, std::string written, const Parse& parse);

  AgentMessage message_;
  bool is_reading_ = false;
  std::size_t next_ = 0;
};

// A record without a `verb` is an answer.
template <typename Record>
AgentMessage to_message(Record record) {
  RecordCodec codec;
  record.fields(codec);
  AgentMessage message = codec.finish();
  if constexpr (requires { Record::verb; }) message.verb = Record::verb;
  return message;
}

template <typename Record>
Record from_message(const AgentMessage& message) {
  RecordCodec codec(message);
  Record record;
  record.fields(codec);
  codec.finish();
  return record;
}

// The answer to AgentVerb::hello. A helper knows only `no_filter`.
struct HelloAnswer {
  std::int64_t user = 0;  // user id of the agent
  std::string kernel;
  std::string machine;      // processor: "x86_64"
  std::string seen_client;  // our address as the host sees it
  std::string no_filter;    // no table in nftables
  std::string no_clock;     // no clock of the node's own
  std::string no_boot_time;
  std::string boot;  // boot id of the host

  void fields(RecordCodec& codec) {
    codec.number(user);
    codec.texts(kernel, machine, seen_client, no_filter, no_clock, no_boot_time, boot);
  }
};

// A helper needs no boots and has no clocks.
struct SetUpRequest {
  bool cuts_links = false;
  std::string node;
  std::uint16_t port = 0;
  std::vector<NamedAddress> peers;
  std::vector<NamedAddress> clients;
  std::string names;                     // lines for /etc/hosts
  std::vector<std::string> other_boots;  // boot ids of the other hosts
  bool clocks_lie = false;

  static constexpr AgentVerb verb = AgentVerb::set_up;
  void fields(RecordCodec& codec) {
    codec.number(cuts_links);
    codec.texts(node, port, peers, clients, names, other_boots, clocks_lie);
  }
};

struct SetUpAnswer {
  std::string no_packet;
  std::string no_clock;
  std::string no_power;

  void fields(RecordCodec& codec) { codec.texts(no_packet, no_clock, no_power); }
};

// Also sent as AgentVerb::tell.
struct StartRequest {
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=value"
  std::string folder;                    // of the node
  std::chrono::seconds since_boot{};     // for how long its machine has been up

  static constexpr AgentVerb verb = AgentVerb::start;
  void fields(RecordCodec& codec) {
    codec.texts(command, environment, folder, since_boot);
    if (command.empty()) throw EnvironmentError("cannot start", "no command", EINVAL);
  }
};

struct NewsRequest {
  struct File {
    std::string path;
    std::int64_t offset = 0;  // in bytes; what comes before is known
  };
  std::vector<File> files;

  static constexpr AgentVerb verb = AgentVerb::news;
  void fields(RecordCodec& codec) { codec.items(files, &File::path, &File::offset); }
};

struct NewsAnswer {
  struct Piece {
    std::int64_t offset = 0;  // where `text` begins in its file
    std::string text;
  };
  NodeStatus status;
  std::vector<Piece> pieces;  // one a file of the request, in its order

  void fields(RecordCodec& codec) {
    codec.number(status.state);
    codec.texts(status.how);
    codec.items(pieces, &Piece::offset, &Piece::text);
  }
};

// Cuts where packets arrive, and where they leave to a client.
struct LinkRequest {
  LinkRule::Block block = LinkRule::Block::none;
  FilterSide side = FilterSide::from;
  std::string name;  // of the peer or client
  Ratio loss{};

  static constexpr AgentVerb verb = AgentVerb::link;
  void fields(RecordCodec& codec) {
    codec.number(block);
    codec.texts(side, name);
    if (!codec.is_at_end()) codec.texts(loss);
  }
};

// Everything but blocks and loss, where packets leave.
struct ShapeRequest {
  std::string peer;
  LinkRule rule;

  static constexpr AgentVerb verb = AgentVerb::shape;
  void fields(RecordCodec& codec) {
    codec.texts(peer);
    codec.shape(rule);
  }
};

// protocol.hpp has the texts of the answer.
struct CountersRequest {
  FilterSide side = FilterSide::from;
  std::string name;

  static constexpr AgentVerb verb = AgentVerb::counters;
  void fields(RecordCodec& codec) { codec.texts(side, name); }
};

struct ProbeRequest {
  struct Peer {
    std::string name;
    std::string ip;
    std::uint16_t port = 0;
  };
  std::chrono::milliseconds patience{};
  std::vector<Peer> peers;

  static constexpr AgentVerb verb = AgentVerb::probe;
  void fields(RecordCodec& codec) {
    codec.number(patience);
    codec.items(peers, &Peer::name, &Peer::ip, &Peer::port);
  }
};

struct ProbeAnswer {
  struct Broken {
    std::string name;
    std::string why;
  };
  std::vector<Broken> broken;

  void fields(RecordCodec& codec) { codec.items(broken, &Broken::name, &Broken::why); }
};

// The answer is one text, the address from which the client came.
struct MeetRequest {
  std::chrono::milliseconds patience{};
  std::uint16_t port = 0;
  std::string word;  // that the client says

  static constexpr AgentVerb verb = AgentVerb::meet;
  void fields(RecordCodec& codec) {
    codec.number(patience);
    codec.texts(port, word);
  }
};

// The answer's texts are the connections.
struct ArrivalsRequest {
  std::uint16_t port = 0;
  Ipv4 from_address = 0;

  static constexpr AgentVerb verb = AgentVerb::arrivals;
  void fields(RecordCodec& codec) { codec.texts(port, from_address); }
};

// Parts of requests; all throw EnvironmentError (EPROTO) for what no control process writes.
std::int64_t number_of(const std::string& text);
std::uint16_t port_of(const std::string& text);
Ipv4 ipv4_of(const std::string& text);  // "10.0.0.1"

}  // namespace faultrig::live
