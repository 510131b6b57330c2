// Most checks need no date library. Patterns are compiled synchronously, so only `require` can load it on demand.
exports.loadLuxon = () => require("luxon");
