// holdfast import: executes the blocks of an Ethereum chain, and stores them for reading. After an
// error, the earlier blocks stay, and the next run continues there.
#include <fstream>

#include <fmt/format.h>

#include "app/commands/verbs.h"
#include "app/config/data_folder.h"
#include "app/config/genesis_file.h"
#include "diagnosis/installation.h"
#include "imported/import.h"
#include "storage/files.h"
#include "storage/rocks_store.h"

namespace holdfast::app {
namespace {

namespace fs = std::filesystem;

struct ImportArguments {
    std::string genesis, blocks, out;
};

/// A sequence of blocks in RLP, as `geth export` writes it.
class BlockFile {
  public:
    explicit BlockFile(const std::string& path) : path_(path), file_(path, std::ios::binary) {}

    /// Returns empty bytes at the end. Errors: import.malformed, storage.cannot_read.
    Result<Bytes> next() {
        constexpr size_t beginning_bytes = 9;
        if (!file_.is_open()) return fail(storage::errc::cannot_read, path_);
        Bytes block = read(beginning_bytes);
        if (block.empty()) return block;
        if (block[0] == 0x1f) return malformed("is compressed: unpack it with gunzip first");
        const auto size = ethereum::list_bytes(block);
        if (!size) return malformed("contains no blocks in RLP");
        if (*size > ethereum::block_bytes_max)
            return malformed("contains a block of more than 64 MiB");
        if (*size > block.size())
            append(block, read(*size - block.size()));
        else
            put_back(block, *size);
        if (block.size() < *size) return malformed("ends in the middle of a block");
        return block;
    }

  private:
    [[nodiscard]] std::unexpected<Error> malformed(std::string_view why) const {
        return fail(ethereum::errc::malformed, fmt::format("{} {}", path_, why));
    }
    Bytes read(size_t size) {
        Bytes bytes(size);
        file_.read(reinterpret_cast<char*>(bytes.data()), static_cast<std::streamsize>(size));
        bytes.resize(static_cast<size_t>(file_.gcount()));
        return bytes;
    }
    /// Returns the bytes of the next block to the file.
    void put_back(Bytes& block, size_t size) {
        file_.clear();
        file_.seekg(-static_cast<std::streamoff>(block.size() - size), std::ios::cur);
        block.resize(size);
    }

    std::string path_;
    std::ifstream file_;
};

Status add_all(imported::Import& import, const std::string& path) {
    constexpr uint64_t progress_interval = 10'000;
    BlockFile file(path);
    while (true) {
        const auto block = file.next();
        if (!block)
            return fail(block.error().code,
                        fmt::format("{}, after block {}", block.error().detail, import.head()),
                        block.error().repair);
        if (block->empty()) return {};
        const Height before = import.head();
        TRY(import.add(*block));
        if (import.head() != before && import.head().value % progress_interval == 0)
            print_err("holdfast: block {}\n", import.head());
    }
}

Result<ExitCode> run_import(const ImportArguments& options) {
    const auto text = TRY(read_genesis_text(options.genesis));
    const auto genesis = TRY(ethereum::read_genesis(text_of(text)));
    const fs::path folder = store_folder(options.out);
    std::error_code error;
    const bool is_new = !fs::exists(folder, error);
    fs::create_directories(folder, error);
    if (error) return storage::fail_at(storage::errc::cannot_write, folder, error);
    const auto store = TRY(storage::open_rocks_store(folder, {.create = is_new}));
    const auto import = TRY(imported::Import::open(*store, genesis));
    const Status added = add_all(*import, options.blocks);
    store->flush();
    if (!added) {
        report(added.error());
        print_err("Blocks up to {} are stored in {}.\n", import->head(), options.out);
        return exit_of(added.error());
    }
    print_out(
        "Blocks 0 to {} are in {}; the hash of the last one is {}.\n"
        "To read them: holdfast explore {}\n",
        import->head(), options.out, to_hex0x(import->head_hash().view()),
        diagnosis::shell_quoted(options.out));
    return ExitCode::ok;
}

}  // namespace

void add_import_command(CLI::App& app, Run& chosen) {
    auto options = std::make_shared<ImportArguments>();
    CliCommand(app, "import", "Execute and store the blocks of an Ethereum chain")
        .option("--genesis", options->genesis, "Genesis file of the chain, in geth's format",
                opt::required)
        .option("blocks", options->blocks, "File with the blocks, as `geth export` writes it",
                opt::required)
        .option("--out", options->out, "Folder for the chain: a new one, or one to continue",
                opt::required)
        .runs(chosen, options, run_import);
}

}  // namespace holdfast::app
