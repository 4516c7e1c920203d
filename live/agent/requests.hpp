// The requests of protocol.hpp and their answers as structs. Each lists its fields once, and that
// list drives both to_message and from_message, so both ends agree on what a record holds.
//
// from_message treats its input as untrusted: it throws EnvironmentError (EPROTO) if there are too
// many or too few texts, or a malformed one. A field named `no_...` says why a feature is
// unsupported, and is empty if it is supported. Requests without fields (kill, pause, heal ...)
// need no struct.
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

  // Maps the field to AgentMessage::number.
  void number(std::int64_t& field);
  void number(bool& field);
  void number(std::chrono::milliseconds& field);
  void number(LinkRule::Block& field);
  void number(NodeState& field);
  // Maps each field to the next entry of AgentMessage::texts.
  template <typename... Fields>
  void texts(Fields&... fields) {
    (text(fields), ...);
  }
  // Maps a list to all remaining texts, with one text for each of an item's `members`.
  template <typename Item, typename... Members>
  void items(std::vector<Item>& all, Members... members) {
    for (std::size_t i = 0; is_reading_ ? !is_at_end() : i < all.size(); ++i) {
      Item& item = is_reading_ ? all.emplace_back() : all[i];
      texts(item.*members...);
    }
  }
  // Maps a rule to the texts of `link_shape` (protocol.hpp).
  void shape(LinkRule& rule);

  // Returns whether all texts of the message have been decoded. It is always false when encoding.
  bool is_at_end() const { return is_reading_ && next_ == message_.texts.size(); }
  // Moves the message out of the codec. When decoding, throws EnvironmentError if some texts have
  // not been read.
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

// Encodes a record. One without a `verb` becomes a `done` response.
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

// The response to AgentVerb::hello. A Docker helper fills in only `no_filter`.
struct HelloAnswer {
  std::int64_t user = 0;  // user id of the agent
  std::string kernel;
  std::string machine;       // the CPU architecture: "x86_64"
  std::string seen_client;   // our address as the host sees it
  std::string no_filter;     // why nftables is unusable
  std::string no_clock;      // why the node cannot have its own clock
  std::string no_boot_time;  // why the node cannot have its own uptime
  std::string boot;          // boot id of the host

  void fields(RecordCodec& codec) {
    codec.number(user);
    codec.texts(kernel, machine, seen_client, no_filter, no_clock, no_boot_time, boot);
  }
};

// Tells an agent about its node and the rest of the cluster. A Docker helper ignores the last two
// fields.
struct SetUpRequest {
  bool cuts_links = false;
  std::string node;
  std::uint16_t port = 0;
  std::vector<NamedAddress> peers;
  std::vector<NamedAddress> clients;
  std::string names;                     // lines for /etc/hosts
  std::vector<std::string> other_boots;  // boot ids of the other hosts
  bool clocks_lie = false;               // the plan has clock faults

  static constexpr AgentVerb verb = AgentVerb::set_up;
  void fields(RecordCodec& codec) {
    codec.number(cuts_links);
    codec.texts(node, port, peers, clients, names, other_boots, clocks_lie);
  }
};

// Why packet faults, clock faults and power failures are unsupported; empty if they are supported.
struct SetUpAnswer {
  std::string no_packet;
  std::string no_clock;
  std::string no_power;

  void fields(RecordCodec& codec) { codec.texts(no_packet, no_clock, no_power); }
};

// Starts the node's program. It is also sent as AgentVerb::tell.
struct StartRequest {
  std::vector<std::string> command;
  std::vector<std::string> environment;  // "NAME=value"
  std::string folder;                    // the node's folder
  std::chrono::seconds since_boot{};     // the uptime that the node should see

  static constexpr AgentVerb verb = AgentVerb::start;
  void fields(RecordCodec& codec) {
    codec.texts(command, environment, folder, since_boot);
    if (command.empty()) throw EnvironmentError("cannot start", "no command", EINVAL);
  }
};

// Polls the node's status and the new contents of its files.
struct NewsRequest {
  struct File {
    std::string path;
    std::int64_t offset = 0;  // the first byte that has not been copied yet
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
  std::vector<Piece> pieces;  // one for each requested file, in the same order

  void fields(RecordCodec& codec) {
    codec.number(status.state);
    codec.texts(status.how);
    codec.items(pieces, &Piece::offset, &Piece::text);
  }
};

// Sets a cut or packet loss, on incoming packets or on those to a client.
struct LinkRequest {
  LinkRule::Block block = LinkRule::Block::none;
  FilterSide side = FilterSide::from;
  std::string name;  // the peer or client
  Ratio loss{};

  static constexpr AgentVerb verb = AgentVerb::link;
  void fields(RecordCodec& codec) {
    codec.number(block);
    codec.texts(side, name);
    if (!codec.is_at_end()) codec.texts(loss);
  }
};

// Applies a rule, except for its block and loss, to the packets that leave for a peer.
struct ShapeRequest {
  std::string peer;
  LinkRule rule;

  static constexpr AgentVerb verb = AgentVerb::shape;
  void fields(RecordCodec& codec) {
    codec.texts(peer);
    codec.shape(rule);
  }
};

// Asks for a link's packet counters. `link_counters_of` (protocol.hpp) decodes the response.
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

struct ProbeAnswer {  // the peers that a node could not reach over the network, and why
  struct Broken {
    std::string name;
    std::string why;
  };
  std::vector<Broken> broken;

  void fields(RecordCodec& codec) { codec.items(broken, &Broken::name, &Broken::why); }
};

// Makes a Docker helper wait for a test connection (live/docker/meeting.hpp). The response has one
// text: the connection's source address.
struct MeetRequest {
  std::chrono::milliseconds patience{};
  std::uint16_t port = 0;
  std::string word;  // the token by which the client identifies itself

  static constexpr AgentVerb verb = AgentVerb::meet;
  void fields(RecordCodec& codec) {
    codec.number(patience);
    codec.texts(port, word);
  }
};

// Asks a Docker helper for the connections to `port` from an address. The response has one text for
// each.
struct ArrivalsRequest {
  std::uint16_t port = 0;
  Ipv4 from_address = 0;

  static constexpr AgentVerb verb = AgentVerb::arrivals;
  void fields(RecordCodec& codec) { codec.texts(port, from_address); }
};

// These parse a field of a request, and throw EnvironmentError (EPROTO) if it is malformed.
std::int64_t number_of(const std::string& text);
std::uint16_t port_of(const std::string& text);
Ipv4 ipv4_of(const std::string& text);  // "10.0.0.1"

}  // namespace faultrig::live
