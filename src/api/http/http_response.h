// An HTTP response as it is sent. Most are short and frequent, so head and body are written
// directly into one string.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include <boost/asio/buffer.hpp>

namespace holdfast::api {

class HttpResponse {
  public:
    explicit HttpResponse(unsigned status);

    /// The value comes from this program or from a request's field, so it has no line breaks.
    void set(std::string_view name, std::string_view value);
    /// Also sets the length. `is_shown`: false for HEAD, whose response has no body.
    void set_body(std::string body, bool is_shown);
    /// Ends the head. The buffers are valid while this object exists and is not moved.
    std::array<boost::asio::const_buffer, 2> finish();

  private:
    std::string head_, body_;
};

}  // namespace holdfast::api
