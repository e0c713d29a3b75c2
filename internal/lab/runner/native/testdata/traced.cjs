// A CommonJS module of traced.mjs.
"use strict";
module.exports = (function () {
	let shared = 0;
	return () => shared++; // at:shared
})();
