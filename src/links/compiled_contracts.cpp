// The code that scripts/compile_contracts.mjs has written.
#include "base/check.h"
#include "links/sample_tokens.h"
#include "links/token_link.h"

namespace holdfast::links {
namespace {

Bytes compiled_code(std::string_view digits) {
    auto code = from_hex(digits);
    CHECK(code.has_value(), "compiled code is hexadecimal");
    return std::move(*code);
}

}  // namespace

const Bytes& token_link::code() {
    static const Bytes bytes = compiled_code(
#include "links/token_link.inc"
    );
    return bytes;
}

const Bytes& token_link::mailbox_code() {
    static const Bytes bytes = compiled_code(
#include "links/mailbox.inc"
    );
    return bytes;
}

const Bytes& sample_erc20() {
    static const Bytes bytes = compiled_code(
#include "links/sample_erc20.inc"
    );
    return bytes;
}

const Bytes& sample_erc721() {
    static const Bytes bytes = compiled_code(
#include "links/sample_erc721.inc"
    );
    return bytes;
}

}  // namespace holdfast::links
