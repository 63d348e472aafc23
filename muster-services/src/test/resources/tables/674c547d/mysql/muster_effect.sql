-- The outcome of each SQL step.
-- Keys are binary, because they differ in case and in trailing spaces.
create table if not exists muster_effect (
  step varbinary(3072) primary key,
  shard varbinary(1024) not null,
  result longblob,
  created bigint not null,
  index muster_effect_sweep (shard, created)
) engine = InnoDB row_format = dynamic;
