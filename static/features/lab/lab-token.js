// The token with which `raftarium lab` serves source code and variables. It arrives in the fragment of
// the address that the command prints.

import { takeFragmentToken } from "../../addresses/fragment-token.js";
import { keepToken, tokenFor } from "../../addresses/uri.js";

/** takeToken takes the token from the address, and reports whether it had one. */
export const takeToken = () => takeFragmentToken("token");

/** @returns {string} the lab's token, or "" if this tab has none */
export const labToken = () => /^\w+$/.exec(tokenFor(location.href))?.[0] || "";

/** dropToken removes a token that the lab has refused. */
export const dropToken = () => keepToken(location.href, "");
