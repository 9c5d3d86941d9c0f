-- A database only gets this version when a node with keep.blobs uses it, or with a later migration.

create table blobs (
    epoch      bigint  not null,  -- of the receipt
    commitment bytea   not null,
    namespace  bigint  not null,
    height     bigint  not null,  -- of one valid reference
    index      integer not null,  -- of that reference in its namespace
    receipt    bytea   not null,
    -- The byte 0 and the blob, or the byte 1 and a proof of bad encoding. It is null until the blob has been fetched,
    -- and empty if the blob was given up.
    opening    bytea,
    primary key (epoch, commitment)
);
alter table blobs alter column opening set storage external;
create index on blobs (namespace, height);
create index on blobs (epoch, commitment) where opening is null;

-- The table blobs has a row for every blob below this height.
create table blob_cursor (
    one    boolean primary key default true check (one),
    height bigint not null
);
insert into blob_cursor (height) values (0);
