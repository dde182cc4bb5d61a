//! The structure of the start menu: its sections, and the page that each is on.

use super::Page;
use crate::i18n::{Text, t};

/// The sections, in the order in which they are shown. Neighbours may share a heading.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Section {
    /// The lesson of a returning student.
    Continue,
    Watch,
    Traffic,
    Try,
    FirstLesson,
    Learn,
    More,
    Lessons,
    Incidents,
    Attempts,
    Labs,
    Recordings,
    Scenarios,
    Questions,
}

impl Section {
    pub fn page(self) -> Page {
        match self {
            Self::Continue | Self::Watch | Self::Traffic | Self::Try | Self::FirstLesson | Self::Learn | Self::More => {
                Page::Start
            }
            Self::Lessons => Page::List(List::Lessons),
            Self::Incidents => Page::List(List::Incidents),
            Self::Attempts | Self::Labs | Self::Recordings => Page::List(List::Saved),
            Self::Scenarios => Page::List(List::Scenarios),
            Self::Questions => Page::Questions,
        }
    }

    pub fn heading(self) -> Text {
        match self {
            Self::Continue => t!(menu_group_continue),
            Self::Watch => t!(menu_group_watch),
            Self::Traffic | Self::Try => t!(menu_group_try),
            Self::FirstLesson | Self::Learn => t!(menu_group_learn),
            Self::More => t!(menu_group_more),
            Self::Lessons => t!(menu_group_lessons),
            Self::Incidents => t!(incident_menu_group),
            Self::Attempts => t!(menu_group_attempts),
            Self::Labs => t!(menu_group_labs),
            Self::Recordings => t!(menu_group_recordings),
            Self::Scenarios => t!(menu_group_scenarios),
            Self::Questions => t!(question_group),
        }
    }
}

/// A page that opens from the first one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum List {
    Lessons,
    Incidents,
    Saved,
    Scenarios,
}

impl List {
    /// The section of the entry that opens it.
    pub fn section(self) -> Section {
        match self {
            Self::Lessons | Self::Incidents => Section::Learn,
            Self::Saved | Self::Scenarios => Section::More,
        }
    }

    pub fn title(self) -> Text {
        match self {
            Self::Lessons => t!(menu_group_lessons),
            Self::Incidents => t!(incident_menu_group),
            Self::Saved => t!(menu_saved_work),
            Self::Scenarios => t!(menu_group_scenarios),
        }
    }

    pub fn about(self) -> Text {
        match self {
            Self::Lessons => t!(menu_about_lessons),
            Self::Incidents => t!(menu_about_incidents),
            Self::Saved => t!(menu_about_saved),
            Self::Scenarios => t!(menu_about_scenarios),
        }
    }
}
