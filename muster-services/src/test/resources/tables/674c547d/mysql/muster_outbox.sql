-- The calls that transactions have committed, until Muster has relayed them. A dead letter has no due time.
create table if not exists muster_outbox (
  cluster_name varchar(255) not null,
  batch varchar(32) not null,
  seq integer not null,
  kind varchar(16) not null,
  target text not null,
  payload mediumblob not null,
  created bigint not null,
  due bigint,
  key_number integer default 0 not null,
  doubts integer default 0 not null,
  doubt_since bigint default 0 not null,
  failure text,
  primary key (cluster_name, batch, seq),
  index muster_outbox_due (cluster_name, due)
) engine = InnoDB row_format = dynamic character set utf8mb4 collate utf8mb4_bin;
