//! The syntax tree of a Compose file, with the position of every node.

use libyaml_safer::{EventData, MappingStyle, Parser, ScalarStyle, SequenceStyle};
use std::collections::BTreeMap;
use std::ops::Range;

pub(crate) const MERGE_KEY: &str = "<<";

/// An index into [`Tree::nodes`].
pub(crate) type NodeId = usize;
pub(crate) const ROOT: NodeId = 0;

pub(crate) struct Node {
    /// Bytes of the text, including the anchor and the tag.
    pub span: Range<usize>,
    pub line: usize,
    pub anchor: Option<String>,
    /// Some alias refers to this node.
    pub is_shared: bool,
    pub content: Content,
}

pub(crate) enum Content {
    Scalar(String, ScalarStyle),
    Alias(NodeId),
    Sequence { items: Vec<NodeId>, is_flow: bool },
    Mapping { pairs: Vec<(NodeId, NodeId)>, is_flow: bool },
}

/// The first document of a file.
pub(crate) struct Tree {
    pub nodes: Vec<Node>,
}

impl Tree {
    /// Parses a text, unless [`parse`](super::parse) rejects it.
    pub fn of_valid(text: &str) -> Option<Self> {
        super::parse("", text.as_bytes()).ok().map(|_| Self::parse(text)).filter(|tree| !tree.nodes.is_empty())
    }

    /// Parses a text that [`parse`](super::parse) has accepted, so its depth and its aliases are bounded.
    pub fn parse(text: &str) -> Self {
        let body = text.strip_prefix('\u{feff}').unwrap_or(text);
        let offset = |index: u64| (index as usize + text.len() - body.len()).min(text.len());
        // The parser panics if its input ends inside a block scalar.
        let terminated = format!("{body}\n");
        let mut input = terminated.as_bytes();
        let mut parser = Parser::new();
        parser.set_input_string(&mut input);
        let (mut nodes, mut anchors) = (Vec::<Node>::new(), BTreeMap::new());
        // Each open collection, with its children so far.
        let mut open: Vec<(NodeId, Vec<NodeId>)> = Vec::new();
        while let Ok(event) = parser.parse() {
            let span = offset(event.start_mark.index)..offset(event.end_mark.index);
            let (content, anchor) = match event.data {
                EventData::StreamEnd | EventData::DocumentEnd { .. } => break,
                EventData::StreamStart { .. } | EventData::DocumentStart { .. } => continue,
                EventData::Scalar { anchor, value, style, .. } => (Content::Scalar(value, style), anchor),
                EventData::Alias { anchor } => {
                    let target = anchors.get(&anchor).copied().unwrap_or(ROOT);
                    nodes[target].is_shared = true;
                    (Content::Alias(target), None)
                }
                EventData::SequenceStart { anchor, style, .. } => {
                    (Content::Sequence { items: Vec::new(), is_flow: style == SequenceStyle::Flow }, anchor)
                }
                EventData::MappingStart { anchor, style, .. } => {
                    (Content::Mapping { pairs: Vec::new(), is_flow: style == MappingStyle::Flow }, anchor)
                }
                EventData::SequenceEnd | EventData::MappingEnd => {
                    let Some((id, children)) = open.pop() else { break };
                    // The end event of a block collection is at the next token, past any comments.
                    let last = children.last().map_or(span.end, |child| nodes[*child].span.end);
                    nodes[id].span.end = if nodes[id].is_flow() { span.end } else { last };
                    match &mut nodes[id].content {
                        Content::Sequence { items, .. } => *items = children,
                        Content::Mapping { pairs, .. } => {
                            *pairs = children.as_chunks().0.iter().map(|[key, value]| (*key, *value)).collect();
                        }
                        _ => {}
                    }
                    continue;
                }
            };
            let id = nodes.len();
            anchors.extend(anchor.clone().map(|anchor| (anchor, id)));
            if let Some((_, children)) = open.last_mut() {
                children.push(id);
            }
            if matches!(content, Content::Sequence { .. } | Content::Mapping { .. }) {
                open.push((id, Vec::new()));
            }
            nodes.push(Node { span, line: event.start_mark.line as usize + 1, anchor, is_shared: false, content });
        }
        Self { nodes }
    }

    /// The node itself, or the target of an alias.
    pub fn resolve(&self, id: NodeId) -> NodeId {
        if let Content::Alias(target) = self.nodes[id].content { target } else { id }
    }

    /// The keys and values that are written in a mapping. Other nodes have none.
    pub fn pairs(&self, id: NodeId) -> &[(NodeId, NodeId)] {
        if let Content::Mapping { pairs, .. } = &self.nodes[id].content { pairs } else { &[] }
    }

    /// The value of a key that is written in this very mapping.
    pub fn own(&self, mapping: NodeId, key: &str) -> Option<NodeId> {
        self.pairs(mapping).iter().find(|(name, _)| self.nodes[*name].text() == Some(key)).map(|(_, value)| *value)
    }

    /// The value of a key, which may come from a merge key.
    pub fn get(&self, mapping: NodeId, key: &str) -> Option<NodeId> {
        self.own(mapping, key).or_else(|| {
            let merged = self.own(mapping, MERGE_KEY)?;
            match &self.nodes[merged].content {
                Content::Sequence { items, .. } => items.iter().find_map(|item| self.get(self.resolve(*item), key)),
                _ => self.get(self.resolve(merged), key),
            }
        })
    }

    /// The longest start of a dotted path that is written below `mapping`: its length, and the line of its last key.
    pub fn nearest(&self, mapping: NodeId, path: &str) -> Option<(usize, usize)> {
        let found = self.pairs(mapping).iter().filter_map(|(key, value)| {
            let rest = path.strip_prefix(self.nodes[*key].text()?)?;
            let rest = if rest.is_empty() { rest } else { rest.strip_prefix('.')? };
            let (length, line) = self.nearest(*value, rest).unwrap_or((0, self.nodes[*key].line));
            Some((path.len() - rest.len() + length, line))
        });
        found.max()
    }

    /// Calls `visit` with every scalar value and the keys that lead to it, once for each alias through which it is used.
    pub fn for_each_value<'a>(&'a self, visit: &mut dyn FnMut(&[&'a str], NodeId)) {
        self.walk(ROOT, &mut Vec::new(), visit);
    }

    fn walk<'a>(&'a self, id: NodeId, path: &mut Vec<&'a str>, visit: &mut dyn FnMut(&[&'a str], NodeId)) {
        match &self.nodes[id].content {
            Content::Scalar(..) => visit(path, id),
            Content::Alias(target) => self.walk(*target, path, visit),
            Content::Sequence { items, .. } => items.iter().for_each(|item| self.walk(*item, path, visit)),
            Content::Mapping { pairs, .. } => {
                for (key, value) in pairs {
                    let (Some(key), depth) = (self.nodes[*key].text(), path.len()) else { continue };
                    path.extend(Some(key).filter(|key| *key != MERGE_KEY));
                    self.walk(*value, path, visit);
                    path.truncate(depth);
                }
            }
        }
    }
}

impl Node {
    /// The value of a scalar.
    pub fn text(&self) -> Option<&str> {
        if let Content::Scalar(text, _) = &self.content { Some(text) } else { None }
    }

    pub fn is_flow(&self) -> bool {
        matches!(self.content, Content::Sequence { is_flow: true, .. } | Content::Mapping { is_flow: true, .. })
    }
}
