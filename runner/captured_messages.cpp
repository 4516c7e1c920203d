#include "runner/captured_messages.hpp"

#include <algorithm>
#include <cstring>
#include <map>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

constexpr std::uintmax_t max_capture_size = std::uintmax_t{512} << 20;
constexpr std::size_t longest_message = 1 << 20;

// Big-endian, as on the wire.
std::uint32_t number_at(std::string_view bytes, std::size_t at, std::size_t size) {
  std::uint32_t number = 0;
  for (std::size_t i = 0; i < size; ++i) {
    number = number << 8U | static_cast<unsigned char>(bytes[at + i]);
  }
  return number;
}

// A number of the file, in its writer's byte order, which is this machine's.
std::uint32_t word_at(std::string_view bytes, std::size_t at) {
  std::uint32_t word = 0;
  std::memcpy(&word, bytes.data() + at, sizeof word);
  return word;
}

struct Segment {
  std::array<std::uint32_t, 3> connection{};  // addresses and ports
  std::uint32_t sequence = 0;
  bool begins = false;  // SYN
  std::string_view payload;
};

// IPv4 (RFC 791) with TCP (RFC 9293).
std::optional<Segment> segment_in(std::string_view packet) {
  constexpr std::size_t shortest_header = 20;
  constexpr std::uint32_t tcp = 6;
  if (packet.size() < shortest_header || number_at(packet, 0, 1) >> 4U != 4) return std::nullopt;
  const std::size_t ip = std::size_t{number_at(packet, 0, 1) & 15U} * 4;
  const std::size_t total = std::min<std::size_t>(number_at(packet, 2, 2), packet.size());
  const bool is_tcp = number_at(packet, 9, 1) == tcp && ip >= shortest_header;
  if (!is_tcp || total < ip + shortest_header) return std::nullopt;
  const std::size_t header = std::size_t{number_at(packet, ip + 12, 1) >> 4U} * 4;
  if (header < shortest_header || total < ip + header) return std::nullopt;
  Segment segment;
  segment.connection = {number_at(packet, 12, 4), number_at(packet, 16, 4),
                        number_at(packet, ip, 4)};
  segment.sequence = number_at(packet, ip + 4, 4);
  segment.begins = (number_at(packet, ip + 13, 1) & 2U) != 0;
  segment.payload = packet.substr(ip + header, total - ip - header);
  return segment;
}

// One direction of a connection. Offsets count from its first byte.
class Stream {
 public:
  explicit Stream(std::uint32_t first) : first_(first) {}
  bool begins_with(std::uint32_t first) const { return first_ == first; }

  // What was sent before and is sent again changes nothing.
  void on_sent(const Segment& segment, Time now, MessageLog& log) {
    const std::uint64_t offset = offset_of(segment, sent_);
    if (offset > sent_ || offset + segment.payload.size() <= sent_) return;
    waiting_ += segment.payload.substr(sent_ - offset);
    sent_ = offset + segment.payload.size();
    std::size_t start = 0;
    for (std::size_t end = 0; (end = waiting_.find('\n', start)) != std::string::npos;
         start = end + 1) {
      const std::uint64_t behind = sent_ - (waiting_.size() - end - 1);
      if (const auto number = told(waiting_.substr(start, end - start), now, log)) {
        under_way_.emplace(behind, number);
      }
    }
    waiting_.erase(0, start);
    if (waiting_.size() > longest_message) waiting_.clear();
  }

  void on_delivered(const Segment& segment, Time now, MessageLog& log) {
    const std::uint64_t offset = offset_of(segment, delivered_);
    std::uint64_t& end = pieces_[offset];
    end = std::max<std::uint64_t>(end, offset + segment.payload.size());
    while (!pieces_.empty() && pieces_.begin()->first <= delivered_) {
      delivered_ = std::max(delivered_, pieces_.begin()->second);
      pieces_.erase(pieces_.begin());
    }
    while (!under_way_.empty() && under_way_.begin()->first <= delivered_) {
      log.arrived(under_way_.begin()->second, now);
      under_way_.erase(under_way_.begin());
    }
  }

  void end(MessageLog& log) const {
    for (const auto& [behind, number] : under_way_) log.lost(number);
  }

