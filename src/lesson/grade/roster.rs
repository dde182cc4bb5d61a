//! The class list: one student per line, or the CSV file that a learning management system (LMS) exports.

use super::export::GRADE_HEADERS;
use super::table::{Document, Row};
use crate::i18n::{Text, t};
use crate::scenario::workload::totals::is_label_of_total;

/// The headers of columns that identify a student, as [`squeezed`]. The first column with a value names the student.
const ID_HEADERS: [&str; 21] = [
    "username",
    "sisloginid",
    "loginid",
    "login",
    "логин",
    "studentid",
    "studentnumber",
    "idnumber",
    "индивидуальныйномер",
    "sisuserid",
    "userid",
    "id",
    "email",
    "emailaddress",
    "адресэлектроннойпочты",
    "identifier",
    "githubusername",
    "netid",
    "orgdefinedid",
    "имяпользователя",
    "идентификатор",
];
const NAME_HEADERS: [&str; 8] =
    ["student", "students", "fullname", "studentname", "name", "фио", "студент", "полноеимя"];
const FIRST_NAME_HEADERS: [&str; 3] = ["firstname", "givenname", "имя"];
const LAST_NAME_HEADERS: [&str; 4] = ["lastname", "surname", "familyname", "фамилия"];

/// Moodle's string `recordid`, which heads the participant numbers of a grading worksheet.
const PARTICIPANT_HEADERS: [&str; 2] = ["identifier", "идентификатор"];
/// A grading worksheet has at least the participant, the status, the grade, its maximum, its lock and its date.
const MIN_WORKSHEET_COLUMNS: usize = 6;

const POINTS_POSSIBLE: &str = "pointspossible";
/// Rows of a Canvas gradebook that are not students.
const NOT_STUDENTS: [&str; 2] = [POINTS_POSSIBLE, "studenttest"];

const DELIMITERS: [u8; 4] = *b",;\t|";

const NOT_TEXT: &str = "is not text; save it as CSV UTF-8";

/// The students of a class, and the file that lists them.
#[derive(Debug)]
pub(crate) struct Roster {
    pub(super) students: Vec<Student>,
    pub(super) document: Document,
    /// Empty for a list of ids.
    pub(super) header: Vec<String>,
    /// The row in which Canvas gives each assignment's maximum.
    pub(super) points_possible: Option<Row>,
    columns: Columns,
}

/// The positions of the columns that identify a student, each list in order of preference.
#[derive(Debug, Default)]
struct Columns {
    ids: Vec<usize>,
    names: Vec<usize>,
    first_names: Vec<usize>,
    last_names: Vec<usize>,
    /// The column of Moodle's `Participant 101`.
    participant: Option<usize>,
    /// The column of Canvas's own number for a user.
    canvas_id: Option<usize>,
    /// GitHub Classroom's `identifier`, which often holds a name.
    identifier: Option<usize>,
}

/// A student, and everything by which a file may name them.
#[derive(Debug)]
pub(super) struct Student {
    /// What the reports call them.
    pub id: String,
    /// As [`normalized`]: `id`, and then the values of the columns of ids.
    pub ids: Vec<String>,
    /// As [`squeezed`].
    names: Vec<String>,
    /// The id that the LMS puts in the names of downloaded files.
    lms_id: Option<String>,
    /// Whether the roster gives more than a name, an address and a participant number.
    pub has_login: bool,
    /// More than one if the student is listed again, as for a second section.
    pub rows: Vec<Row>,
}

/// An id without its surrounding spaces, in lowercase.
pub(super) fn normalized(id: &str) -> String {
    id.trim().to_lowercase()
}

/// The letters and digits of a name, in lowercase. Each LMS drops or replaces the rest in its own way.
pub(super) fn squeezed(name: &str) -> String {
    name.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect()
}

/// The id of a Moodle participant, whatever the language of the site.
pub(super) fn participant_id(number: &str) -> String {
    format!("Participant {number}")
}

