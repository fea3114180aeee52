create table if not exists notes (note text);
insert into notes values ('initialized');
