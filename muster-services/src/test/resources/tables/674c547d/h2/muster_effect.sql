-- The outcome of each SQL step.
create table if not exists muster_effect (
  step varchar primary key,
  shard varchar not null,
  result bytea,
  created bigint not null
);
create index if not exists muster_effect_sweep on muster_effect (shard, created, step);