/// Splits `Participant 101` or `Участник101` into its word and its number. An id such as `s1` or `student7` is no match.
fn split_participant(cell: &str) -> Option<(&str, &str)> {
    let (word, number) = cell.split_at(cell.find(|c: char| c.is_ascii_digit())?);
    let is_word = word.len() > "Student ".len() && !word.starts_with(char::is_lowercase);
    (is_word && number.bytes().all(|byte| byte.is_ascii_digit())).then_some((word, number))
}

/// Whether the first cell with text starts with `prefix`.
fn starts_with(row: &Row, prefix: &str) -> bool {
    let first = row.cells.iter().find(|cell| cell.contains(char::is_alphanumeric) || cell.starts_with("# "));
    first.is_some_and(|cell| cell.starts_with(prefix))
}

impl Roster {
    /// Reads a roster. `id_header` names a column of ids that takes precedence. The error is worded to follow the file name.
    pub(crate) fn parse(bytes: &[u8], id_header: Option<&str>) -> Result<Self, String> {
        let wanted = id_header.map(squeezed);
        let readings = Document::readings(bytes).into_iter().rev();
        let document = readings.max_by_key(|it| known_headers(it, wanted.as_deref())).ok_or(NOT_TEXT)?;
        let tables = DELIMITERS.map(|delimiter| document.rows(delimiter));
        let is_known = |cell: &&String| is_header(cell) || wanted == Some(squeezed(cell));
        // The header is the row with the most known columns. It also shows which delimiter the file uses.
        let candidates = tables.iter().flat_map(|rows| (0..rows.len()).map(move |at| &rows[at..]));
        let known = |rows: &&[Row]| rows[0].cells.iter().filter(is_known).count();
        let table = candidates.rev().filter(|rows| known(rows) > 0 && !starts_with(&rows[0], "#")).max_by_key(known);
        let header = table.map(|rows| rows[0].cells.clone()).unwrap_or_default();
        let mut roster =
            Self { students: Vec::new(), document, header, points_possible: None, columns: Columns::default() };
        if let Some(name) = id_header {
            let column = roster.column(&[squeezed(name).as_str()]);
            roster
                .columns
                .ids
                .push(column.ok_or_else(|| format!("has no column {name:?}; give --id-column a header"))?);
        }
        match table {
            Some(rows) => roster.read_table(&rows[1..])?,
            None => roster.read_list(&tables)?,
        }
        if roster.students.is_empty() { Err("lists no students; write one id per line".into()) } else { Ok(roster) }
    }

    fn read_table(&mut self, rows: &[Row]) -> Result<(), String> {
        // Brightspace puts `#` before each id, so a comment needs the space.
        let rows: Vec<&Row> = rows.iter().filter(|row| row.cells != self.header && !starts_with(row, "# ")).collect();
        self.points_possible = rows.iter().copied().find(|row| squeezed(row.cell(0)) == POINTS_POSSIBLE).cloned();
        let all =
            |headers: &[&str]| -> Vec<usize> { headers.iter().filter_map(|name| self.column(&[*name])).collect() };
        let columns = Columns {
            ids: [self.columns.ids.clone(), all(&ID_HEADERS)].concat(),
            names: all(&NAME_HEADERS),
            first_names: all(&FIRST_NAME_HEADERS),
            last_names: all(&LAST_NAME_HEADERS),
            participant: self.participant_column(&rows),
            canvas_id: self.column(&["id"]),
            identifier: self.column(&["identifier"]),
        };
        self.columns = columns;
        for row in rows {
            if row.cells.iter().skip(self.header.len()).any(|cell| !cell.is_empty()) {
                return Err(format!("line {}: more cells than headers; put a name with a comma in quotes", row.line));
            }
            self.add(row)?;
        }
        Ok(())
    }

