// Runs in the site's manual. mdBook leaves English stop words out of its search index, but "why" is a command.

type Section = Record<string, string>;

interface SearchIndex {
  documentStore: { docs: Record<string, Section> };
  index: Record<string, { addToken(token: string, entry: { ref: string; tf: number }): void }>;
}

declare const elasticlunr: {
  Index: { load(data: unknown): SearchIndex };
  stemmer(word: string): string;
  stopWordFilter: { stopWords: Record<string, boolean> };
};

function addWhy(search: SearchIndex): SearchIndex {
  for (const [ref, section] of Object.entries(search.documentStore.docs)) {
    for (const [field, index] of Object.entries(search.index)) {
      const count = section[field]?.match(/\bwhy\b/gi)?.length;
      if (count) index.addToken(elasticlunr.stemmer("why"), { ref, tf: Math.sqrt(count) });
    }
  }
  return search;
}

const loadIndex = elasticlunr.Index.load.bind(elasticlunr.Index);
elasticlunr.Index.load = (data) => addWhy(loadIndex(data));
elasticlunr.stopWordFilter.stopWords.why = false;
