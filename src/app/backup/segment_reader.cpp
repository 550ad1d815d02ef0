// Each connection has one request at a time, so the memory is that of `connections_max` segments.
#include "app/backup/segment_reader.h"

#include <deque>
#include <future>

#include <fmt/format.h>

#include "storage/files.h"

namespace holdfast::app {

Status each_segment(const std::string& place, const TailFolder& folder, uint64_t last,
                    const age::Identities* identities,
                    const std::function<Status(ByteView)>& take) {
    constexpr uint64_t connections_max = 16;
    std::vector<std::unique_ptr<storage::Objects>> connections;
    while (connections.size() < std::min(last, connections_max))
        connections.push_back(TRY(storage::open_objects(place)));
    const auto fetch = [&](uint64_t number) -> Result<Bytes> {
        auto segment = TRY(get_segment(*connections[number % connections.size()], folder, number));
        if (identities == nullptr) return Bytes{};
        return storage::with_path(fmt::format("{}/{}", folder.path, number),
                                  open_stored_segment(std::move(segment), *identities));
    };
    // Their destructors wait. Where no thread can be started, `get` does the work.
    std::deque<std::future<Result<Bytes>>> fetches;
    for (uint64_t next = 1; next <= last || !fetches.empty();) {
        while (next <= last && fetches.size() < connections.size())
            fetches.push_back(
                std::async(std::launch::async | std::launch::deferred, fetch, next++));
        const Bytes content = TRY(fetches.front().get());
        fetches.pop_front();
        TRY(take(content));
    }
    return {};
}

}  // namespace holdfast::app
