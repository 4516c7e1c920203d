// Carries what containers write into the logs of their nodes while they write it: one thread for
// all of them.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// The engine sends the last of a container's output soon after its end.
inline constexpr std::chrono::seconds log_patience{5};

class LogPump {
 public:
  LogPump();
  ~LogPump();  // what was not yet written is lost
  LogPump(const LogPump&) = delete;
  LogPump& operator=(const LogPump&) = delete;

  // Output of `node` goes to `log` from now on. Requires that none flows for it.
  void add(const std::string& node, OutputStream output, Descriptor log);
  bool flows(const std::string& node) const;
  // Until the engine has sent all, `timeout` at most; false when it had not.
  bool await_end(const std::string& node, std::chrono::milliseconds timeout);

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

// What an engine sends of a container's output: frames of 8 bytes (which stream, three zeros, the
// length as a big-endian number) and so many bytes of output. Pure; output is passed on as it
// comes, so a frame is never held in memory whatever length it claims.
// Implemented in log_frames.cpp.

class LogFrames {
 public:
  // Takes the next bytes of the stream, cut anywhere, and appends the output in them to `output`.
  // False once what came cannot be frames: from then on nothing is taken.
  bool take(std::string_view bytes, std::string& output);

 private:
  static constexpr std::size_t header_size = 8;
  std::array<unsigned char, header_size> header_{};
  std::size_t header_bytes_ = 0;  // that are there
  std::uint64_t left_ = 0;        // of the present frame
  bool broken_ = false;
};

}  // namespace faultrig::live
