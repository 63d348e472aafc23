-- The token of the latest leader of each shard that runs SQL steps.
create table if not exists muster_fence (
  shard varbinary(1024) primary key,
  token bigint not null
) engine = InnoDB row_format = dynamic;
