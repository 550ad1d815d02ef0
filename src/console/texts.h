// The texts of the page, in each of its languages.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/number.h"

namespace holdfast::console {

class Texts {
  public:
    /// `accepted`: a browser's Accept-Language, such as "zh-CN,zh;q=0.9,en;q=0.8". English, unless
    /// the browser prefers Chinese.
    static const Texts& in(std::string_view accepted);

    /// "{0}" stands for the first value.
    [[nodiscard]] std::string translate(std::string_view key,
                                        const std::vector<std::string>& values = {}) const;
    /// "3 and 4".
    [[nodiscard]] std::string list(const std::vector<NodeId>& ids) const;
    /// "5 min".
    [[nodiscard]] std::string duration(uint64_t seconds) const;

    [[nodiscard]] const std::map<std::string, std::string, std::less<>>& all() const {
        return texts_;
    }

  private:
    explicit Texts(std::string_view code);

    std::map<std::string, std::string, std::less<>> texts_;
};

}  // namespace holdfast::console
