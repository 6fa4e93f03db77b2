#pragma once
// Lenient reading of JSON that another program sent. Parts are named by JSON pointer (RFC 6901), such as
// "/metadata/name"; "" names the root. A part that is missing, or of another type, reads as empty.

#include <boost/json/value.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::os {

/// Null when it is not JSON.
[[nodiscard]] boost::json::value read_json(std::string_view text);

[[nodiscard]] std::string text_at(const boost::json::value& root, std::string_view pointer);
/// 0 also for a fraction, and for a number that the type cannot hold.
[[nodiscard]] std::int64_t number_at(const boost::json::value& root, std::string_view pointer);
[[nodiscard]] std::uint64_t count_at(const boost::json::value& root, std::string_view pointer);
[[nodiscard]] bool flag_at(const boost::json::value& root, std::string_view pointer);

/// These refer into `root`, which must outlive the result. A missing part is null.
[[nodiscard]] const boost::json::value& part_at(const boost::json::value& root, std::string_view pointer);
[[nodiscard]] const boost::json::array& list_at(const boost::json::value& root, std::string_view pointer);
[[nodiscard]] const boost::json::object& object_at(const boost::json::value& root, std::string_view pointer);

}  // namespace ordeal::os