    /// In a language whose headers are unknown, the first column must hold one word with a different number in each row.
    fn participant_column(&self, rows: &[&Row]) -> Option<usize> {
        if let Some(column) = self.column(&PARTICIPANT_HEADERS) {
            return rows.iter().any(|row| split_participant(row.cell(column)).is_some()).then_some(column);
        }
        // Moodle would have used the same language for the participant.
        if self.column(&GRADE_HEADERS).is_some() {
            return None;
        }
        let mut cells = rows.iter().map(|row| split_participant(row.cell(0))).collect::<Option<Vec<_>>>()?;
        cells.sort_unstable();
        let is_numbered = cells.windows(2).all(|pair| pair[0].0 == pair[1].0 && pair[0].1 != pair[1].1);
        (is_numbered && self.header.len() >= MIN_WORKSHEET_COLUMNS).then_some(0)
    }

    /// `tables` has the rows for each delimiter, starting with the comma.
    fn read_list(&mut self, tables: &[Vec<Row>]) -> Result<(), String> {
        let is_entry = |row: &&Row| !starts_with(row, "#");
        let filled = |row: &Row| row.cells.iter().filter(|cell| !cell.is_empty()).count();
        if let Some(Row { line, .. }) = tables.iter().flatten().filter(is_entry).find(|row| filled(row) > 1) {
            return Err(format!(
                "line {line}: several columns, but no known header; write one id per line, add a header row with `id`, \
                 `username`, `email` or `name`, or use --id-column"
            ));
        }
        self.columns = Columns { ids: vec![0], names: vec![0], ..Columns::default() };
        for mut row in tables[0].iter().filter(is_entry).cloned() {
            row.cells = vec![row.cells.concat().trim_matches([';', '|']).to_owned()];
            self.add(&row)?;
        }
        Ok(())
    }

    fn add(&mut self, row: &Row) -> Result<(), String> {
        let line = row.line;
        if self.document.spans(row).is_none() {
            return Err(format!("line {line}: a quote is never closed; add the second one"));
        }
        let Some(student) = Student::of_row(&self.columns, row) else { return Ok(()) };
        let id = normalized(&student.id);
        match self.students.iter_mut().find(|other| other.ids[0] == id) {
            Some(other)
                if other.ids == student.ids && other.names == student.names && other.lms_id == student.lms_id =>
            {
                other.rows.push(row.clone());
            }
            Some(_) => return Err(format!("line {line}: {:?} names two students; give each their own id", student.id)),
            None => self.students.push(student),
        }
        Ok(())
    }

    /// The last column with one of these headers, which are [`squeezed`].
    pub(super) fn column(&self, headers: &[&str]) -> Option<usize> {
        self.header.iter().rposition(|cell| headers.contains(&squeezed(cell).as_str()))
    }

    /// Whether this is the grading worksheet of a Moodle assignment.
    pub(super) fn is_worksheet(&self) -> bool {
        self.columns.participant.is_some()
    }

    /// Says how many students were read, and from which columns.
    pub(crate) fn summary(&self) -> Text {
        let count = self.students.len();
        if self.header.is_empty() {
            return t!(grade_roster_list, count);
        }
        let Columns { ids, names, first_names, last_names, participant, .. } = &self.columns;
        let mut headers = Vec::new();
        for column in ids.iter().chain(participant).chain(names).chain(first_names).chain(last_names) {
            let header = format!("`{}`", self.header[*column]);
            if !headers.contains(&header) && self.students.iter().any(|it| !it.rows[0].cell(*column).is_empty()) {
                headers.push(header);
            }
        }
        t!(grade_roster_columns, count, columns = Text::join(&headers, ", "))
    }

    /// The student to whom the LMS has given this id. It may equal another student's id in another column.
    pub(super) fn find_by_lms_id(&self, id: &str) -> Option<&Student> {
        let mut found = self.students.iter().filter(|student| student.lms_id.as_deref() == Some(id));
        match (found.next(), found.next()) {
            (Some(student), None) => Some(student),
            _ => self.find(id),
        }
    }

