## Placeholders written by `swarmlab lesson record`

lesson_draft_missing = describe what is left to do
