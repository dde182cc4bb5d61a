## Заготовки, которые записывает `swarmlab lesson record`

lesson_draft_missing = опишите, что осталось сделать
