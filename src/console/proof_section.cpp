// The node writes every element, and proof.js fills and shows them.
#include "console/proof_section.h"

#include <algorithm>

#include <fmt/format.h>

#include "console/frame.h"
#include "console/picture.h"
#include "console/resources.h"

namespace holdfast::console {
namespace {

/// The script's texts. Each is an element of its own, because `escaped` ends long texts.
std::string script_texts(const Texts& texts) {
    constexpr std::string_view prefix = "proof.script.";
    std::string html;
    for (const auto& [key, text] : texts.all())
        if (key.starts_with(prefix))
            html +=
                fmt::format(R"(<i title="{}">{}</i>)", key.substr(prefix.size()), escaped(text));
    return "<template>" + html + "</template>";
}

/// Outside the section, so that it is renewed with the page.
std::string claims_element(const PageClaims& claims) {
    std::string html = "<span hidden data-proof-claims";
    const auto add = [&html](std::string_view name, const auto& value) {
        html += fmt::format(R"( data-{}="{}")", name, value);
    };
    if (claims.block) add("block", claims.block->value);
    if (claims.wei) add("wei", claims.wei->to_decimal());
    if (claims.nonce) add("nonce", *claims.nonce);
    if (claims.succeeded) add("succeeded", *claims.succeeded);
    if (claims.from) add("from", to_hex0x(claims.from->view()));
    if (claims.to) add("to", to_hex0x(claims.to->view()));
    return html + "></span>";
}

/// Where the result of one check is shown.
std::string outcome_element() {
    return fmt::format(
        R"(<div class="outcome" hidden><p role="status">{}{}{}<b></b></p><p class="why"></p>)"
        R"(<p class="detail" lang="en"><code></code></p><ol></ol></div>)",
        icon(Level::well), icon(Level::attention), icon(Level::stopped));
}

std::string file_check_element(const Texts& texts) {
    return fmt::format(
        R"(<details hidden><summary>{}</summary><label>{}<textarea rows="3" spellcheck="false" )"
        R"(maxlength="80"></textarea></label><label class="drop">{}<input type="file"></label>{})"
        "</details>",
        escaped(texts.translate("proof.file")), escaped(texts.translate("proof.file.genesis")),
        escaped(texts.translate("proof.file.choose")), outcome_element());
}

}  // namespace

std::string proof_section(ProofKind kind, std::string_view subject_hex, const Texts& texts,
                          const PageClaims& claims) {
    const bool has_checker = std::ranges::any_of(
        resources(), [](const Resource& file) { return file.name == "proof_checker.js"; });
    const auto translate = [&texts](std::string_view key) { return escaped(texts.translate(key)); };
    return fmt::format(
        R"(<section class="proof" data-keep data-proof="{0}" data-subject="{1}"{2}><h2>{3}</h2>)"
        R"(<div class="plain"><p>{4}</p><code>holdfast proof {0} {1}</code></div>{5})"
        R"(<p class="trust" hidden>{6}</p><p class="actions"><a class="download" hidden>{7}</a>)"
        R"(<small></small><button type="button" hidden></button></p>{8}{9}</section>{10})",
        kind == ProofKind::receipt ? "receipt" : "account", escaped(subject_hex),
        has_checker ? " data-checker" : "", translate("proof"), translate("proof.command"),
        outcome_element(), translate("proof.trust"), translate("proof.download"),
        has_checker ? file_check_element(texts) : "", script_texts(texts), claims_element(claims));
}

}  // namespace holdfast::console
