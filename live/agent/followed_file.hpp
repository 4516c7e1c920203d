// Copies a remote file to a local one as it grows. These are the two ends of AgentVerb::news.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "live/agent/requests.hpp"

namespace faultrig::live {

struct FollowedFile {
  std::string remote;
  std::filesystem::path local;
  std::int64_t offset = 0;  // how many bytes have been copied
};

// Reads each requested file from its offset, up to `most_agent_news` bytes. Runs in the agent. A
// file that has shrunk is read from the start again. Paths are relative to `folder`.
std::vector<NewsAnswer::Piece> news_of(const NewsRequest& request,
                                       const std::filesystem::path& folder);

// Appends a received chunk to the local copy. Throws EnvironmentError if the write fails.
void append_news(FollowedFile& file, const NewsAnswer::Piece& news);

}  // namespace faultrig::live