 private:
  // Sequence numbers begin anew after 2^32; the nearest to what is known is meant.
  std::uint64_t offset_of(const Segment& segment, std::uint64_t known) const {
    const std::uint32_t low = segment.sequence - first_;
    const auto step = static_cast<std::int32_t>(low - static_cast<std::uint32_t>(known));
    const std::int64_t offset = static_cast<std::int64_t>(known) + step;
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, offset));
  }

  static MessageLog::Number told(const std::string& line, Time now, MessageLog& log) {
    try {
      Message message = message_from_line(line);
      const std::string from = message.src, to = message.dest;
      return log.sent({from, to, now, std::nullopt, false, std::move(message)});
    } catch (const JsonError&) {
      return 0;
    }
  }

  std::uint32_t first_;
  std::uint64_t sent_ = 0, delivered_ = 0;
  std::string waiting_;                                         // a line without its end
  std::map<std::uint64_t, std::uint64_t> pieces_;               // delivered too early: begin, end
  std::multimap<std::uint64_t, MessageLog::Number> under_way_;  // by the offset behind them
};

}  // namespace

void read_captured_messages(std::string_view capture, Time zero, MessageLog& log) {
  constexpr std::uint32_t enhanced_packet = 6;
  constexpr std::size_t head = 8, fixed = 20, tail = 4;
  constexpr std::uint16_t flags_option = 2;
  constexpr std::uint32_t inbound = 1;
  std::map<std::array<std::uint32_t, 3>, Stream> streams;
  while (capture.size() >= head + tail) {
    const std::uint32_t type = word_at(capture, 0), length = word_at(capture, 4);
    if (length < head + tail || length > capture.size()) break;
    const std::string_view block = capture.substr(head, length - head - tail);
    capture.remove_prefix(length);
    if (type != enhanced_packet || block.size() < fixed) continue;
    const auto stamp = std::uint64_t{word_at(block, 4)} << 32U | word_at(block, 8);
    const Time now = Time(static_cast<std::int64_t>(stamp)) - zero;
    if (now > log.until()) break;
    const std::size_t size = word_at(block, 12);
    const std::size_t padded = (size + 3) / 4 * 4;
    if (size > block.size() - fixed) continue;
    const std::optional<Segment> segment = segment_in(block.substr(fixed, size));
    if (!segment) continue;
    // The flags are the first option that our captures write.
    const std::string_view options = block.substr(std::min(block.size(), fixed + padded));
    const bool has_flags = options.size() >= 8 && (word_at(options, 0) & 0xffffU) == flags_option;
    if (!has_flags) continue;
    const bool is_delivered = (word_at(options, 4) & 3U) == inbound;
    auto stream = streams.find(segment->connection);
    if (segment->begins) {
      const std::uint32_t first = segment->sequence + 1;
      if (stream != streams.end() && stream->second.begins_with(first)) continue;
      if (stream != streams.end()) {
        stream->second.end(log);
        streams.erase(stream);
      }
      streams.emplace(segment->connection, Stream(first));
      continue;
    }
    if (stream == streams.end() || segment->payload.empty()) continue;
    if (is_delivered) {
      stream->second.on_delivered(*segment, now, log);
    } else {
      stream->second.on_sent(*segment, now, log);
    }
  }
  for (const auto& [connection, stream] : streams) stream.end(log);
}

Time capture_time_offset(const MessageLog& log, std::span<const Operation> operations) {
  std::map<std::string, std::vector<Time>> asked;  // by client
  for (const Operation& operation : operations) {
    if (operation.invoke_time > log.until()) break;
    asked["c" + process_name(operation)].push_back(operation.invoke_time);
  }
  std::map<std::string, std::size_t> seen;
  std::optional<Time> least;
  for (const LoggedMessage& message : log.messages()) {
    const auto client = asked.find(message.from);
    if (client == asked.end()) continue;
    const std::size_t number = seen[message.from]++;
    if (number >= client->second.size()) continue;
    const Time late = message.sent - client->second[number];
    least = std::min(least.value_or(late), late);
  }
  return std::max(Time{}, least.value_or(Time{}));
}

std::optional<MessageLog> captured_messages(const std::filesystem::path& run, Time until,
                                            std::span<const Operation> operations) {
  constexpr auto enough = std::chrono::seconds(2);  // to find a fast request in
  const std::filesystem::path file = run / "capture.pcapng";
  std::error_code missing;
  const std::uintmax_t size = std::filesystem::file_size(file, missing);
  const std::optional<Time> zero = wall_clock_at_zero(run);
  if (missing || size > max_capture_size || !zero) return std::nullopt;
  const std::string capture = read_file(file);
  // The run knows the wall clock by the time of a file, which may be some milliseconds old. Answers
  // would then come after the operations that they end.
  Time late{};
  if (!operations.empty()) {
    MessageLog beginning(std::min(until, operations.front().invoke_time + enough));
    read_captured_messages(capture, *zero, beginning);
    late = capture_time_offset(beginning, operations);
  }
  MessageLog log(until);
  read_captured_messages(capture, *zero + late, log);
  return log;
}

}  // namespace faultrig
