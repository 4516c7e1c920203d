// The wire protocol between the control process and an agent, over one byte stream: a greeting line
// with the version, and then length-prefixed records. All numbers are little-endian.
//
// Each request gets exactly one response: `done` with the result, or `refused`. Anything before the
// greeting is skipped, since the remote shell's start-up files may print something. The reader
// treats its input as untrusted: a malformed record causes an EnvironmentError and nothing worse.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/errors.hpp"
#include "harness/link_rules.hpp"

namespace faultrig::live {

// The most bytes of one file in a response. A full chunk means that there may be more.
inline constexpr std::size_t most_agent_news = 256u << 10;

// Increase this whenever the records change.
inline constexpr int agent_version = 4;

// The type of a message. The first two are responses, and the others are requests.
enum class AgentVerb : std::uint32_t {
  done,     // `number` and `texts` hold the result
  refused,  // `texts` are an EnvironmentError's action, object and hint; `error` is its errno
  hello,    // describe the host and what it supports
  set_up,   // register the peers and clients; the response lists the unsupported faults
  start,
  kill,
  pause,
  resume,
  news,   // poll the node's status and the new parts of its log and trace
  link,   // set a cut or packet loss, on incoming packets or those to a client
  shape,  // set the shaping of packets to a peer
  counters,
  heal,
  probe,  // try to connect to the peers
  clock,
  clock_offset,
  meet,       // Docker helpers: wait for a test connection, to learn the clients' address
  arrivals,   // Docker helpers: list the connections from that address
  remarks,    // return notes for the run's report
  tell,       // start the program for a membership change; fields as for `start`
  told,       // return that program's state, and in `texts` how it ended and its last line
  power_off,  // reset the host's kernel; there is a response only on failure
  end,        // undo everything; the last request
};

struct AgentMessage {
  AgentVerb verb = AgentVerb::done;
  std::int64_t number = 0;
  std::int32_t error = 0;
  std::vector<std::string> texts = {};

  friend bool operator==(const AgentMessage&, const AgentMessage&) = default;
};

// Returns the first line that an agent writes.
std::string agent_greeting(int version = agent_version);

// Encodes one record. Throws std::logic_error if it would exceed 8 MiB.
std::string to_bytes(const AgentMessage& message);

// Decodes a byte stream into messages.
class AgentReader {
 public:
  // Pass true for a stream of requests, which has no greeting.
  explicit AgentReader(bool greeted) : greeted_(greeted) {}
  void append(std::string_view bytes) { bytes_ += bytes; }
  // Returns the next message, or nothing if more bytes are needed. Throws EnvironmentError for a
  // greeting of another version (EPROTONOSUPPORT) and for malformed input (EPROTO).
  std::optional<AgentMessage> next();
  // Returns true once the greeting has arrived.
  bool read_greeting();

 private:
  bool greeted_;
  std::string bytes_;
};

// Encodes an error as a `refused` response.
AgentMessage refusal(const EnvironmentError& error);
// Throws the error in a `refused` response, with `where` ("on host 10.0.0.1 (node n1)") appended to
// its object.
void expect_done(const AgentMessage& answer, const std::string& where);

// Encodes a clock setting for AgentMessage::texts. Defined in clock_texts.cpp, as is its inverse.
std::vector<std::string> to_texts(const ClockSetting& setting);
// Decodes a clock setting. Throws EnvironmentError for malformed input.
ClockSetting clock_setting_of(const std::vector<std::string>& texts);

// Encodes a ratio as "5/100". This and the functions below are defined in link_shape.cpp.
std::string to_text(Ratio share);
// Decodes a ratio. Throws EnvironmentError (EPROTO) for malformed input.
Ratio ratio_of(const std::string& text);

// Encodes the part of a rule that the sender applies (AgentVerb::shape): everything except blocks
// and loss.
std::vector<std::string> link_shape(const LinkRule& rule);
// Decodes the texts of `link_shape` into a rule, which has no block and no loss.
LinkRule link_shape_of(const std::vector<std::string>& texts);

std::vector<std::string> to_texts(const LinkCounters& counters);
LinkCounters link_counters_of(const std::vector<std::string>& texts);
// Adds up the counters of a link that is shaped at the sender and cut at the receiver.
LinkCounters joined(const LinkCounters& leaving, const LinkCounters& arriving);

}  // namespace faultrig::live
