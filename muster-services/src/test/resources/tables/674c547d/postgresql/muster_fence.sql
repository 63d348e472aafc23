-- The token of the latest leader of each shard that runs SQL steps.
create table if not exists muster_fence (
  shard varchar primary key,
  token bigint not null
);
