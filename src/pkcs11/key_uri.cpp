// p11-kit parses. It would ignore parts that it does not know, which may be misspelt.
#include "pkcs11/key_uri.h"

#include <fmt/format.h>

#include "pkcs11/p11_kit.h"

namespace holdfast::pkcs11 {
namespace {

std::string text_or_empty(const char* text) {
    return text == nullptr ? "" : text;
}

}  // namespace

Result<KeyUri> KeyUri::parse(std::string text) {
    TRY(p11::load());
    const std::shared_ptr<P11KitUri> parsed(p11::uri_new(), p11::uri_free);
    const int code = p11::uri_parse(text.c_str(), P11_KIT_URI_FOR_ANY, parsed.get());
    KeyUri uri(std::move(text), parsed);
    if (code != P11_KIT_URI_OK)
        return fail(errc::bad_uri, fmt::format("{}: {}", uri.name(), p11::uri_message(code)));
    // p11-kit drops it, and would find or create another key.
    if (uri.text().find_first_of(" \t\r\n") != std::string::npos)
        return fail(errc::bad_uri, uri.name() +
                                       " has a space: write it as %20. If this URI has worked "
                                       "before, leave the space out: it was ignored");
    if (p11::uri_any_unrecognized(parsed.get()) != 0)
        return fail(errc::bad_uri, uri.name() + " has a part that is not known");
    if (p11::uri_get_pin_value(parsed.get()) != nullptr)
        return fail(errc::bad_uri, uri.name() +
                                       " has a pin-value, which other users could see: "
                                       "write the PIN to a file, and add "
                                       "pin-source=file:FILE instead");
    if (uri.label().empty() && uri.id().empty())
        return fail(
            errc::bad_uri,
            uri.name() + " names no key: add object=LABEL or its id in bytes, such as id=%02");
    return uri;
}

std::string KeyUri::module_path() const {
    return text_or_empty(p11::uri_get_module_path(parsed_.get()));
}

std::string KeyUri::pin_file() const {
    constexpr std::string_view scheme = "file:", host = "//";
    std::string source = text_or_empty(p11::uri_get_pin_source(parsed_.get()));
    if (source.starts_with(scheme)) source.erase(0, scheme.size());
    if (source.starts_with(host)) source.erase(0, host.size());
    return source;
}

std::string KeyUri::attribute(unsigned long type) const {
    const CK_ATTRIBUTE* found = p11::uri_get_attribute(parsed_.get(), type);
    if (found == nullptr || found->pValue == nullptr) return {};
    return {static_cast<const char*>(found->pValue), found->ulValueLen};
}

std::string KeyUri::label() const {
    return attribute(CKA_LABEL);
}

std::string KeyUri::id() const {
    return attribute(CKA_ID);
}

KeyUri KeyUri::with_label(const std::string& label) const {
    constexpr std::string_view name = "object=";
    constexpr std::string_view plain =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
    std::string encoded;
    for (const char c : label)
        encoded += plain.contains(c)
                       ? std::string(1, c)
                       : fmt::format("%{:02X}", static_cast<unsigned>(static_cast<uint8_t>(c)));
    std::string text = text_;
    const size_t begin = text.find(name) + name.size();
    text.replace(begin, std::min(text.find_first_of(";?", begin), text.size()) - begin, encoded);
    auto other = parse(std::move(text));
    return other ? *other : *this;
}

}  // namespace holdfast::pkcs11