    /// The student who records with this id. It may have a suffix, as in `s1-k7` or `s1@example.org`.
    pub(super) fn find_owner(&self, id: &str) -> Option<&Student> {
        self.find(id).or_else(|| id.rmatch_indices(['-', '_', '@']).find_map(|(at, _)| self.find(&id[..at])))
    }

    /// The only student with this id, or else the only one with this name.
    pub(super) fn find(&self, text: &str) -> Option<&Student> {
        let (id, name) = (normalized(text), squeezed(text));
        let only = |matches: &dyn Fn(&Student) -> bool| {
            let mut found = self.students.iter().filter(|student| matches(student));
            found.next().filter(|_| found.next().is_none())
        };
        only(&|student| normalized(&student.id) == id)
            .or_else(|| only(&|student| student.ids.contains(&id)))
            .or_else(|| only(&|student| student.names.contains(&name)))
    }
}

impl Student {
    fn of_row(columns: &Columns, row: &Row) -> Option<Self> {
        let values = |columns: &[usize]| -> Vec<String> {
            let cells = columns.iter().map(|column| row.cell(*column).trim_start_matches('#'));
            cells.filter(|cell| !cell.is_empty()).map(str::to_owned).collect()
        };
        let participant = columns.participant.map_or("", |column| row.cell(column));
        let mut ids = values(&columns.ids);
        let has_login = ids.iter().any(|id| id != participant && !id.contains(['@', ' ']));
        ids.extend(values(columns.participant.as_slice()));
        let mut names = values(&columns.names);
        let first = values(&columns.first_names).join(" ");
        let last = values(&columns.last_names).join(" ");
        names.extend([format!("{first} {last}"), format!("{last} {first}")].map(|name| name.trim().to_owned()));
        let reversed =
            names.iter().filter_map(|name| name.split_once(',')).map(|(last, first)| format!("{first} {last}"));
        names.extend(reversed.collect::<Vec<_>>());
        names.retain(|name| !name.is_empty());
        let is_total = ids.first().or(names.first()).is_some_and(|label| is_label_of_total(label));
        if is_total || names.iter().any(|name| NOT_STUDENTS.contains(&squeezed(name).as_str())) {
            return None;
        }
        let id = ids.first().or(names.first())?.clone();
        let mailboxes = ids.iter().filter_map(|id| Some(id.split_once('@')?.0));
        let all = [id.as_str()].into_iter().chain(ids.iter().map(String::as_str)).chain(mailboxes);
        names.extend(values(columns.identifier.as_slice()));
        let lms_id = match split_participant(participant) {
            Some((_, number)) => Some(participant_id(number)),
            None => values(columns.canvas_id.as_slice()).pop(),
        };
        Some(Self {
            ids: all.map(normalized).collect(),
            names: names.iter().map(|name| squeezed(name)).collect(),
            id,
            lms_id,
            has_login,
            rows: vec![row.clone()],
        })
    }

    pub(super) fn has_name(&self, name: &str) -> bool {
        self.names.contains(&squeezed(name))
    }

    /// Whether several rows have this name, and no id shows that they are one person.
    pub(super) fn may_be_namesakes(&self) -> bool {
        self.rows.len() > 1 && self.ids.len() == 1
    }
}

/// The most headers that one row of a document has. `wanted` is the [`squeezed`] value of `--id-column`.
fn known_headers(document: &Document, wanted: Option<&str>) -> usize {
    let rows = DELIMITERS.into_iter().flat_map(|delimiter| document.rows(delimiter));
    let counts = rows.map(|row| {
        let cells = row.cells.iter().map(|cell| squeezed(cell));
        cells.filter(|cell| is_header(cell) || GRADE_HEADERS.contains(&cell.as_str()) || wanted == Some(cell)).count()
    });
    counts.max().unwrap_or(0)
}

fn is_header(cell: &str) -> bool {
    let known = [&ID_HEADERS[..], &NAME_HEADERS, &FIRST_NAME_HEADERS, &LAST_NAME_HEADERS];
    known.iter().any(|headers| headers.contains(&squeezed(cell).as_str()))
}
