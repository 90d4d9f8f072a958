-- The server's clock, which every transaction sets. Use it instead of now().
CREATE FUNCTION clock() RETURNS timestamptz LANGUAGE sql STABLE
    AS $$ SELECT current_setting('terdut.now')::timestamptz $$;

CREATE TYPE severity AS ENUM ('info', 'warning', 'critical');

CREATE TABLE service_accounts (
    name          text PRIMARY KEY,
    key_hash      text NOT NULL,
    previous_hash text,
    grace_ends_at timestamptz
);

CREATE TABLE users (
    username text PRIMARY KEY,
    topic    text NOT NULL,
    role     text NOT NULL,
    key_hash text NOT NULL UNIQUE
);

CREATE TABLE teams (
    id           bigserial PRIMARY KEY,
    external_id  text NOT NULL UNIQUE,
    name         text NOT NULL UNIQUE,
    member_group text NOT NULL DEFAULT '',
    owner_group  text NOT NULL DEFAULT '',
    created_at   timestamptz NOT NULL DEFAULT clock()
);

CREATE TABLE ladders (
    team_id        bigint PRIMARY KEY REFERENCES teams ON DELETE CASCADE,
    repeat_count   int NOT NULL DEFAULT 0,
    fallback_topic text NOT NULL DEFAULT '',
    levels         jsonb NOT NULL DEFAULT '[]',
    updated_at     timestamptz NOT NULL DEFAULT clock()
);

CREATE TABLE schedule_entries (
    team_id  bigint REFERENCES teams ON DELETE CASCADE,
    date     text, -- 2006-01-02, in UTC
    username text NOT NULL REFERENCES users,
    PRIMARY KEY (team_id, date)
);

CREATE TABLE switches (
    id           bigserial PRIMARY KEY,
    team_id      bigint NOT NULL REFERENCES teams ON DELETE CASCADE,
    name         text NOT NULL,
    matcher      text NOT NULL,
    timeout      text NOT NULL,
    severity     severity NOT NULL,
    last_seen_at timestamptz NOT NULL DEFAULT clock(),
    trips_at     timestamptz, -- null once it has tripped
    UNIQUE (team_id, name)
);

CREATE TABLE integrations (
    id         bigserial PRIMARY KEY,
    team_id    bigint NOT NULL REFERENCES teams ON DELETE CASCADE,
    kind       text NOT NULL,
    name       text NOT NULL,
    key_hash   text NOT NULL UNIQUE,
    created_at timestamptz NOT NULL DEFAULT clock()
);

-- An incident comes from an integration or from a switch, and can outlive either.
CREATE TABLE incidents (
    id             bigserial PRIMARY KEY,
    team_id        bigint NOT NULL REFERENCES teams ON DELETE CASCADE,
    integration_id bigint,
    group_key      text,
    switch_id      bigint,
    title          text NOT NULL,
    severity       severity NOT NULL,
    status         text NOT NULL DEFAULT 'triggered',
    resolution     text,
    step           int NOT NULL DEFAULT -1,     -- the last step notified, counted across rounds
    escalates_at   timestamptz DEFAULT clock(), -- null after the last step
    notified_at    timestamptz,
    created_at     timestamptz NOT NULL DEFAULT clock(),
    resolved_at    timestamptz
);
CREATE UNIQUE INDEX ON incidents (integration_id, group_key) WHERE status <> 'resolved';
CREATE UNIQUE INDEX ON incidents (switch_id) WHERE status <> 'resolved';

-- Only firing alerts have a row.
CREATE TABLE alerts (
    integration_id bigint,
    fingerprint    text,
    incident_id    bigint NOT NULL REFERENCES incidents ON DELETE CASCADE,
    starts_at      bigint NOT NULL, -- Unix milliseconds, by the sender's clock
    last_seen_at   timestamptz NOT NULL DEFAULT clock(),
    PRIMARY KEY (integration_id, fingerprint)
);
CREATE INDEX ON alerts (incident_id);

CREATE TABLE incident_events (
    id          bigserial PRIMARY KEY,
    incident_id bigint NOT NULL REFERENCES incidents ON DELETE CASCADE,
    kind        text NOT NULL,
    detail      text NOT NULL,
    created_at  timestamptz NOT NULL DEFAULT clock()
);

-- The outbox.
CREATE TABLE notifications (
    id          bigserial PRIMARY KEY,
    incident_id bigint NOT NULL REFERENCES incidents ON DELETE CASCADE,
    topic       text NOT NULL,
    username    text NOT NULL,               -- empty for a shared topic
    due_at      timestamptz DEFAULT clock(), -- null once it is sent
    key_hash    text UNIQUE                  -- of the key in the Acknowledge button
);
CREATE UNIQUE INDEX ON notifications (incident_id, topic) WHERE due_at IS NOT NULL;
