-- The calls that transactions have committed, until Muster has relayed them. A dead letter has no due time.
create table if not exists muster_outbox (
  cluster_name varchar not null,
  batch varchar(32) not null,
  seq integer not null,
  kind varchar(16) not null,
  target varchar not null,
  payload bytea not null,
  created bigint not null,
  due bigint,
  key_number integer default 0 not null,
  doubts integer default 0 not null,
  doubt_since bigint default 0 not null,
  failure varchar,
  primary key (cluster_name, batch, seq)
);
create index if not exists muster_outbox_due on muster_outbox (cluster_name, due);
