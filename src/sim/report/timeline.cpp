// Events of the same time keep the order in which they were added.
#include "sim/report/timeline.h"

#include <algorithm>

#include <fmt/format.h>

namespace holdfast::sim {

void Timeline::add(Duration at, std::string_view type, std::string_view keys) {
    events_.push_back({at, fmt::format(R"({{"t":{},"type":"{}"{}{}}})", json_ms(at), type,
                                       keys.empty() ? "" : ",", keys)});
}

void Timeline::fact(Duration at, std::string_view name, std::string_view keys) {
    add(at, "fact", fmt::format(R"("name":"{}",{})", name, keys));
}

std::string Timeline::json() const {
    std::vector<const Event*> sorted;
    sorted.reserve(events_.size());
    for (const Event& event : events_) sorted.push_back(&event);
    std::ranges::sort(sorted, {}, [](const Event* it) { return std::pair(it->at, it); });
    sorted.resize(std::min(sorted.size(), events_max_));
    std::string text = "[";
    for (const Event* event : sorted) text.append(text.size() > 1 ? ",\n" : "\n") += event->text;
    if (is_full() && !sorted.empty())
        text += fmt::format(",\n{{\"t\":{},\"type\":\"fact\",\"name\":\"cut_short\"}}",
                            json_ms(sorted.back()->at));
    return text + "\n]";
}

std::string json_text(std::string_view text) {
    std::string safe = "\"";
    for (const char c : text)
        if (static_cast<unsigned char>(c) < ' ' || c == '"' || c == '\\')
            safe += fmt::format("\\u{:04x}", static_cast<int>(c));
        else
            safe += c;
    return safe + '"';
}

std::string json_hash(const Hash32& hash) {
    constexpr size_t shown_bytes = 6;
    return json_text(to_hex(hash.view().first(shown_bytes)));
}

std::string json_ms(Duration time) {
    return fmt::format("{}.{:03}", time.count() / 1000, time.count() % 1000);
}

}  // namespace holdfast::sim
