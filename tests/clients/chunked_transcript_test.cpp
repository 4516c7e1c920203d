#include <gtest/gtest.h>

#include "live/clients/client_run.hpp"

namespace faultrig::live {
namespace {

std::string transcribed_chunks(std::string_view chunks) {
  Transcriber transcriber;
  transcriber.set_clock([] { return Time(); });
  transcriber.begin(0, 0);
  transcriber.note_written(0, "GET / HTTP/1.1\r\n\r\n", {});
  transcriber.note_read(0, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n");
  transcriber.note_read(0, chunks);
  return transcriber.finish(0, {}).at(0).response;
}

TEST(ChunkedTranscript, has_the_body_without_chunk_sizes) {
  EXPECT_EQ(transcribed_chunks("A\r\n{\"token\":1\r\n2\r\n2}\r\n0\r\n\r\n"),
            "HTTP/1.1 200 OK {\"token\":12}");
}

TEST(ChunkedTranscript, keeps_a_response_that_is_cut_off_or_malformed) {
  EXPECT_EQ(transcribed_chunks("2\r\nab\r\nF\r\ncd"), "HTTP/1.1 200 OK abcd");
  EXPECT_EQ(transcribed_chunks("no size\r\n"), "HTTP/1.1 200 OK no size");
}

}  // namespace
}  // namespace faultrig::live
