// Searches everything.

export function openSearch() {}
