// Blocks, each with its address; the header is a little CBOR.
#include "app/backup/car_file.h"

#include "app/backup/new_file.h"
#include "app/config/data_folder.h"
#include "archive/manifest.h"
#include "crypto/hash.h"
#include "ledger/state/store_layout.h"
#include "storage/piece_folder.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

void put_varint(Bytes& out, uint64_t number) {
    for (; number >= 0x80; number >>= 7) out.push_back(static_cast<uint8_t>(number | 0x80));
    out.push_back(static_cast<uint8_t>(number));
}

/// Version 1, raw bytes, SHA-256 of 32 bytes.
Bytes address_of(const Hash32& name) {
    Bytes cid{0x01, 0x55, 0x12, 0x20};
    append(cid, name.view());
    return cid;
}

void put_cbor_head(Bytes& out, uint8_t major, uint64_t count) {
    const auto kind = static_cast<uint8_t>(major << 5);
    if (count < 24) return out.push_back(static_cast<uint8_t>(kind | count));
    // The shortest form, since each value must have only one encoding.
    const int log2_bytes = count < 0x100 ? 0 : count < 0x10000 ? 1 : 2;
    out.push_back(static_cast<uint8_t>(kind | (24 + log2_bytes)));
    for (int shift = 8 * ((1 << log2_bytes) - 1); shift >= 0; shift -= 8)
        out.push_back(static_cast<uint8_t>(count >> shift));
}

void put_text(Bytes& out, std::string_view text) {
    put_cbor_head(out, 3, text.size());
    append(out, view_of(text));
}

Bytes header_for(const std::vector<Hash32>& roots) {
    constexpr uint8_t bytes = 2, array = 4, map = 5, tag = 6, address_tag = 42;
    Bytes header;
    put_cbor_head(header, map, 2);
    put_text(header, "roots");
    put_cbor_head(header, array, roots.size());
    for (const Hash32& root : roots) {
        header.push_back(tag << 5 | 24);
        header.push_back(address_tag);
        const Bytes cid = address_of(root);
        header.push_back(bytes << 5 | 24);
        header.push_back(static_cast<uint8_t>(cid.size() + 1));
        header.push_back(0);  // the address is binary
        append(header, cid);
    }
    put_text(header, "version");
    put_cbor_head(header, 0, 1);
    return header;
}

/// A block has its length, its address and its bytes. The header has no address.
Status put_block(NewFile& car, const Bytes& address, ByteView bytes) {
    Bytes head;
    put_varint(head, address.size() + bytes.size());
    append(head, address);
    TRY(car.add(head));
    return car.add(bytes);
}

}  // namespace

Result<ExportedPieces> export_pieces(const Config& config, const std::filesystem::path& file,
                                     const age::Recipients& recipients) {
    auto car = TRY(NewFile::create(file, recipients));
    const auto data = config.path(config.data);
    const auto store = TRY(storage::open_rocks_store(store_folder(data), {.read_only = true}));
    const auto pieces = TRY(storage::open_piece_folder(archive_folder(data)));
    std::vector<Bytes> manifests;
    std::vector<Hash32> roots;
    store->scan(env::Column::meta, ledger::keys::manifest_at(0), [&](ByteView key, ByteView value) {
        if (!text_of(key).starts_with(ledger::keys::manifest)) return false;
        manifests.push_back(to_bytes(value));
        roots.push_back(crypto::sha256(value));
        return true;
    });
    TRY(put_block(car, {}, header_for(roots)));
    ExportedPieces written{.ranges = manifests.size()};
    for (size_t i = 0; i < manifests.size(); ++i) {
        TRY(put_block(car, address_of(roots[i]), manifests[i]));
        const auto manifest = archive::decode_manifest(manifests[i]);
        for (const Hash32& name : manifest ? manifest->pieces : std::vector<Hash32>{}) {
            const auto piece = pieces->read(name);
            if (!piece || crypto::sha256(*piece) != name) continue;
            TRY(put_block(car, address_of(name), *piece));
            ++written.pieces;
        }
    }
    written.bytes = car.bytes();
    TRY(car.finish());
    return written;
}

}  // namespace holdfast::app
