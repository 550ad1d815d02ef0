// What the package offers.
export type { Bundle, Move } from "./bundle.js";
export { bundleName, coordinatorOf, encodeBundle, participantsOf } from "./bundle.js";
export type { Ledger } from "./ledger.js";
export type { Fate, Part } from "./relay.js";
export { begin, call, carry, carryOnce, linksAbi, linksAddress, nameOf, partOf } from "./relay.js";
export { tokenLinkAbi, tokenLinkAddress } from "./token_link.js";
export type { Holding, Token } from "./tokens.js";
export { deliver, deposit, installTokenLink, withdraw } from "./tokens.js";
export { mailboxOf, tokenAt, tokenOf, wrapperOf } from "./tokens.js";
export * from "./transfer.js";
export type { Abortable } from "./waiting.js";
